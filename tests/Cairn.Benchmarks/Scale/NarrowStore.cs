using Cairn.Benchmarks.Listing;
using Cairn.Cluster.Agreement;
using Cairn.Drives.Mounting;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Benchmarks.Scale;

/// <summary>Formats the drives of a new store with the code 2+2, however many nodes it has.</summary>
/// <remarks>
/// Purpose: nodes that form a store choose a code as wide as their number. Growing a store of four nodes with
/// --keep-code would give the same code, but takes longer than the measurement.
/// </remarks>
internal static class NarrowStore
{
    /// <param name="nodes">The paths of the drives, by the name of their node.</param>
    public static async Task FormatAsync(IReadOnlyDictionary<string, string[]> nodes)
    {
        OsDriveOptions options = FilledStore.DriveOptions;
        Dictionary<string, LocalDriveSet> sets = [];
        try
        {
            foreach ((string node, string[] paths) in nodes)
            {
                sets[node] = await LocalDriveSet.OpenAsync(paths, options);
            }

            StoreLayout layout = LayoutPlanner.PlanFirst(
                [.. sets.SelectMany(set => set.Value.Bays.Select(bay => new LayoutDrive(bay.Id, set.Key, "")))],
                new CodeChoice(Width: 4, StandardParity: 2, ReducedParity: 1),
                isNew: true);
            Ballot ballot = new HybridClock(options.Time, options.Entropy).Next();
            AgreedDocument first = new(DeploymentId.New(options.Entropy), 1, LayoutCodec.Encode(layout));
            foreach (LocalDriveSet set in sets.Values)
            {
                await new DriveAcceptorStore(set.Bays).SaveAsync(new AcceptorState(ballot, ballot, first), default);
            }
        }
        finally
        {
            await Task.WhenAll(sets.Values.Select(set => set.DisposeAsync().AsTask()));
        }
    }
}
