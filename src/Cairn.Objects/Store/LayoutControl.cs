using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Store;

/// <summary>Applies layout changes to a running store, and moves partitions to their new drives.</summary>
public sealed class LayoutControl
{
    private readonly StoreEngine _engine;
    private readonly IReadOnlyCollection<DriveId>? _ownDrives;
    private readonly IReadOnlyList<DriveBay>? _bays;
    private readonly ILayoutRegister? _register;
    private readonly HealingControl _healing;
    private readonly JobControl _jobs;
    private LayoutMover? _mover;

    internal LayoutControl(StoreEngine engine, ObjectStoreParts parts, HealingControl healing, JobControl jobs)
    {
        _engine = engine;
        _ownDrives = parts.OwnDrives;
        _bays = parts.Bays;
        _register = parts.Register;
        _healing = healing;
        _jobs = jobs;
    }

    /// <summary>Switches the store to a newer layout.</summary>
    /// <param name="layout">The new layout.</param>
    /// <param name="arrived">The drives that the layout adds. The store disposes them, and also the drives that have left.</param>
    /// <returns>Completes when the operations that started under the previous layout have ended, or after a timeout.</returns>
    /// <exception cref="ArgumentException">
    /// The layout changes more than drives and placement, or one of its new drives is missing.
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
            // Drives reject the remaining calls from the old epoch, and the callers treat those drives as offline.
        }

        foreach (IDrive drive in left)
        {
            await drive.DisposeAsync();
        }
    }

    /// <summary>Called when a drive rejects a call that was made under an outdated layout. The handler must not block.</summary>
    public Action Outdated
    {
        set => _engine.Outdated = value;
    }

    /// <summary>Starts the job that moves partitions to the drives that the layout assigns them to.</summary>
    /// <param name="node">The name of this node in the layout.</param>
    /// <param name="options">The batch sizes and the polling intervals.</param>
    public void StartMoving(string node, MoveOptions options)
    {
        ILayoutRegister register = _register ?? throw new InvalidOperationException("The layout of this store never changes.");
        _mover = new LayoutMover(_engine, register, node, options, _bays);
        _jobs.Start("move", _mover.TakeTurnAsync).Measure = _mover.Measure;
    }

    /// <summary>The data that this node has moved during the current layout change.</summary>
    public MoveCounts MoveCounts => _mover?.Counts ?? default;
}
