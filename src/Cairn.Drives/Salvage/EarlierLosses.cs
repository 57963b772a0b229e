using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>What a drive had already lost before a repair, and has neither got back nor given up.</summary>
/// <remarks>
/// Purpose: a node repairs an index when it starts, so an operator who runs the repair afterward finds intact files.
/// </remarks>
/// <param name="Ranges">The lost ranges that the index records.</param>
/// <param name="WasRecovering">Whether the drive may lack writes of any key, as after the loss of its log.</param>
public sealed record EarlierLosses(IReadOnlyList<IndexRange> Ranges, bool WasRecovering)
{
    /// <summary>Reads a complete copy of an index, before the new losses are recorded in it.</summary>
    internal static EarlierLosses Read(IndexBuilder index) => new(
        [.. LossRow.Decode(FindLossRow(index)).Select(range => range.Keys)],
        index.Find(IndexFamily.System, SystemRow.IdentityKey) is { } identity && SystemRow.DecodeIdentity(identity).IsRecovering);

    /// <summary>Reports the keys that are flagged as damaged, and those with an entry whose shard has no row or no file.</summary>
    internal static void ReportKeys(
        IndexBuilder index, Func<DataId, long?> findFileSize, Action<RegisterKey, KeyDamage> report, CancellationToken cancellationToken)
    {
        foreach ((byte[] key, byte[] row) in index.List(IndexFamily.Heads, [], KeyOrder.End))
        {
            cancellationToken.ThrowIfCancellationRequested();
            RegisterHead head = RegisterHead.Decode(key, row);
            if (head.IsDamaged)
            {
                report(RegisterKey.FromEncoded(key), head.Entries.IsEmpty ? KeyDamage.RecordLost : KeyDamage.MayBeOutdated);
            }

            if (head.Entries.Any(LacksShard))
            {
                report(RegisterKey.FromEncoded(key), KeyDamage.ShardLost);
            }
        }

        foreach ((byte[] key, byte[] row) in index.List(IndexFamily.Versions, [], KeyOrder.End))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (LacksShard(VersionRow.Decode(key, row)))
            {
                report(RegisterKey.FromEncoded(VersionRow.RegisterOf(key).ToArray()), KeyDamage.ShardLost);
            }
        }

        bool LacksShard(StoredEntry entry) => entry.Value.Data.Any(data =>
            index.Find(IndexFamily.Shards, ShardRow.Key(data)) is not { } row || (ShardRow.IsOfFile(row) && findFileSize(data) is null));
    }

    private static byte[]? FindLossRow(IndexBuilder index) => index.Find(IndexFamily.System, LossRow.Key)
        ?? CopyRow.TryDecode(LossRow.CopyKey, index.Find(IndexFamily.Journal, LossRow.CopyKey));
}
