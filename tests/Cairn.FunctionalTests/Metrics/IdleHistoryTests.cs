using Cairn.Admin.Metrics.History;
using Cairn.Admin.Status;
using Cairn.FunctionalTests.Hosting;
using Cairn.Http.Tracing;
using Cairn.Objects.Documents;
using Xunit;

namespace Cairn.FunctionalTests.Metrics;

public sealed class IdleHistoryTests
{
    [Fact]
    public async Task The_history_is_saved_after_a_write_and_not_during_an_idle_hour()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using S3Server server = new();
        await server.InitializeAsync();
        SteppedTime time = new();
        NodeDocument file = server.Store.GetNodeDocument("idle-history");
        HistoryRecorder recorder = new(await CreateSourceAsync(server), file, time);
        await recorder.StepAsync(token);

        // The work that follows a start may still write, so the test repeats until the drives have been idle for a whole hour.
        long activity, saves;
        do
        {
            activity = file.DriveActivity;
            await recorder.StepAsync(token);
            saves = recorder.SaveCount;
            for (int step = 0; step < 12; step++)
            {
                await PassFiveMinutesAsync();
            }
        }
        while (activity != file.DriveActivity);

        Assert.Equal(saves, recorder.SaveCount);
        await server.NewBucketAsync();
        await PassFiveMinutesAsync();
        Assert.Equal(saves + 1, recorder.SaveCount);

        async Task PassFiveMinutesAsync()
        {
            time.Elapsed += TimeSpan.FromMinutes(5);
            await recorder.StepAsync(token);
        }
    }

    /// <summary>The source counts no requests, like that of a node whose drives are written only by other nodes.</summary>
    private static async Task<MetricSource> CreateSourceAsync(S3Server server)
    {
        MetricSource? source = null;
        await server.StartAsync(new(), change: parts =>
        {
            ClusterReport cluster = new(parts.Cluster, parts.Store, parts.Serving);
            ReadinessCheck readiness = new(parts.Store, parts.Cluster, parts.Serving, parts.Time);
            source = new(new RequestMeter(parts.Time, []), parts.Store, parts.Cluster.Jobs!, cluster, readiness, parts.Time)
            {
                Memory = parts.Memory,
            };
            return parts;
        });
        return source!;
    }

    private sealed class SteppedTime : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}
