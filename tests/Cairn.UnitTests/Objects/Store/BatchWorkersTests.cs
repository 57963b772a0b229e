using Cairn.Objects.Writes;
using Cairn.Primitives.Resources;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Store;

public sealed class BatchWorkersTests
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private readonly World _world = new(1);
    private readonly BatchWorkers _workers = new(NodeSizing.Small);
    private readonly int[] _items = [.. Enumerable.Range(0, 1000)];

    [Fact]
    public void Only_one_batch_at_a_time_gets_many_workers() => _world.Run(async () =>
    {
        for (int round = 0; round < 2; round++)
        {
            List<int> first = [], second = [];
            Task both = Task.WhenAll(RunAsync(first), RunAsync(second));
            await _world.DelayAsync(Step / 2);
            Assert.Equal((200, 32), (first.Count, second.Count));
            await both;
            Assert.Equal(_items, first.Order());
            Assert.Equal(_items, second.Order());
        }
    });

    [Fact]
    public void After_a_failure_no_further_item_starts() => _world.Run(async () =>
    {
        List<int> started = [];
        await Assert.ThrowsAsync<IOException>(() => RunAsync(started, failing: 250));
        Assert.Equal(251, started.Count);
    });

    private Task RunAsync(List<int> started, int failing = -1) => _workers.RunAsync(
        _items,
        async item =>
        {
            started.Add(item);
            await (item == failing ? throw new IOException() : _world.DelayAsync(Step));
        },
        CancellationToken.None);
}
