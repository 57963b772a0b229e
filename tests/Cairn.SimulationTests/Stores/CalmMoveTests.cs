using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>Partitions move, and nothing else is wrong: each client has a key of its own.</summary>
[Trait("suite", "sim")]
public sealed class CalmMoveTests
{
    private const int Clients = 4;

    // Regression: a move accepts a value again under a higher ballot. A write that lost to that was answered "outcome unknown".
    [Fact]
    public void Objects_are_replaced_without_an_error_while_a_drive_is_added_and_another_is_drained() => Run(
        async (scenario, key) =>
        {
            Content content = scenario.Contents.Create(100);
            Assert.Equal(ObjectError.None, await scenario.PutAsync(key, content));
            Assert.Equal((ObjectError.None, content), await scenario.GetAsync(key));
        },
        BucketVersioning.Off,
        seeds: 4);

    [Fact]
    public void Objects_are_deleted_without_an_error() => Run(
        async (scenario, key) =>
        {
            await PutAsync(scenario, key);
            Assert.Equal(ObjectError.None, await scenario.DeleteAsync(key));
            Assert.Equal(ObjectError.NoSuchKey, (await scenario.GetAsync(key)).Error);
        },
        BucketVersioning.Off,
        seeds: 4);

    [Fact]
    public void Versions_are_deleted_without_an_error() => Run(
        async (scenario, key) =>
        {
            await PutAsync(scenario, key);
            VersionId version =
                (await scenario.Store.CallAsync(store => store.DescribeAsync(StoreScenario.Bucket, key, null, default))).Demand().Version;
            var deleted = await scenario.Store.CallAsync(store => store.DeleteAsync(StoreScenario.Bucket, key, version, null, default));
            var found = await scenario.Store.CallAsync(store => store.DescribeAsync(StoreScenario.Bucket, key, version, default));
            Assert.Equal((ObjectError.None, ObjectError.NoSuchVersion), (deleted.Error, found.Error));
        },
        BucketVersioning.Enabled,
        seeds: 1);

    private static void Run(Func<StoreScenario, string, Task> step, BucketVersioning versioning, int seeds) =>
        Sweep.PassInOrder((ulong)seeds, seed => StoreScenario.RunElastic(
            async scenario =>
            {
                (await scenario.Store.CallAsync(store =>
                    store.UpdateBucketAsync(StoreScenario.Bucket, bucket => bucket with { Versioning = versioning }, default))).Demand();
                Task moves = MoveAsync(scenario, scenario.Store.Elasticity!);
                await Task.WhenAll([moves, .. Enumerable.Range(0, Clients).Select(RepeatAsync)]);

                async Task RepeatAsync(int client)
                {
                    while (!moves.IsCompleted)
                    {
                        await step(scenario, $"key {client}");
                    }
                }
            },
            seed));

    private static async Task MoveAsync(StoreScenario scenario, SimElasticity layout)
    {
        StoreShape shape = scenario.Store.Shape;
        LayoutChange[] changes = [new() { Added = shape.Spares }, new() { Drained = [shape.FirstLayout.Drives[0].Id] }];
        foreach (LayoutChange change in changes)
        {
            while (!await layout.TryApplyAsync(present => ChangePlanner.Plan(present, change).Layout))
            {
                await scenario.World.DelayAsync(TimeSpan.FromMilliseconds(100));
            }

            Assert.True(await layout.TrySettleAsync(TimeSpan.FromHours(1)));
        }
    }

    /// <summary>A writer that stalls may find that its leftover was cleared away and forgotten. It is repeated, as clients do.</summary>
    private static async Task PutAsync(StoreScenario scenario, string key)
    {
        ObjectError error;
        do
        {
            error = await scenario.PutAsync(key, scenario.Contents.Create(100));
        }
        while (Excuse.StalledPut.UseIf(error == ObjectError.OutcomeUnknown));
        Assert.Equal(ObjectError.None, error);
    }
}
