using Cairn.Drives.Index;
using Cairn.Drives.Losses;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Drives;

/// <summary>Models the repair of an index. It drops the unreadable rows, and has the real recorder note the losses.</summary>
/// <remarks>
/// The repair takes no simulated time, because the real one also replaces the index atomically.
/// Not modeled: lost log records, and the rows that the real repair recreates from packs and shard files.
/// </remarks>
internal sealed class SimIndexRepair(SimDisk disk) : IDriveIndex
{
    public static async ValueTask RunAsync(SimDisk disk, DriveId drive)
    {
        LossRecorder recorder = new(drive);
        List<IndexRange> ranges = [];
        bool isMissing = disk.Tables.Table(IndexFamily.System).IsEmpty;
        foreach (IndexFamily family in Enum.GetValues<IndexFamily>())
        {
            ranges.AddRange(isMissing ? [new IndexRange(family, default, KeyRange.End)] : DropDamaged(disk.Tables, family, recorder));
        }

        byte[][] dropped = [SystemRow.CleanKey, SystemRow.PendingKey, RecoveryKeys.Recalled, RecoveryKeys.Rebuild];
        disk.Tables.Apply(dropped.Select(key => new IndexChange(IndexFamily.System, key, default, true)));
        CorrectHeads(disk.Tables);
        DropLostReferrers(disk.Tables);
        await recorder.FinishAsync(new SimIndexRepair(disk), new IndexLosses { Ranges = ranges });
    }

    public ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key) => new(disk.Tables.Find(family, key)?.Value);

    public ValueTask WriteAsync(IndexBatch batch)
    {
        disk.Tables.Apply(batch.Changes);
        return ValueTask.CompletedTask;
    }

    public IIndexCursor OpenCursor(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new SimIndexCursor(disk, disk.Tables.Table(family), lower.ToArray(), upper.ToArray());

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static List<IndexRange> DropDamaged(SimTables tables, IndexFamily family, LossRecorder recorder)
    {
        List<IndexRange> ranges = [];
        byte[] lower = [];
        bool isInGap = false;
        foreach (IndexRow row in tables.Table(family))
        {
            if (row.IsRotten || !RowSeal.IsIntact(family, row.Key, row.Value))
            {
                isInGap = true;
                tables.Apply([new IndexChange(family, row.Key, row.Older, row.Older is null)]);
                Name(family, row, recorder);
                continue;
            }

            if (isInGap)
            {
                ranges.Add(new IndexRange(family, lower, row.Key));
            }

            isInGap = false;
            lower = [.. row.Key, 0];
        }

        return isInGap ? [.. ranges, new IndexRange(family, lower, KeyRange.End)] : ranges;
    }

    // The real repair learns the names of lost heads from their shards, and those of lost shards from their heads.
    private static void Name(IndexFamily family, IndexRow row, LossRecorder recorder)
    {
        KeyDamage damage = row.Older is null ? KeyDamage.RecordLost : KeyDamage.MayBeOutdated;
        if (family == IndexFamily.Versions)
        {
            recorder.Note(RegisterKey.FromEncoded(VersionRow.RegisterOf(row.Key).ToArray()), damage);
        }
        else if (family == IndexFamily.Heads && (row.Older is not null || row.Key[0] == (byte)RegisterSpace.Objects))
        {
            recorder.Note(RegisterKey.FromEncoded(row.Key), damage);
        }
        else if (family == IndexFamily.Shards && RowSeal.IsIntact(family, row.Key, row.Value))
        {
            ShardRow.Decode(row.Key, row.Value).Referrers.ToList().ForEach(referrer => recorder.Note(referrer.Key, KeyDamage.ShardLost));
        }
    }

    private static void DropLostReferrers(SimTables tables)
    {
        IEnumerable<(byte[] Register, StoredEntry Entry)> entries = tables.Table(IndexFamily.Heads)
            .SelectMany(row => RegisterHead.Decode(row.Key, row.Value).Entries.Select(entry => (row.Key, entry)))
            .Concat(tables.Table(IndexFamily.Versions)
                .Select(row => (VersionRow.RegisterOf(row.Key).ToArray(), VersionRow.Decode(row.Key, row.Value))));
        HashSet<(DataId, ShardReferrer)> used =
        [
            .. from held in entries
               from data in held.Entry.Value.Data
               select (data, new ShardReferrer(RegisterKey.FromEncoded(held.Register), held.Entry.Slot)),
        ];
        foreach (IndexRow row in tables.Table(IndexFamily.Shards))
        {
            ShardRow shard = ShardRow.Decode(row.Key, row.Value);
            shard = shard with { Referrers = [.. shard.Referrers.Where(referrer => used.Contains((DataId.Read(row.Key), referrer)))] };
            tables.Apply([new IndexChange(IndexFamily.Shards, row.Key, shard.Encode(row.Key), false)]);
        }
    }

    private static void CorrectHeads(SimTables tables)
    {
        ILookup<RegisterKey, IndexRow> versions =
            tables.Table(IndexFamily.Versions).ToLookup(row => RegisterKey.FromEncoded(VersionRow.RegisterOf(row.Key).ToArray()));
        Ballot highest = tables.Find(IndexFamily.System, SystemRow.HighestKey) is { } stored
            ? SystemRow.DecodeBallot(stored.Key, stored.Value)
            : Ballot.Zero;
        foreach (IndexRow row in tables.Table(IndexFamily.Heads))
        {
            RegisterHead head = RegisterHead.Decode(row.Key, row.Value);
            highest = head.Promised > highest ? head.Promised : highest;
            head = head with { VersionCount = versions[RegisterKey.FromEncoded(row.Key)].Count() };
            tables.Apply([new IndexChange(IndexFamily.Heads, row.Key, head.Encode(row.Key), false)]);
        }

        byte[] raised = SystemRow.EncodeBallot(SystemRow.HighestKey, highest);
        tables.Apply([new IndexChange(IndexFamily.System, SystemRow.HighestKey, raised, false)]);
    }
}
