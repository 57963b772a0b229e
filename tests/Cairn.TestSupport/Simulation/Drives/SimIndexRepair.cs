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
    /// <param name="disk">Its index is closed.</param>
    /// <param name="drive">The drive's ID.</param>
    /// <param name="unnamed">Further lost ranges, in which the repair finds nothing wrong.</param>
    public static async ValueTask RunAsync(SimDisk disk, DriveId drive, params IndexRange[] unnamed)
    {
        Action<RegisterKey, KeyDamage> note =
            LossRecorder.NoteWith((family, key, row) => disk.Tables.Apply([new IndexChange(family, key, row, false)]));
        bool hasCopies = TryRestoreCopies(disk.Tables);
        List<IndexRange> ranges = [.. unnamed];
        bool isMissing = disk.Tables.Table(IndexFamily.System).IsEmpty;

        // The names are rows of Journal without a checksum, so that family is checked before there are any.
        foreach (IndexFamily family in Enum.GetValues<IndexFamily>().OrderBy(family => family != IndexFamily.Journal))
        {
            ranges.AddRange(isMissing ? [new IndexRange(family, default, KeyOrder.End)] : DropDamaged(disk.Tables, family, note));
        }

        ranges = [.. ranges.Select(range => hasCopies ? CutAtCopies(range) : range).OrderBy(range => range.Family)];
        await FinishAsync(disk, drive, new IndexLosses { Ranges = ranges });
    }

    /// <summary>Loses some heads of a range. The other rows of that range lie in intact tables.</summary>
    /// <param name="disk">Its index is closed.</param>
    /// <param name="drive">The drive's ID.</param>
    /// <param name="range">The range of Heads that the damaged block spans.</param>
    /// <param name="named">The keys that the repair names. It keeps only the heads that may be outdated.</param>
    public static ValueTask LoseBlockAsync(SimDisk disk, DriveId drive, IndexRange range, IEnumerable<(byte[] Key, KeyDamage Damage)> named)
    {
        Action<RegisterKey, KeyDamage> note =
            LossRecorder.NoteWith((family, key, row) => disk.Tables.Apply([new IndexChange(family, key, row, false)]));
        foreach ((byte[] key, KeyDamage damage) in named)
        {
            note(RegisterKey.FromEncoded(key), damage);
            disk.Tables.Apply(damage == KeyDamage.RecordLost ? [new IndexChange(IndexFamily.Heads, key, default, true)] : []);
        }

        return FinishAsync(disk, drive, new IndexLosses { Ranges = [range], AreKeysNamed = true });
    }

    /// <summary>Flags a head as damaged, as the end of a range can leave it. The node must be down.</summary>
    public static void Flag(SimDisk disk, DriveId drive, IndexRow row)
    {
        RegisterHead head = RegisterHead.Decode(row.Key, row.Value) with { IsDamaged = true };
        byte[] line = JournalRow.Key(drive, RegisterKey.FromEncoded(row.Key), VersionId.Null);
        disk.Tables.Apply(
        [
            new IndexChange(IndexFamily.Heads, row.Key, head.Encode(row.Key), false),
            new IndexChange(IndexFamily.Journal, line, JournalRow.Encode(line, head.Promised), false),
        ]);
    }

    public static bool IsFlagged(IndexRow row) => RegisterHead.Decode(row.Key, row.Value).IsDamaged;

    public ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key) => new(disk.Tables.Find(family, key)?.Value);

    public ValueTask WriteAsync(IndexBatch batch)
    {
        disk.Tables.Apply(batch.Changes);
        return ValueTask.CompletedTask;
    }

    public IIndexCursor OpenCursor(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new SimIndexCursor(disk, disk.Tables.Table(family), lower.ToArray(), upper.ToArray());

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public static ValueTask FinishAsync(SimDisk disk, DriveId drive, IndexLosses losses)
    {
        byte[][] dropped = [SystemRow.CleanKey, SystemRow.PendingKey, RecoveryKeys.Recalled, RecoveryKeys.Rebuild];
        disk.Tables.Apply(dropped.Select(key => new IndexChange(IndexFamily.System, key, default, true)));
        CorrectHeads(disk.Tables);
        DropLostReferrers(disk.Tables);
        return new LossRecorder(drive).FinishAsync(new SimIndexRepair(disk), losses);
    }

    /// <returns>True if no register below the space of fallbacks is lost.</returns>
    private static bool TryRestoreCopies(SimTables tables)
    {
        IndexRow[] copies = [.. tables.Table(IndexFamily.Journal).Where(row => CopyRow.IsKey(row.Key))];
        if (tables.Find(IndexFamily.System, RecoveryKeys.Duplicated) is not { IsRotten: false }
            || copies.Any(row => row.IsRotten || CopyRow.TryDecode(row.Key, row.Value) is null))
        {
            return false;
        }

        tables.Apply(
        [
            .. from row in copies
               let key = CopyRow.OriginalOf(row.Key)
               where (RegisterSpace)key[0] is RegisterSpace.Buckets or RegisterSpace.Documents
               select new IndexChange(IndexFamily.Heads, key, CopyRow.TryDecode(row.Key, row.Value), false),
        ]);
        return !tables.Table(IndexFamily.Heads).Any(row => row.Key[0] < (byte)RegisterSpace.Fallbacks && IsDamaged(IndexFamily.Heads, row));
    }

    private static IndexRange CutAtCopies(IndexRange range) =>
        range.Family == IndexFamily.Heads && KeyOrder.IsBelow(range.Lower.Span, CopyRow.Spaces[^1].Upper.Span)
            ? range with { Lower = CopyRow.Spaces[^1].Upper }
            : range;

    private static bool IsDamaged(IndexFamily family, IndexRow row) => row.IsRotten || !RowSeal.IsIntact(family, row.Key, row.Value);

    private static List<IndexRange> DropDamaged(SimTables tables, IndexFamily family, Action<RegisterKey, KeyDamage> note)
    {
        List<IndexRange> ranges = [];
        byte[] lower = [];
        bool isInGap = false;
        foreach (IndexRow row in tables.Table(family))
        {
            if (IsDamaged(family, row))
            {
                isInGap = true;
                tables.Apply([new IndexChange(family, row.Key, row.Older, row.Older is null)]);
                Name(tables, family, row, note);
                continue;
            }

            if (isInGap)
            {
                ranges.Add(new IndexRange(family, lower, row.Key));
            }

            isInGap = false;
            lower = [.. row.Key, 0];
        }

        return isInGap ? [.. ranges, new IndexRange(family, lower, KeyOrder.End)] : ranges;
    }

    // The real repair learns the names of lost heads from their shards, and those of lost shards from their heads.
    private static void Name(SimTables tables, IndexFamily family, IndexRow row, Action<RegisterKey, KeyDamage> note)
    {
        KeyDamage damage = row.Older is null ? KeyDamage.RecordLost : KeyDamage.MayBeOutdated;
        if (family == IndexFamily.Versions)
        {
            note(RegisterKey.FromEncoded(VersionRow.RegisterOf(row.Key).ToArray()), damage);
        }
        else if (family == IndexFamily.Heads && (row.Older is not null || row.Key[0] == (byte)RegisterSpace.Objects))
        {
            note(RegisterKey.FromEncoded(row.Key), damage);
        }
        else if (family == IndexFamily.Shards)
        {
            foreach ((_, ShardReferrer referrer) in ListReferences(tables).Where(used => used.Data == DataId.Read(row.Key)))
            {
                note(referrer.Key, KeyDamage.ShardLost);
            }
        }
    }

    private static HashSet<(DataId Data, ShardReferrer Referrer)> ListReferences(SimTables tables)
    {
        IEnumerable<(byte[] Register, StoredEntry Entry)> entries = tables.Table(IndexFamily.Heads)
            .SelectMany(row => RegisterHead.Decode(row.Key, row.Value).Entries.Select(entry => (row.Key, entry)))
            .Concat(tables.Table(IndexFamily.Versions)
                .Select(row => (VersionRow.RegisterOf(row.Key).ToArray(), VersionRow.Decode(row.Key, row.Value))));
        return
        [
            .. from held in entries
               from data in held.Entry.Value.Data
               select (data, new ShardReferrer(RegisterKey.FromEncoded(held.Register), held.Entry.Slot)),
        ];
    }

    private static void DropLostReferrers(SimTables tables)
    {
        HashSet<(DataId, ShardReferrer)> used = ListReferences(tables);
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
