using Cairn.Client.Admin;
using Cairn.Cluster.Measurement;
using Cairn.TestSupport.Simulation.Network;
using Xunit;

namespace Cairn.UnitTests.Api.Network;

/// <summary>Method: simulated nodes measure links whose delay and bandwidth are known.</summary>
public sealed class LinkSurveyTests
{
    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public void A_narrow_link_is_measured_and_named_in_a_bounded_time() => SurveyedCluster.Run(async cluster =>
    {
        cluster.Network.Faults.SetQuality("c", "b", new LinkQuality { BytesPerSecond = 500_000 });
        TimeSpan started = cluster.World.Now;
        NetworkReport report = await cluster.MeasureAsync();
        Assert.InRange((cluster.World.Now - started).TotalSeconds, 6, 10);
        Assert.Equal(["c", "b"], Assert.Single(report.Outliers).Nodes);
        Assert.Equal(12, report.Links.Count);
        Assert.All(report.Links, link => Assert.InRange(link.BytesPerSecond!.Value / (link.IsSlow ? 5e5 : 1e7), 0.9, 1.1));
    });

    [Fact]
    public void A_long_link_is_filled_and_is_slow_only_by_latency() => SurveyedCluster.Run(async cluster =>
    {
        LinkQuality distant = new() { BytesPerSecond = 10_000_000, Delay = TimeSpan.FromMilliseconds(50) };
        cluster.Network.Faults.SetQuality("b", "d", distant);
        cluster.Network.Faults.SetQuality("d", "b", distant);
        NetworkReport report = await cluster.MeasureAsync();
        Assert.Equal("latency", Assert.Single(report.Outliers).Metric);
        NetworkLink link = report.Links.Single(link => link is { From: "b", To: "d" });
        Assert.InRange(link.RoundTripMs!.Value, 100, 102);
        Assert.InRange(link.BytesPerSecond!.Value, 9_000_000, 11_000_000);
    });

    [Fact]
    public void A_link_that_is_much_faster_when_measured_again_causes_no_outlier() => SurveyedCluster.Run(async cluster =>
    {
        SetSpeed(1_000_000);
        Task<NetworkReport> measuring = cluster.MeasureAsync();
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(4));
        SetSpeed(50_000_000);
        Assert.Equal("No link or node is an outlier.", (await measuring).Summary);

        void SetSpeed(long bytesPerSecond)
        {
            cluster.Network.Faults.SetQuality("a", "d", new LinkQuality { BytesPerSecond = bytesPerSecond });
            cluster.Network.Faults.SetQuality("d", "a", new LinkQuality { BytesPerSecond = bytesPerSecond });
        }
    });

    [Fact]
    public void Older_nodes_and_nodes_that_fail_meanwhile_are_unmeasured() => SurveyedCluster.Run(
        async cluster =>
        {
            Task<NetworkReport> measuring = cluster.MeasureAsync();
            await cluster.World.DelayAsync(TimeSpan.FromMilliseconds(300));
            cluster.Network.Faults.Split(["d"], ["a", "b", "c"]);
            NetworkReport report = await measuring;
            Assert.Equal(["c older", "d unreachable"], report.Unmeasured.Select(node => $"{node.Key} {node.Value}"));
            Assert.Equal(["ab", "ba"], report.Links.Where(link => link.Problem is null).Select(link => link.From + link.To));
            Assert.EndsWith("10 of the 12 links could not be measured.", report.Summary, StringComparison.Ordinal);
        },
        older: "c");

    [Fact]
    public void A_second_survey_is_refused_until_the_first_ends_or_its_reservations_expire() => SurveyedCluster.Run(async cluster =>
    {
        await using (LinkSurvey first = cluster.CreateSurvey("c"))
        {
            Assert.True(await first.TryReserveAsync(None));
            Assert.False(await TryReserveAsync());
            Assert.False(await TryReserveAsync());
        }

        Assert.True(await TryReserveAsync());
        await using LinkSurvey abandoned = cluster.CreateSurvey("d");
        Assert.True(await abandoned.TryReserveAsync(None));
        await cluster.World.DelayAsync(LinkResponder.Lease + TimeSpan.FromSeconds(1));
        Assert.True(await TryReserveAsync());

        async Task<bool> TryReserveAsync()
        {
            await using LinkSurvey survey = cluster.CreateSurvey("b");
            return await survey.TryReserveAsync(None);
        }
    });

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 3)]
    [InlineData(7, 7)]
    [InlineData(100, 99)]
    public void Each_pair_is_planned_once_and_no_node_is_twice_in_a_round(int count, int roundCount)
    {
        (string First, string Second)[][] rounds = PairSchedule.Plan([.. Enumerable.Range(0, count).Select(node => $"node{node}")]);
        Assert.Equal(roundCount, rounds.Length);
        Assert.All(rounds, round => Assert.Distinct(round.SelectMany(pair => (string[])[pair.First, pair.Second])));
        (string, string)[] links = [.. rounds.SelectMany(round => round.Concat(round.Select(pair => (pair.Second, pair.First))))];
        Assert.Equal((count * (count - 1), links.Length), (links.Length, links.Distinct().Count()));
    }
}
