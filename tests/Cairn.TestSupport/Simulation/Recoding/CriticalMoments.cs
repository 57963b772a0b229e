using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Announces the moments of a code change at which requests and faults are most likely to do harm.</summary>
/// <remarks>
/// Purpose: a run is cheap only if it has few operations, so they must fall where coordinators disagree. The moments
/// are the start of a stage, each rise of the floor, and the first scan after each rise.
/// </remarks>
internal sealed class CriticalMoments
{
    private readonly World _world;
    private readonly SimElasticity _layouts;
    private readonly SimSignal _moment = new();
    private bool _awaitsScan;

    public CriticalMoments(World world, SimElasticity layouts)
    {
        _world = world;
        _layouts = layouts;
        layouts.Calls.Scanning = OnScan;
    }

    public Task Next => _moment.Next;

    /// <summary>Watches the layout until the end of the run.</summary>
    public async Task WatchAsync()
    {
        while (true)
        {
            StoreLayout before = _layouts.Agreed;
            await _layouts.NextChange;
            StoreLayout after = _layouts.Agreed;
            _awaitsScan |= after.Progress.Floor != before.Progress.Floor;
            if (after.Progress.Floor != before.Progress.Floor || after.CodeChange?.Stage != before.CodeChange?.Stage)
            {
                _moment.Raise();
            }
        }
    }

    /// <summary>Waits briefly, or for about as long as the nodes need to learn a layout.</summary>
    public Task ScatterAsync(SimRandom random)
    {
        TimeSpan longest = random.Chance(0.4) ? TimeSpan.FromMilliseconds(20) : 1.5 * _layouts.Timing.Slowest;
        return _world.DelayAsync(random.Between(TimeSpan.Zero, longest));
    }

    private void OnScan()
    {
        if (_awaitsScan)
        {
            _awaitsScan = false;
            _moment.Raise();
        }
    }
}
