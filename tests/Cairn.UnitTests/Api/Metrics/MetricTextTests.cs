using Cairn.Telemetry.Metrics;
using Xunit;

namespace Cairn.UnitTests.Api.Metrics;

public sealed class MetricTextTests
{
    private static readonly MetricFamily Family = new("things", MetricKind.Gauge, "Said \"so\",\nand C:\\so.");

    [Fact]
    public void Text_in_labels_ends_neither_label_nor_line()
    {
        MetricText text = new();
        text.Begin(Family);
        text.Add(0.5, ("path", "/a\\b\"} 1\nup 0"), ("name", "\u00fc\u202e"));
        text.Add(3);
        Assert.Equal(
            "# HELP things Said \"so\",\\nand C:\\\\so.\n# TYPE things gauge\n"
            + "things{path=\"/a\\\\b\\\"} 1\\nup 0\",name=\"\u00fc\u202e\"} 0.5\nthings 3\n",
            text.ToString());
    }

    [Fact]
    public void Histogram_counts_from_the_smallest_bound_up()
    {
        long[] counts = new long[DurationBounds.Count];
        counts[0] = 2;
        counts[DurationBounds.Find(TimeSpan.FromSeconds(1))] = 3;
        counts[^1] = 1;
        MetricText text = new();
        text.Begin(new MetricFamily("wait", MetricKind.Histogram, "Waits."));
        text.Add(new HistogramReading(counts, 63.5), ("a", "b"));
        string[] lines = text.ToString().Split('\n');
        Assert.Contains("wait_bucket{a=\"b\",le=\"0.001\"} 2", lines);
        Assert.Contains("wait_bucket{a=\"b\",le=\"0.5\"} 2", lines);
        Assert.Contains("wait_bucket{a=\"b\",le=\"1\"} 5", lines);
        Assert.Equal(["wait_bucket{a=\"b\",le=\"+Inf\"} 6", "wait_sum{a=\"b\"} 63.5", "wait_count{a=\"b\"} 6", ""], lines[^4..]);
    }

    [Fact]
    public void A_metric_cannot_come_twice_and_one_that_is_not_known_is_left_out()
    {
        MetricText text = new();
        text.Write(Family, null);
        Assert.Empty(text.ToString());
        text.Write(Family, double.PositiveInfinity);
        Assert.EndsWith("things +Inf\n", text.ToString(), StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => text.Begin(Family));
    }
}
