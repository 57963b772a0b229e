using Cairn.Objects;
using Cairn.Objects.Changes;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.UnitTests.Objects.Usage;

/// <summary>Counts the log syncs of simulated hard disks, with those for the change log, usage and marks.</summary>
public sealed class BookkeepingCostTests
{
    private const int Drives = 4;

    [Fact]
    public void Isolated_put_is_counted_within_two_seconds_for_nine_syncs_on_each_drive() => Run(async scenario =>
    {
        // The odd pause moves the put through the periods of the background jobs.
        for (int objects = 2; objects <= 9; objects++)
        {
            long before = CountSyncs(scenario);
            await PutAsync(scenario, objects);
            await scenario.World.DelayAsync(TimeSpan.FromSeconds(2));
            Assert.Equal(objects, await CountObjectsAsync(scenario));
            await scenario.World.DelayAsync(TimeSpan.FromMilliseconds(40_110));
            Assert.InRange(CountSyncs(scenario) - before, Drives, 9 * Drives);
        }
    });

    [Fact]
    public void One_client_needs_about_one_sync_for_a_put_and_the_log_is_trimmed() => Run(async scenario =>
    {
        const int Puts = 100;
        long before = CountSyncs(scenario);
        for (int number = 0; number < Puts; number++)
        {
            // The pause stands for the writing of shard files.
            await scenario.World.DelayAsync(TimeSpan.FromMilliseconds(30));
            await PutAsync(scenario, number);
        }

        Assert.InRange(CountSyncs(scenario) - before, Puts * Drives * 0.9, Puts * Drives * 1.05);
        await scenario.World.DelayAsync(TimeSpan.FromSeconds(20));
        ChangeLogState state = (await scenario.Store.CallAsync(store => store.Changes.ReadStateAsync(default))).Value!;
        Assert.InRange(state.Removed, 2, Puts);
    });

    [Fact]
    public void Power_cut_at_any_sync_of_the_bookkeeping_loses_no_count() => Run(async scenario =>
    {
        for (int syncs = 1; syncs <= 7; syncs++)
        {
            long before = CountSyncs(scenario);
            await PutAsync(scenario, syncs + 1);
            for (int step = 0; step < 400 && CountSyncs(scenario) < before + syncs * Drives; step++)
            {
                await scenario.World.DelayAsync(TimeSpan.FromMilliseconds(5));
            }

            await scenario.Store.RestartAsync(losesPower: true);
            await scenario.World.DelayAsync(TimeSpan.FromSeconds(90));
            Assert.Equal(syncs + 1, await CountObjectsAsync(scenario));
        }
    });

    private static void Run(Func<StoreScenario, Task> steps) => StoreScenario.Run(
        Drives,
        async scenario =>
        {
            foreach (SimDisk disk in scenario.Store.Disks)
            {
                disk.SteadyBatchTime = TimeSpan.FromMilliseconds(11);
            }

            Assert.Null(await scenario.Store.CallAsync(store => store.Usage.KeepAsync(default).AsTask()));
            await PutAsync(scenario, 1);
            await scenario.World.DelayAsync(TimeSpan.FromSeconds(30));
            await steps(scenario);
        },
        seeds: 1);

    private static async Task PutAsync(StoreScenario scenario, int number) =>
        Assert.Equal(ObjectError.None, await scenario.PutAsync($"key{number}", scenario.Contents.Create(100)));

    private static long CountSyncs(StoreScenario scenario) => scenario.Store.Disks.Sum(disk => disk.WriteCount);

    private static Task<long?> CountObjectsAsync(StoreScenario scenario) => scenario.Store.CallAsync(
        async Task<long?> (store) => Assert.Single((await store.Usage.FindAllAsync(default))!).Totals?.Objects);
}
