using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>Checks the registers of a new index against its shards, and reports those that a loss concerns.</summary>
/// <remarks>
/// Purpose: if the newest row of a key is lost, an older table may still hold one that was overwritten or deleted. The
/// families are stored in separate files, so the others usually show whether that happened.
/// Rules for a row that is in doubt: (1) it is dropped if its shards have been released, or if it counts other versions
/// than there are. (2) It is kept if its shards are still in use. (3) Without shards, it is dropped if a filter names
/// it, unless it is the record that a whole bucket depends on. (4) A kept row is reported if it has no shards, or if a
/// filter names it and <see cref="ChangeTraces"/> cannot show that the filter has erred.
/// Not noticed: new tags or locks of a version, if the table that held them is lost with its filter.
/// </remarks>
internal sealed class RegisterCheck(IndexCopy copy, ShardCopy shards)
{
    private ChangeTraces? _traces;

    /// <summary>True if rule (3) has dropped a value. The filter may have erred, so the value may have been current.</summary>
    public bool HasGuessed { get; private set; }

    private LostRanges Lost => copy.Scan.Lost;

    public void Run()
    {
        bool lacksShards = Lost.HasAny(IndexFamily.Shards);
        if (!copy.ChecksAll && !lacksShards && !Lost.HasAny(IndexFamily.Heads) && !Lost.HasAny(IndexFamily.Versions))
        {
            return;
        }

        foreach (ScannedRow row in copy.Read(IndexFamily.Heads))
        {
            RegisterKey key = RegisterKey.FromEncoded(row.Key);
            RegisterHead head = RegisterHead.Decode(row.Key, row.Value);
            if (copy.ChecksAll || row.Doubt != RowDoubt.None || copy.MayLackVersions(key)
                || (lacksShards && (head.VersionCount > 0 || head.Entries.Any(entry => entry.Value.Data.Any(IsInLostRange)))))
            {
                Check(key, head, row.Doubt);
            }
        }

        CheckVersionsWithoutHead();
    }

    private void CheckVersionsWithoutHead()
    {
        RegisterKey previous = default;
        foreach (ScannedRow row in copy.Read(IndexFamily.Versions))
        {
            RegisterKey key = RegisterKey.FromEncoded(VersionRow.RegisterOf(row.Key).ToArray());
            if (key == previous || !(copy.ChecksAll || row.Doubt != RowDoubt.None || Lost.Contains(IndexFamily.Heads, key.Encoded.Span)))
            {
                continue;
            }

            previous = key;
            if (copy.Index.Find(IndexFamily.Heads, key.Encoded.Span) is null
                && copy.Scan.Find(IndexFamily.Heads, key.Encoded.Span) is { Value: null } head
                && CheckVersions(key, head.Doubt == RowDoubt.None ? RegisterHead.Empty : null).Count > 0)
            {
                copy.LoseHead(key);
            }
        }
    }

    private void Check(RegisterKey key, RegisterHead head, RowDoubt doubt)
    {
        (long count, Ballot nullBirth) = CheckVersions(key, doubt == RowDoubt.None ? head : null);
        if (doubt == RowDoubt.Possible && count == 0 && head is { IsEmpty: true, IsDamaged: false })
        {
            // A mere promise, as of a failed conditional write, does not show that the key has ever existed.
            copy.Index.Delete(IndexFamily.Heads, key.Encoded);
            return;
        }

        bool hasAllVersions = !copy.MayLackVersions(key);
        if (doubt != RowDoubt.None
            && (copy.Index.Find(IndexFamily.Heads, key.Encoded.Span) is null
                || (hasAllVersions && (count != head.VersionCount || head.Entries.Any(entry => IsNoncurrent(key, entry)))) // (1)
                || !MayKeep(key, head.Entries, doubt, isRestCertain: hasAllVersions)))
        {
            copy.LoseHead(key);
            Release(head.Entries);
            return;
        }

        foreach (StoredEntry entry in head.Entries)
        {
            Refer(key, entry);
        }

        if (count != head.VersionCount)
        {
            byte[] row = (head with { VersionCount = count, NullBirth = nullBirth }).Encode(key.Encoded.Span);
            copy.Index.Put(IndexFamily.Heads, key.Encoded, row);
            Lost.Add(IndexFamily.Versions, KeyOrder.After(key.Encoded.Span), VersionRow.UpperBound(key.Encoded.Span));
            copy.Report(key, count < head.VersionCount ? KeyDamage.RecordLost : KeyDamage.MayBeOutdated);
        }
    }

    /// <param name="key">The register.</param>
    /// <param name="head">Its head, or null if that is in doubt.</param>
    /// <returns>The number of versions that remain, and the birth of the null version among them.</returns>
    private (long Count, Ballot NullBirth) CheckVersions(RegisterKey key, RegisterHead? head)
    {
        long count = 0;
        Ballot nullBirth = Ballot.Zero;
        byte[] register = key.Encoded.ToArray();
        foreach (ScannedRow row in ListVersions(key))
        {
            if (!VersionRow.IsOf(row.Key, register))
            {
                continue;
            }

            StoredEntry entry = VersionRow.Decode(row.Key, row.Value);
            bool hasLeft = head is not null && (head.VersionCount == 0 || head.Entries.Any(other => other.Slot == entry.Slot));

            // Each batch that changes a version also writes its head, so after a gap in the log, the head is the newer row.
            bool isLeftByGap = hasLeft && copy.Scan.LostRecords.Count > 0 && head!.Entries.Any(other => other.Slot == entry.Slot);
            if (isLeftByGap
                || (row.Doubt != RowDoubt.None && (hasLeft || !MayKeep(key, [entry], row.Doubt, isRestCertain: head is not null))))
            {
                copy.Index.Delete(IndexFamily.Versions, row.Key);
                Release([entry]);
                continue;
            }

            Refer(key, entry);
            nullBirth = entry.Slot.IsNull ? entry.Birth : nullBirth;
            count++;
        }

        return (count, nullBirth);
    }

    // A lookup in the scan reads several files. Outside the lost ranges, the new index has the same rows, and none is in doubt.
    private IEnumerable<ScannedRow> ListVersions(RegisterKey key)
    {
        byte[] lower = KeyOrder.After(key.Encoded.Span);
        byte[] upper = VersionRow.UpperBound(key.Encoded.Span);
        return copy.MayLackVersions(key)
            ? copy.Scan.Read(IndexFamily.Versions, lower, upper)
            : copy.Index.List(IndexFamily.Versions, lower, upper).Select(row => new ScannedRow(row.Key, row.Row, RowDoubt.None));
    }

    private bool IsNoncurrent(RegisterKey key, StoredEntry entry) =>
        copy.Index.Find(IndexFamily.Versions, VersionRow.Key(key, entry.Birth)) is not null;

    private bool MayKeep(RegisterKey key, IReadOnlyList<StoredEntry> entries, RowDoubt doubt, bool isRestCertain)
    {
        bool[] areInUse =
        [
            .. from entry in entries
               from data in entry.Value.Data
               where !IsInLostRange(data)
               select shards.IsReferredBy(data, new ShardReferrer(key, entry.Slot)),
        ];
        bool hasShards = areInUse.Length > 0;
        if (areInUse.Contains(false) || (!hasShards && doubt == RowDoubt.Likely && key.Space != RegisterSpace.Buckets))
        {
            HasGuessed |= !hasShards && entries.Any(entry => !entry.Value.IsRemoved);
            return false; // (1), (3)
        }

        if (!hasShards || (doubt == RowDoubt.Likely && !(isRestCertain && entries.All(entry => IsUnchanged(key, entry)))))
        {
            copy.Report(key, KeyDamage.MayBeOutdated); // (4)
        }

        return true; // (2)
    }

    private bool IsUnchanged(RegisterKey key, StoredEntry entry) =>
        !copy.ChecksAll
        && entry.Value.Data.Count > 0
        && !entry.Value.Data.Any(IsInLostRange)
        && (_traces ??= new ChangeTraces(copy.Scan)).RuleOutChange(key, entry);

    private void Refer(RegisterKey key, StoredEntry entry)
    {
        foreach (DataId data in entry.Value.Data.Where(data => copy.ChecksAll || IsInLostRange(data)))
        {
            if (!shards.TryRefer(data, new ShardReferrer(key, entry.Slot)))
            {
                copy.Report(key, KeyDamage.ShardLost);
            }
        }
    }

    private void Release(IReadOnlyList<StoredEntry> entries)
    {
        foreach (DataId data in entries.SelectMany(entry => entry.Value.Data))
        {
            shards.Recheck(data);
        }
    }

    private bool IsInLostRange(DataId data) => Lost.Contains(IndexFamily.Shards, ShardRow.Key(data));
}
