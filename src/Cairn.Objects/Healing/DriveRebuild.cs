using Cairn.Drives;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Healing;

/// <summary>Fills a recovering drive, and decides whether it holds everything that it should.</summary>
/// <remarks>
/// A pass is enough only if it has listed a read quorum of each of the drive's partitions, because every chosen value
/// is on at least one drive of such a quorum. Other nodes may still have been unknown when the pass began.
/// Restart: the next pass starts at the drive's checkpoint, and compares only the listings of what is done.
/// See: docs/design/background-work.md.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="job">The job that reports the registers that fail.</param>
internal sealed class DriveRebuild(StoreEngine engine, Job job)
{
    private HashSet<DriveHandle> _damaged = [];

    /// <summary>Whether the voting drives are too few or too damaged, even if all of them respond.</summary>
    /// <remarks>Call this between two passes.</remarks>
    public bool LacksSources(DriveHandle target)
    {
        HashSet<DriveHandle> voting = [.. engine.Drives.Where(drive => drive.State != DriveState.Recovering)];
        return !HasReadQuorums(target, [.. voting.Except(_damaged)])
            || voting.Count < engine.Layout.Standard.DataShards;
    }

    /// <summary>Runs one pass.</summary>
    /// <returns>Whether everything that the drive should hold is on it now.</returns>
    /// <exception cref="HealInterruptedException">Too few drives respond.</exception>
    public async ValueTask<bool> RunAsync(
        DriveHandle target, HealProgress progress, CancellationToken cancellationToken)
    {
        DriveHandle[] sources = [.. engine.Drives.Where(drive => drive != target && drive.State == DriveState.Online)];
        _damaged = [];
        if (sources.Length == 0)
        {
            return false;
        }

        (RebuildListings listings, string? gap) = await new RebuildPass(engine, job, target, progress)
            .RunAsync(sources, HasReadQuorums(target, [.. sources]), cancellationToken);
        _damaged = listings.Damaged;

        // A damaged index may wait for this rebuild before it is recreated, so the rebuild must not wait for it.
        DriveHandle[] failed = [.. sources.Where(listings.Failures.ContainsKey)];
        sources = [.. sources.Except(failed)];
        if (failed.Length > 0
            && !(_damaged.IsSupersetOf(failed) && HasReadQuorums(target, [.. sources.Except(_damaged)])))
        {
            throw new HealInterruptedException(listings.Failures[failed[^1]]);
        }

        if (gap is not null)
        {
            throw new HealInterruptedException(gap);
        }

        return !progress.HasFailures
            && await BucketGateCopy.TryBringAsync(sources, target)
            && await ChangeNoteCopy.TryBringAsync(engine, sources, target, cancellationToken)
            && HasReadQuorums(target, [.. sources])
            && (HasReadQuorums(target, [.. sources.Except(_damaged)]) || HasSeenAllDrives(target, sources));
    }

    // A source that abstains in a range may lack the value that made it part of the quorum. Nothing more can be found
    // if every drive was listed.
    private bool HasSeenAllDrives(DriveHandle target, DriveHandle[] sources) =>
        !_damaged.IsSupersetOf(sources)
        && engine.Drives.Except(sources).All(drive => drive == target || engine.Layout.Drives[drive.Index].Duty == LayoutDuty.Left);

    private bool HasReadQuorums(DriveHandle target, HashSet<DriveHandle> sources) =>
        engine.Partitions.All(partition => partition.PositionOf(target) < 0
            || partition.Quorums.CanRead(partition.Find(replica => sources.Contains(replica.Members[0].Drive))));
}
