using Cairn.Telemetry.History;
using Cairn.Telemetry.Metrics;
using Xunit;

namespace Cairn.UnitTests.Api.Metrics;

/// <summary>Method: rows with known counts go through rings, the file and the series.</summary>
public sealed class HistoryTests
{
    private const long Now = 1_800_000_005;
    private const int Day = 86_400;
    private const string Requests = "requestsPerSecond";

    [Fact]
    public void After_forty_days_each_range_has_the_same_rate_also_from_the_file()
    {
        HistoryRings rings = new();
        for (long time = Now - (40 * Day); time < Now; time += HistoryRings.SampleSeconds)
        {
            rings.Add(Row(time, requests: time < Now - (31 * Day) ? 999 : 70));
        }

        HistoryRings restored = new();
        restored.Restore(SavedHistory.TryDecode(rings.ToSaved(1, "v").Encode())!);
        foreach (int seconds in (int[])[3_600, Day, 7 * Day, 30 * Day])
        {
            var range = HistoryRange.Plan(Now - seconds, Now, Now);
            double?[] rates = Compute(Requests, range, restored.Get(range).Rows);
            Assert.InRange(rates.Length, HistoryRange.MostPoints / 2, HistoryRange.MostPoints + 1);
            Assert.All(rates, rate => Assert.Equal(7, rate));
        }
    }

    [Fact]
    public void Nodes_add_up_and_a_time_without_any_is_a_gap() =>
        Assert.Equal([3, null, 0], Compute(Requests, new HistoryRange(0, 30, 10), Row(0, 10), Row(0, 20), Row(20, 0)));

    [Fact]
    public void Percentiles_come_from_the_requests_of_all_nodes()
    {
        // 98 requests took up to 1 ms, and two took 5 to 10 ms.
        HistoryRow[] rows = [Row(0, 98) with { FirstBytes = [98] }, Row(0, 2) with { FirstBytes = [0, 0, 0, 2] }];
        Assert.Equal(0.0075, Compute("firstByteP99Seconds", new HistoryRange(0, 10, 10), rows)[0]!.Value, precision: 6);
    }

    [Fact]
    public void Any_times_give_a_bounded_range()
    {
        long[] times = [long.MinValue, 0, Now - Day, Now - 1, Now, long.MaxValue];
        Assert.All(
            times.SelectMany(_ => times, (from, to) => HistoryRange.Plan(from, to, Now)),
            range => Assert.InRange(range.ListTimes().Count(), 0, HistoryRange.MostPoints + 1));
    }

    [Fact]
    public void A_file_that_is_cut_or_changed_anywhere_is_not_read()
    {
        byte[] file = new HistoryRings().ToSaved(1, "v").Encode();
        for (int index = 0; index < file.Length; index++)
        {
            Assert.Null(SavedHistory.TryDecode(file[..index]));
            Assert.Null(SavedHistory.TryDecode([.. file[..index], (byte)~file[index], .. file[(index + 1)..]]));
        }
    }

    [Fact]
    public void The_machine_is_read_as_far_as_the_system_tells() => Assert.Equal(
        new MachineReading(BusySeconds: 2, IdleSeconds: 9, MemoryBytes: 2048, AvailableBytes: null),
        MachineReading.Parse(["cpu  100 20 30 800 100 10 15 25 77 0", "MemTotal:     2 kB", "MemAvailable: much"]));

    private static HistoryRow Row(long time, long requests) => new() { Time = time, Seconds = 10, Counts = [requests], FirstBytes = [] };

    private static double?[] Compute(string name, HistoryRange range, params HistoryRow[] rows) =>
        HistorySeries.Compute([name], range, rows)[name];
}
