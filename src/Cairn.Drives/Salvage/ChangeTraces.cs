using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>Rules out, with the rows of System, the changes of a register that leave its shards in use.</summary>
/// <remarks>
/// Rules: (1) a value that is still pending is listed with the checkpoint, or is in the log. (2) A revision raises its
/// <see cref="RevisionRow"/>. (3) Older releases write no such rows, so nothing is ruled out for the entries of their time.
/// </remarks>
internal sealed class ChangeTraces
{
    private readonly IndexScan _scan;
    private readonly HashSet<IndexKey>? _pending;
    private readonly Ballot _upgraded;

    public ChangeTraces(IndexScan scan)
    {
        _scan = scan;
        if (FindCertain(LogCheckpoint.Key) is { } checkpoint
            && !LogCheckpoint.Decode(checkpoint).IsOfOlderRelease
            && FindCertain(PendingHeads.Key) is { } pending
            && FindCertain(RecoveryKeys.Upgraded) is { } upgraded)
        {
            _pending = PendingHeads.TryDecode(pending, checkpoint);
            _upgraded = SystemRow.DecodeBallot(RecoveryKeys.Upgraded, upgraded);
        }
    }

    /// <summary>Whether nothing can have changed an entry whose shards are all still in use.</summary>
    public bool RuleOutChange(RegisterKey key, StoredEntry entry) =>
        entry.IsLive
        && _pending?.Contains(new IndexKey(IndexFamily.Heads, key.Encoded)) == false // (1)
        && IsRevisedAtMost(RevisionRow.Key(key), entry.Ballot) // (2)
        && entry.Ballot > _upgraded; // (3)

    private bool IsRevisedAtMost(byte[] key, Ballot ballot) => FindCertain(key) is { } row
        ? SystemRow.DecodeBallot(key, row) <= ballot
        : _scan.Find(IndexFamily.System, key) is { Value: null, Doubt: RowDoubt.None };

    private byte[]? FindCertain(byte[] key) =>
        _scan.Find(IndexFamily.System, key) is { Doubt: RowDoubt.None } row && RowSeal.IsIntact(IndexFamily.System, key, row.Value)
            ? row.Value
            : null;
}
