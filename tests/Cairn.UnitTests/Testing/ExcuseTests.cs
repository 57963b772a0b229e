using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Testing;

/// <summary>The bounds of excuses, and the calm phase in which there are none.</summary>
public sealed class ExcuseTests
{
    private static readonly Excuse Rare = Excuse.RotBeforeCommit;

    [Fact]
    public void A_run_fails_if_it_exceeds_the_bound_of_an_excuse()
    {
        new World(0).Run(() => UseAsync(Rare.MaxPerRun));
        new World(0).Run(() => UseAsync(Rare.MaxPerRun));

        SimulationFailure failure =
            Assert.Throws<SimulationFailure>(() => new World(0).Run(() => UseAsync(Rare.MaxPerRun + 1)));

        Assert.Equal(
            $"The excuse RotBeforeCommit was used {Rare.MaxPerRun + 1} times, but its bound for a run is {Rare.MaxPerRun}.",
            failure.Reason);
    }

    [Fact]
    public void A_sweep_fails_if_a_rare_excuse_becomes_common()
    {
        var (failures, _, common) = SeedSweep.Run(0, 200, 1, seed => new World(seed).Run(() => UseAsync(1)));
        var (_, _, rare) = SeedSweep.Run(0, 200, 1, seed => new World(seed).Run(() => UseAsync(seed == 0 ? 1 : 0)));

        Assert.Empty(failures);
        Assert.Empty(rare.FindExcesses());
        Assert.Equal(
            $"The excuse RotBeforeCommit was used 200 times, but its bound for 200 runs is {Rare.ComputeSweepBound(200)}.",
            Assert.Single(common.FindExcesses()));
    }

    [Fact]
    public void A_bound_does_not_hide_another_violation()
    {
        World world = new(0);

        SimulationFailure failure = Assert.Throws<SimulationFailure>(() => world.Run(async () =>
        {
            await UseAsync(Rare.MaxPerRun + 1);
            throw world.Fail("A write is lost.");
        }));

        Assert.Equal("A write is lost.", failure.Reason);
    }

    [Fact]
    public void A_bound_does_not_catch_a_mutation()
    {
        var (failures, _, excuses) = SeedSweep.Run(0, 4, 1, seed =>
        {
            World world = new(seed);
            world.RunWorkload(
                async () =>
                {
                    await UseAsync(Rare.MaxPerRun + 1);
                    await world.Excuses.RunCalmPhaseAsync(() => Task.CompletedTask);
                },
                isMutated: true);
        });

        Assert.Empty(failures);
        Assert.Empty(excuses.FindExcesses());
    }

    [Fact]
    public void A_calm_phase_has_no_excuse()
    {
        World world = new(0);

        SimulationFailure failure = Assert.Throws<SimulationFailure>(
            () => world.RunWorkload(() => world.Excuses.RunCalmPhaseAsync(() => UseAsync(1))));

        Assert.StartsWith("The calm phase needs the excuse RotBeforeCommit.", failure.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_workload_without_a_calm_phase_fails()
    {
        SimulationFailure failure =
            Assert.Throws<SimulationFailure>(() => new World(0).RunWorkload(() => Task.CompletedTask));

        Assert.Equal("The workload has no calm phase.", failure.Reason);
    }

    private static Task UseAsync(int count)
    {
        for (int use = 0; use < count; use++)
        {
            Rare.Use();
        }

        return Task.CompletedTask;
    }
}
