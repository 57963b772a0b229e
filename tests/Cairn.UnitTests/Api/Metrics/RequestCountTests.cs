using Cairn.Http.Calls;
using Cairn.Http.Targets;
using Cairn.Http.Tracing;
using Cairn.Primitives.Resources;
using Cairn.S3.Requests;
using Cairn.S3.Routing;
using Cairn.S3.Settings;
using Cairn.Telemetry.Metrics;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Api.Metrics;

public sealed class RequestCountTests
{
    [Fact]
    public async Task Nothing_is_lost_when_many_threads_count()
    {
        const long Threads = 8;
        const int Events = 20_000;
        CounterCells cells = new(3);
        await Task.WhenAll(Enumerable.Range(0, (int)Threads).Select(_ => Task.Run(() =>
        {
            for (int index = 0; index < Events; index++)
            {
                cells.Add(0, 1);
                cells.Add(2, 2);
            }
        })));
        Assert.Equal((Threads * Events, 0L, 2L * Threads * Events), (cells.Read(0), cells.Read(1), cells.Read(2)));
    }

    [Fact]
    public void Each_figure_of_a_request_is_kept_apart()
    {
        OperationCounters counters = new("s3", "GetObject");
        Assert.False(counters.IsUsed);
        counters.Add(RequestOutcome.Ok, TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(2), received: 3, sent: 4);
        counters.Add(RequestOutcome.Failed, TimeSpan.FromMinutes(2), TimeSpan.FromMinutes(2), received: 30, sent: 40);
        Assert.Equal((1L, 0L, 1L, 2L), (
            counters.EndedIn(RequestOutcome.Ok),
            counters.EndedIn(RequestOutcome.Denied),
            counters.EndedIn(RequestOutcome.Failed),
            counters.Ended));
        Assert.Equal((33L, 44L), (counters.Received, counters.Sent));
        Assert.Equal((122.0, 120.001), (counters.Duration.SumSeconds, counters.FirstByte.SumSeconds));
        Assert.Equal((1L, 1L), (counters.FirstByte.Counts[0], counters.FirstByte.Counts[^1]));
        Assert.Equal(1, counters.Duration.Counts[DurationBounds.Find(TimeSpan.FromSeconds(2.5))]);
    }

    [Fact]
    public void Counting_a_request_allocates_nothing()
    {
        const int Requests = 1_000;
        S3Services services = new(new S3Options(), null!, NodeSizing.Small, TimeProvider.System, null!, null!)
        {
            Meter = new RequestMeter(TimeProvider.System, [.. OperationTable.Rows.Select(row => ("s3", (IApiOperation)row))]),
        };
        using S3Call call = new(services, new DefaultHttpContext(), "")
        {
            Match = OperationTable.Match("GET", ResourceLevel.Object, S3Query.Empty, hasCopySource: false),
        };
        services.Meter.Begin(call).Dispose();
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int index = 0; index < Requests; index++)
        {
            services.Meter.Begin(call).Dispose();
        }

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        OperationCounters counted = Assert.Single(services.Meter.Operations, operation => operation.IsUsed);
        Assert.Equal(("GetObject", Requests + 1L, 0L), (counted.Operation, counted.Ended, services.Meter.InFlight));
    }

    [Theory]
    [InlineData(206, "2xx", "ok")]
    [InlineData(304, "3xx", "unchanged")]
    [InlineData(400, "4xx", "invalid")]
    [InlineData(403, "4xx", "denied")]
    [InlineData(404, "4xx", "missing")]
    [InlineData(412, "4xx", "conflict")]
    [InlineData(499, "4xx", "aborted")]
    [InlineData(500, "5xx", "failed")]
    [InlineData(501, "5xx", "unsupported")]
    [InlineData(503, "5xx", "unavailable")]
    public void Statuses_tell_who_has_to_do_something(int status, string statusClass, string name)
    {
        RequestOutcome outcome = RequestOutcomes.Of(status);
        Assert.Equal((statusClass, name), (RequestOutcomes.ClassOf(outcome), RequestOutcomes.NameOf(outcome)));
    }
}
