using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Visits the entries that several drives hold in the partitions of one drive.</summary>
/// <param name="engine">The store.</param>
/// <param name="target">The drive whose partitions are visited.</param>
/// <param name="sources">The drives that are listed.</param>
/// <param name="job">Records the keys whose visit throws.</param>
internal sealed class PeerWalk(StoreEngine engine, DriveHandle target, IReadOnlyList<DriveHandle> sources, Job job)
{
    public IReadOnlyList<DriveHandle> Sources => sources;

    /// <summary>Whether the walk includes partitions that have moved off the drive, but are not dropped yet.</summary>
    public bool IncludesLeftovers { get; init; }

    /// <returns>Whether every visit succeeded. A failed visit does not end the walk.</returns>
    /// <exception cref="HealInterruptedException">A drive or the buckets cannot be listed.</exception>
    public async ValueTask<bool> TryRunAsync(
        Func<RegisterKey, RegisterEntry, ValueTask<bool>> visitAsync, CancellationToken stopping)
    {
        PartitionFilter held = PartitionFilter.Of(engine.Partitions.Where(IsHeld).Select(partition => partition.Index));
        RegisterWalk walk = new(engine) { AreValuesKept = true };
        bool isComplete = true;
        foreach (DriveHandle source in sources)
        {
            await foreach (WalkPage page in walk.ReadAsync(source, held, stopping))
            {
                bool[] results = new bool[page.Rows.Count];
                await engine.Pace.RunAsync(
                    BackgroundKind.Repair,
                    results.Length,
                    async row => results[row] = await VisitAsync(page, page.Rows[row]),
                    stopping,
                    drives: 1);
                isComplete &= results.All(isDone => isDone);
            }
        }

        return isComplete;

        // Lower ballots come first, because a drive refuses them once it has accepted a higher one.
        async Task<bool> VisitAsync(WalkPage page, ListRow row)
        {
            RegisterKey key = RegisterKey.Of(page.Space, page.Bucket, row.Name.Span);
            bool isDone = true;
            bool isHeld = IsHeld(engine.PartitionOf(key));
            foreach (RegisterEntry entry in row.Entries.Where(_ => isHeld).OrderBy(entry => entry.Ballot))
            {
                bool isVisited = false;
                await job.TryAsync(key, async () => isVisited = await visitAsync(key, entry), stopping);
                isDone &= isVisited;
            }

            return isDone;
        }
    }

    private bool IsHeld(Partition partition) =>
        partition.PositionOf(target) >= 0 || (IncludesLeftovers && partition.HasLeftoverOn(target));
}
