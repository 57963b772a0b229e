using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Drives.Retention;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Drops the entries of an outdated drive that the store has deleted, replaced or moved.</summary>
/// <remarks>
/// Purpose: afterward, the drive is like one that has only missed writes, so it can serve and be rebuilt.
/// Invariants: every chosen value is on a drive of each read quorum, so no current value is dropped. The drive is
/// offline throughout, so a value that is deleted in the meantime leaves a tombstone that is not collected.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="drive">The outdated drive.</param>
/// <param name="sound">The drives that count toward a quorum.</param>
internal sealed class DrivePruning(StoreEngine engine, LocalDrive drive, IReadOnlySet<DriveHandle> sound)
{
    private const int NotesPerPage = 1000;

    // A brief failure must not restart the scan of a whole drive.
    private const int MaxAttempts = 3;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly DriveHandle _target = engine.HandleOf(drive.Id);
    private readonly FormerCopies _copies = new(engine);

    // The position that the drive had in each partition at the time of the snapshot, as far as its entries show it.
    private readonly int[] _formerPositions = [.. Enumerable.Repeat(-1, StoreLayout.PartitionCount)];

    /// <exception cref="HealInterruptedException">The drive failed, or too few others responded.</exception>
    public async ValueTask RunAsync(Job job, CancellationToken stopping)
    {
        Demand(await drive.Marks.TryBeginPruningAsync() ? DriveFault.None : DriveFault.Busy);
        long compared = 0;
        job.Measure = () => new JobProgress(null, null, $"the comparison with other drives ({compared} entries so far)");
        for (EntryPage? page = null; page is not { IsLast: true };)
        {
            page = Demand(await drive.ReadEntriesAsync(page, stopping));
            IReadOnlyList<(RegisterKey Key, RegisterEntry Entry)> entries = page.Entries;
            await engine.Pace.RunAsync(
                BackgroundKind.Repair,
                entries.Count,
                async index => await PruneAsync(entries[index].Key, entries[index].Entry, stopping),
                stopping,
                drives: 1);
            compared += entries.Count;
        }

        // Old notes would repeat events. The rebuild copies the current ones.
        while (Demand(await drive.ListNotesAsync(Ballot.Zero, NotesPerPage, stopping)) is [_, ..] notes)
        {
            Demand(await drive.ClearNotesAsync([.. notes.Select(note => note.Ballot)], stopping));
        }

        // The drive never accepted a file without a row, so the position of one from an older release is unknown.
        if (MayHaveMoved())
        {
            Demand(await drive.SweepOrphansAsync(stopping));
        }

        Demand(await drive.Marks.EndPruningAsync());
    }

    private bool MayHaveMoved() => engine.Layout.Progress.HasBegun
        && engine.Partitions.Any(partition => partition.PositionOf(_target) != _formerPositions[partition.Index]);

    private async Task PruneAsync(RegisterKey key, RegisterEntry entry, CancellationToken stopping)
    {
        ReplicaViews views = await ReadQuorumAsync(key, entry.Slot, stopping);

        // An older release does not record the position of a retained shard, so it could be read as the wrong one.
        bool isInPlace = engine.PartitionOf(key).PositionOf(_target) == entry.ShardIndex;
        _formerPositions[StoreLayout.PartitionOf(key)] = entry.ShardIndex;
        if (isInPlace && !await IsNeededAsync(views, entry, stopping))
        {
            Demand(await drive.PruneAsync(key, entry, keepsShards: true));
        }
        else if (!isInPlace && !await MayBeLastCopyAsync(views, entry, stopping))
        {
            Demand(await drive.PruneAsync(key, entry, keepsShards: false));
        }
    }

    // Such an entry stays, because it records the position of its shards. Healing reads them once the drive serves.
    private async ValueTask<bool> MayBeLastCopyAsync(ReplicaViews views, RegisterEntry entry, CancellationToken stopping)
    {
        if (entry.Data.Count == 0)
        {
            return false;
        }

        if (!views.GroupsOf(entry.Slot).Exists(value => FormerCopies.SharesData(value.Entry, entry)))
        {
            return await IsNeededAsync(views, entry, stopping) || await _copies.IsNeededElsewhereAsync(views.Key, entry, stopping);
        }

        return !await _copies.IsDuplicateAsync(views.Key, entry) && !await _copies.IsReadableAsync(views.Key, entry, stopping);
    }

    private async ValueTask<bool> IsNeededAsync(ReplicaViews views, RegisterEntry entry, CancellationToken stopping)
    {
        List<ValueGroup> values = views.GroupsOf(entry.Slot);
        if (values.Exists(value => value.IsSameValue(entry)))
        {
            return true;
        }

        // The entry may be the last readable state. It stays hidden, because its successor is committed.
        return values.Find(value => value.Committed?.Ballot > entry.Ballot) is { Entry.IsRemoved: false } successor
            && await new LossProbe(engine).FindLossAsync(views.Key, RegisterValue.Of(successor.Entry), stopping) is not null;
    }

    private async ValueTask<ReplicaViews> ReadQuorumAsync(RegisterKey key, VersionId slot, CancellationToken stopping)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            Partition partition = engine.PartitionOf(key);
            int position = partition.PositionOf(_target);
            bool isArriving = position >= 0 && partition.IsArriving(position, _target);
            ReplicaViews views = await SlotSurvey.ReadAsync(engine, isArriving ? partition.AsLeaving : partition, key, slot);
            if (partition.Quorums.CanRead(views.Voting & partition.Find(other => sound.Contains(other.Members[0].Drive))))
            {
                return views;
            }

            await Task.Delay(RetryDelay, engine.Environment.Time, stopping);
        }

        throw new HealInterruptedException("too few drives responded to show what was deleted");
    }

    private static T Demand<T>(DriveResult<T> result)
    {
        Demand(result.Fault);
        return result.Value;
    }

    private static void Demand(DriveFault fault)
    {
        if (fault != DriveFault.None)
        {
            throw new HealInterruptedException($"the drive cannot drop its outdated entries: {fault}");
        }
    }
}
