using Cairn.Drives.Losses;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Records;

namespace Cairn.Objects.Healing;

/// <summary>Finds the drives whose intact shard rows show the state of a register, although its head is in doubt.</summary>
/// <remarks>
/// Rules: (1) if no drive shows an entry, and a read quorum has no shard of the register, it holds no data. (2) If some
/// drives show one value and all others have lost a head, that value is current. Its holders have kept it because its
/// shard was in use, and doubt it only because a filter matched, which errs alike on drives with the same table.
/// The rules require that each drive of the partition votes, or has named its lost keys.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class ShardWitnesses(StoreEngine engine, Partition partition, RegisterKey key)
{
    /// <param name="views">All entries of the register, for each drive of the partition.</param>
    /// <param name="witnesses">The evidence for this register.</param>
    /// <param name="stopping">Ends the search.</param>
    public async ValueTask<IReadOnlyList<DriveHandle>> FindAsync(
        IReadOnlyDictionary<DriveHandle, RegisterView> views, RangeWitnesses witnesses, CancellationToken stopping)
    {
        if (await FindUnharmedAsync(views.Keys) is not { } unharmed)
        {
            return [];
        }

        DriveHandle[] holders = [.. views.Keys.Where(drive => views[drive].Entries.Count > 0)];
        if (holders.Length == 0)
        {
            return partition.Quorums.CanRead(partition.Find(replica => unharmed.Contains(replica.Members[0].Drive))) ? unharmed : []; // (1)
        }

        // (2) A value that shows through on every drive suggests that all of them have lost its successor.
        RegisterEntry value = views[holders[0]].Entries[0];
        if (holders.Length == views.Count
            || unharmed.Count > 0
            || value.Data.Count == 0
            || !views.Values.SelectMany(view => view.Entries).All(entry => new ValueGroup(value).IsSameValue(entry))
            || await witnesses.MayAnyHaveMissedAsync())
        {
            return [];
        }

        // If the drives may have lost the same rows, the filters may be right, and a change of tags may be lost.
        return witnesses.AreLossesDistinct(partition) && await IsUnversionedAsync(stopping) ? holders : [];
    }

    /// <summary>Whether all drives have named the register, and none of them has kept more of it than the others.</summary>
    public async ValueTask<bool> IsLostEverywhereAsync(IReadOnlyDictionary<DriveHandle, RegisterView> views) =>
        views.Values.All(view => view.Entries.Select(entry => entry.Ballot)
            .SequenceEqual(views.Values.First().Entries.Select(entry => entry.Ballot)))
        && await FindUnharmedAsync(views.Keys) is not [_, ..];

    /// <returns>Null if a drive does not respond.</returns>
    private async ValueTask<List<DriveHandle>?> FindUnharmedAsync(IEnumerable<DriveHandle> drives)
    {
        List<DriveHandle> unharmed = [];
        foreach (DriveHandle drive in drives)
        {
            if (await drive.ListMissedAsync(LossReport.UnharmedMark, key, 1) is not { IsOk: true } lines)
            {
                return null;
            }

            if (lines.Value.Count > 0)
            {
                unharmed.Add(drive);
            }
        }

        return unharmed;
    }

    // A delete marker and a legal hold leave the shard in use, so it proves too little in a bucket that can have them.
    private async ValueTask<bool> IsUnversionedAsync(CancellationToken stopping) =>
        key.Space == RegisterSpace.Objects
        && await new BucketWalk(engine).TryListAsync(stopping) is { } buckets
        && buckets.Any(bucket => bucket.Id == key.Bucket && bucket.Record is { Versioning: BucketVersioning.Off });
}
