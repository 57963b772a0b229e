using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Checks;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Passes;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Scanning;
using Cairn.Objects.Scrub;
using Cairn.Objects.Usage;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Store;

/// <summary>Applies layout changes to a running store, and moves partitions to their new drives.</summary>
public sealed class LayoutControl
{
    private readonly StoreEngine _engine;
    private readonly IReadOnlyCollection<DriveId>? _ownDrives;
    private readonly ILayoutRegister? _register;
    private readonly HealingControl _healing;
    private readonly JobControl _jobs;
    private LayoutMover? _mover;

    internal LayoutControl(StoreEngine engine, ObjectStoreParts parts, HealingControl healing, JobControl jobs)
    {
        _engine = engine;
        _ownDrives = parts.OwnDrives;
        _register = parts.Register;
        _healing = healing;
        _jobs = jobs;
    }

    /// <summary>Works by a newer layout from now on.</summary>
    /// <param name="layout">The new one.</param>
    /// <param name="arrived">The drives that are new in it; the store disposes them, and those that left.</param>
    /// <returns>When operations that began by the former layout have ended, or a limit is over.</returns>
    /// <exception cref="ArgumentException">
    /// Something else than drives and placement has changed, or a drive was not given.
    /// </exception>
    public async ValueTask TakeLayoutAsync(StoreLayout layout, IReadOnlyList<IDrive> arrived)
    {
        (StorePlacement former, IReadOnlyList<IDrive> left) = _engine.TakeLayout(layout, arrived);
        Nearness.Measure(_engine, _ownDrives);
        _healing.TakeDrives(arrived);
        try
        {
            await former.LeftAsync().WaitAsync(_engine.Options.NewerLayoutPatience, _engine.Environment.Time);
        }
        catch (TimeoutException)
        {
            // They will be refused by drives that have shut their layout out, as if these were away.
        }

        foreach (IDrive drive in left)
        {
            await drive.DisposeAsync();
        }
    }

    /// <summary>Called when a drive refused a call because the call was made by a layout that is over; must return at once.</summary>
    public Action Outdated
    {
        set => _engine.Outdated = value;
    }

    /// <summary>Takes part in moving partitions to where the layout wants them, until the store is closed.</summary>
    /// <param name="node">This node, as the layout calls it.</param>
    /// <param name="pace">How much of the store's strength the moves may take.</param>
    public void StartMoving(string node, MovePace pace)
    {
        ILayoutRegister register = _register ?? throw new InvalidOperationException("The layout of this store never changes.");
        _mover = new LayoutMover(_engine, register, node, pace);
        _jobs.Start("move", _mover.TakeTurnAsync);
    }

    /// <summary>What this node has moved since it began with the present change.</summary>
    public MoveCounts MoveCounts => _mover?.Progress.Counts ?? default;
}
