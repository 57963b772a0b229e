using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Changes the code as a script says, and meanwhile pauses, resumes, and moves positions.</summary>
internal sealed class CodeAdministrator(SimStore store, CodeScript script)
{
    private const double PauseChance = 0.05;

    private readonly World _world = store.World;
    private readonly SimElasticity _layouts = store.Elasticity!;
    private readonly SimRandom _random = SimRandom.Named(store.World.Seed, "administrator");
    private int _completed;

    /// <summary>The code of the last completed change, and all codes that follow it.</summary>
    public IEnumerable<ErasureCode> CodesLeft => script.Codes.Skip(_completed);

    /// <summary>Completes when the last change is complete.</summary>
    public async Task RunAsync()
    {
        // Moves cost much time, so most runs have none. The spare drive joins with the first plan or during a stage.
        int move = _random.PickWeighted([1, 1, 2, 2, 22]);
        foreach (ErasureCode code in script.Codes.Skip(1))
        {
            bool isFirst = _completed == 0;
            await BeginAsync(code, addsSpare: isFirst && move == 0);
            CodeChangeStage? drainFrom = isFirst && move is >= 1 and <= 3 ? (CodeChangeStage)move : null;
            while (_layouts.Agreed.IsChanging)
            {
                if (_layouts.Agreed.CodeChange?.Stage >= drainFrom)
                {
                    drainFrom = null;
                    await DrainAsync();
                }
                else if (_random.Chance(PauseChance))
                {
                    await PauseAsync();
                }
                else
                {
                    await _layouts.NextChange;
                }
            }

            _completed++;
            await _world.DelayAsync(_random.Between(TimeSpan.Zero, 3 * _layouts.Timing.Slowest));
        }
    }

    private Task BeginAsync(ErasureCode code, bool addsSpare)
    {
        int active = _layouts.Agreed.Drives.Count(drive => drive.Duty == LayoutDuty.Active);
        LayoutChange change = new()
        {
            Added = [.. FindUnused().Take(Math.Max(0, code.Total - active) + (addsSpare ? 1 : 0))],
            Code = new CodeChoice(code.Total, code.ParityShards, WidthTable.ReducedParityFor(code.ParityShards)),
        };
        return ApplyAsync(layout => PlanCache.Apply(store.Shape, layout, change, _layouts.GetDriveOf));
    }

    // The first node keeps its drive, because the mover that leads must belong to the layout.
    private async Task DrainAsync()
    {
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, 5 * _layouts.Timing.Slowest));
        while (_layouts.Agreed.IsMoving)
        {
            await _layouts.NextChange;
        }

        int place = _random.Pick([1, _layouts.Agreed.Drives.Count - 1]);
        LayoutChange change = new()
        {
            Added = [FindUnused().First()],
            Drained = [store.Shape.GetFirst(StoreShape.NodeAt(place)).Id],
        };
        await ApplyAsync(layout => PlanCache.Apply(store.Shape, layout, change, _layouts.GetDriveOf));
    }

    private async Task PauseAsync()
    {
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, 3 * _layouts.Timing.Slowest));
        await ApplyAsync(layout => LayoutSteps.Stop(layout, true));
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, 10 * _layouts.Timing.Slowest));
        await ApplyAsync(layout => LayoutSteps.Stop(layout, false));
    }

    private IEnumerable<LayoutDrive> FindUnused() =>
        store.Shape.Spares.Where(spare => _layouts.Agreed.Drives.All(drive => drive.Node != spare.Node));

    private async Task ApplyAsync(Func<StoreLayout, StoreLayout> change)
    {
        bool isApplied = false;
        while (!isApplied)
        {
            isApplied = await _layouts.TryChangeAsync(_layouts.Agreed, change(_layouts.Agreed), CancellationToken.None);
        }
    }
}
