using Cairn.Cluster.Transport;
using Cairn.Primitives.Scheduling;
using Xunit;

namespace Cairn.UnitTests.Cluster.Transport;

public sealed class FairQueueTests
{
    private const int LongFrame = 512 << 10;
    private const int ShortFrame = 128 << 10;

    private readonly FairQueue<Sent> _queue = new();
    private int _added;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Every_frame_leaves_once_and_in_the_order_of_its_flow(int seed)
    {
        Random random = new(seed);
        FrameFlow[] flows = [.. Enumerable.Range(0, 9).Select(flow => CreateFlow(isBackground: flow % 3 == 0))];
        List<Sent> taken = [];
        while (_added < 2000 || _queue.Count > 0)
        {
            if (_added < 2000 && (_queue.Count == 0 || random.Next(100) < 55))
            {
                Add(flows[random.Next(flows.Length)], 1 + random.Next(1 << random.Next(21)));
                continue;
            }

            Assert.True(_queue.TryPeek(out Sent? next));
            Assert.Same(next, _queue.Take());
            taken.Add(next);
        }

        Assert.Equal(Enumerable.Range(0, 2000), taken.Select(sent => sent.Number).Order());
        Assert.All(taken.GroupBy(sent => sent.Flow, sent => sent.Number), numbers => Assert.Equal(numbers.Order(), numbers));
    }

    [Fact]
    public void A_short_shard_and_its_seal_go_before_the_long_shards_that_wait()
    {
        StartLongFlows(8, isBackground: false);
        for (int turn = 0; turn < 100; turn++)
        {
            TakeAndRefill();
            FrameFlow flow = new();
            Add(flow, ShortFrame);
            Add(flow, 50);
            Assert.Equal((flow, flow), (_queue.Take().Flow, _queue.Take().Flow));
        }
    }

    [Fact]
    public void Short_shards_cannot_starve_a_long_one()
    {
        const int ShortFlows = 7;
        StartLongFlows(1, isBackground: false);
        for (int flow = 0; flow < ShortFlows; flow++)
        {
            Add(new FrameFlow(), ShortFrame);
        }

        Assert.InRange(MeasureShare(sent => sent.Bytes == LongFrame), 0.8 / (ShortFlows + 1), 1.5 / (ShortFlows + 1));
    }

    [Theory]
    [InlineData(2, 0.2)]
    [InlineData(32, 0.5)]
    public void Background_work_gets_one_share_however_many_flows_it_has(int flows, double share)
    {
        StartLongFlows(3, isBackground: false);
        StartLongFlows(flows, isBackground: true);
        Assert.Equal(share, MeasureShare(sent => sent.Flow.IsBackground), tolerance: 0.01);
    }

    private static FrameFlow CreateFlow(bool isBackground)
    {
        using BackgroundScope scope = BackgroundScope.Begin(isBackground ? 10 : 0);
        return new FrameFlow();
    }

    private void StartLongFlows(int count, bool isBackground)
    {
        foreach (FrameFlow flow in Enumerable.Range(0, count).Select(_ => CreateFlow(isBackground)))
        {
            Add(flow, LongFrame);
            Add(flow, LongFrame);
        }
    }

    private double MeasureShare(Func<Sent, bool> isCounted)
    {
        Sent[] taken = [.. Enumerable.Range(0, 5000).Select(_ => TakeAndRefill())];
        return taken.Where(isCounted).Sum(sent => (double)sent.Bytes) / taken.Sum(sent => (double)sent.Bytes);
    }

    // A long flow sends its next frame, and a short one is followed by another flow.
    private Sent TakeAndRefill()
    {
        Sent sent = _queue.Take();
        Add(sent.Bytes == LongFrame ? sent.Flow : new FrameFlow(), sent.Bytes);
        return sent;
    }

    private void Add(FrameFlow flow, int bytes) => _queue.Add(new Sent(flow, bytes, _added++), bytes, flow);

    private sealed record Sent(FrameFlow Flow, int Bytes, int Number);
}
