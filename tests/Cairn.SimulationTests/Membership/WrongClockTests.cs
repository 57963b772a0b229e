using Cairn.Cluster.Membership;
using Cairn.Primitives.Clocks;
using Cairn.TestSupport.Simulation.Members;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.SimulationTests.Membership;

/// <summary>Nodes keep the time of their majority, whatever the system clock of one of them shows.</summary>
[Trait("suite", "gate")]
public sealed class WrongClockTests
{
    private static readonly TimeSpan Days = TimeSpan.FromDays(3);
    private static readonly TimeSpan Watch = TimeSpan.FromSeconds(20);

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(4, 1)]
    [InlineData(4, -1)]
    public void A_clock_that_steps_by_days_and_is_corrected_never_changes_a_time_or_a_ballot(int nodes, int sign) =>
        Sweep.Pass(5, seed => SimMembers.Run(seed, nodes, async s =>
        {
            NodeClock[] clocks = await StartAllAsync(s);
            s[0].Process.Time.Skew = sign * Days;
            await DemandRightTimeAsync(s, clocks);
            s[0].Process.Time.Skew = TimeSpan.Zero;
            await DemandRightTimeAsync(s, clocks);
        }));

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_node_that_starts_with_a_wrong_clock_has_the_right_time_before_it_serves(int sign) =>
        Sweep.Pass(5, seed => SimMembers.Run(seed, 3, async s =>
        {
            s[0].Skew = sign * Days;
            NodeClock[] clocks = await StartAllAsync(s);
            await DemandRightTimeAsync(s, clocks);
            s[0].Process.Time.Skew = TimeSpan.Zero;
            await DemandRightTimeAsync(s, clocks);
        }));

    [Fact]
    public void A_node_that_is_left_alone_does_not_confirm_its_own_clock() => Sweep.Pass(3, seed => SimMembers.Run(seed, 3, async s =>
    {
        NodeClock[] clocks = await StartAllAsync(s);
        s[1].Kill();
        s[2].Kill();
        await s.World.DelayAsync(TimeSpan.FromMinutes(3));
        s[0].Process.Time.Skew = Days;
        await DemandRightTimeAsync(s, [clocks[0]]);
    }));

    [Fact]
    public void Of_two_nodes_that_disagree_at_the_start_the_one_that_is_ahead_waits() => SimMembers.Run(1, 2, async s =>
    {
        s[0].Skew = Days;
        await s.StartAllAsync();
        List<string> told = [];
        Task<NodeClock> ahead = StartClockAsync(s, s[0], told.Add);
        NodeClock right = await StartClockAsync(s, s[1], told.Add);
        await DemandRightTimeAsync(s, [right]);
        Assert.False(ahead.IsCompleted);
        Assert.Contains("72 hours ahead", told[0], StringComparison.Ordinal);

        s[0].Process.Time.Skew = TimeSpan.Zero;
        await DemandRightTimeAsync(s, [await ahead, right]);
    });

    [Fact]
    public void When_all_clocks_step_the_time_follows_but_nothing_expires() => Sweep.Pass(3, seed => SimMembers.Run(seed, 3, async s =>
    {
        NodeClock[] clocks = await StartAllAsync(s);
        foreach (SimMember member in s.All)
        {
            member.Process.Time.Skew = Days;
        }

        await s.World.DelayAsync(Watch);
        DateTimeOffset now = s.World.Root.Time.GetUtcNow();
        s.Demand(clocks.All(clock => IsNear(clock.GetUtcNow(), now + Days)), "the time follows");
        s.Demand(clocks.All(clock => IsNear(clock.GetExpiryTime(), now)), "the expiry time does not follow");
    }));

    private static async Task<NodeClock[]> StartAllAsync(SimMembers s)
    {
        await s.StartAllAsync();
        return await Task.WhenAll(s.All.Select(member => StartClockAsync(s, member, static _ => { })));
    }

    private static Task<NodeClock> StartClockAsync(SimMembers s, SimMember member, Action<string> waiting) =>
        member.Process.RunAsync(async () =>
        {
            NodeClock clock = new(member.Process.Time, hasOthers: true, NullLogger.Instance);
            ClockComparison comparison = new(member.Agent!, clock, () => s.All.Count);
            await comparison.WaitAsync(TimeSpan.FromDays(1), waiting, CancellationToken.None);
            return clock;
        });

    private static async Task DemandRightTimeAsync(SimMembers s, NodeClock[] clocks)
    {
        for (TimeSpan end = s.World.Now + Watch; s.World.Now < end; await s.World.DelayAsync(TimeSpan.FromMilliseconds(50)))
        {
            DateTimeOffset now = s.World.Root.Time.GetUtcNow();
            foreach (NodeClock clock in clocks)
            {
                s.Demand(IsNear(new HybridClock(clock, s.World.Root.Entropy).Next().Time, now), "ballots have the right time");
                s.Demand(IsNear(clock.GetExpiryTime(), now), "the expiry time is right");
            }
        }
    }

    private static bool IsNear(DateTimeOffset one, DateTimeOffset other) => (one - other).Duration() < TimeSpan.FromSeconds(1);
}
