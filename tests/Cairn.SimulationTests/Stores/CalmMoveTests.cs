using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Testing.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>Partitions move, and nothing else is wrong: clients that each have their own keys see no error.</summary>
[Trait("suite", "sim")]
public sealed class CalmMoveTests
{
    private const int Clients = 4;

    // Regression: a move accepts a value again under a higher ballot. A write that lost to that was answered "outcome unknown".
    [Fact]
    public void Objects_are_replaced_without_an_error_while_a_drive_is_added_and_another_is_drained() => StoreScenario.RunElastic(
        async scenario =>
        {
            SimElasticity layout = scenario.Store.Elasticity!;
            Task moves = MoveAsync(scenario, layout);
            List<Task> clients = [.. Enumerable.Range(0, Clients).Select(client => ReplaceAsync(scenario, $"key {client}", moves))];
            await Task.WhenAll([moves, .. clients]);
        },
        seeds: 4);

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

    private static async Task ReplaceAsync(StoreScenario scenario, string key, Task moves)
    {
        while (!moves.IsCompleted)
        {
            Content content = scenario.Contents.Create(100);
            Assert.Equal(ObjectError.None, await scenario.PutAsync(key, content));
            Assert.Equal((ObjectError.None, content), await scenario.GetAsync(key));
        }
    }
}
