using Cairn.Admin.Minio;
using Cairn.Client.Admin;
using Cairn.Http.Tracing;
using Cairn.Telemetry;
using Xunit;

namespace Cairn.UnitTests.Api.Live;

public sealed class TraceTests
{
    private static readonly RequestReport Put = new()
    {
        Time = DateTimeOffset.UnixEpoch, Node = "node1", Id = "ID1", Api = "s3", Operation = "PutObject", Status = 403,
        Error = "AccessDenied", Bucket = "photos", Key = "2024/a.jpg", User = "alice", AccessKey = "KEY1", DurationMs = 10,
    };

    [Fact]
    public void Each_condition_of_a_filter_alone_keeps_a_request_out()
    {
        RequestFilter all = new()
        {
            Text = "PHOTOS/2024  denied", Api = "s3", Bucket = "photos", Prefix = "2024/a", User = "KEY1", Operation = "putobject",
            OnlyErrors = true, OnlyChanges = true, SlowerThanMs = 10,
        };
        RequestReport[] others =
        [
            Put with { Error = "SlowDown" }, Put with { Api = "admin" }, Put with { Bucket = "my-photos" }, Put with { Key = "2024/b" },
            Put with { AccessKey = "KEY2" }, Put with { Operation = "CopyObject" }, Put with { Status = 304 }, Put with { DurationMs = 9 },
        ];
        Assert.True(all.Matches(Put, [], ""));
        Assert.True(all.Matches(Put with { Key = null }, ["other", "2024/a.jpg"], ""));
        Assert.All(others, other => Assert.False(all.Matches(other, [], "")));
        Assert.False((all with { Operation = null }).Matches(Put with { Operation = "GetObject" }, [], ""));
    }

    // The bounds are more than seven standard deviations away.
    [Fact]
    public void A_sample_favours_neither_a_quiet_node_nor_early_requests()
    {
        TraceAnswer[] answers = [Sample("busy", 18_000), Sample("idle", 0), Sample("quiet", 2000)];
        RequestReport[] drawn = TraceWatch.Merge(answers, 1000);
        Assert.Equal((18_000, 1000, 1000), (answers[0].Matched, answers[0].Sample.Count, drawn.Distinct().Count()));
        Assert.InRange(drawn.Count(request => request.Node == "quiet"), 30, 180);
        Assert.InRange(drawn.Count(request => request.SentBytes >= 9000), 330, 570);
        Assert.Equal(5, TraceWatch.Merge([Sample("a", 2), Sample("b", 3)], 1000).Length);
    }

    [Fact]
    public void Traces_are_bounded_and_end_on_request_or_with_their_lease()
    {
        SteppedTime time = new();
        RequestTracer tracer = new("node", null!, time);
        TraceQuestion[] questions = [.. Enumerable.Range(0, LiveLimits.MaxWatches).Select(_ => NewQuestion())];
        Assert.All(questions, question => Assert.False(tracer.Collect(question).IsRefused));
        Assert.True(tracer.Collect(NewQuestion()).IsRefused);

        time.Elapsed = LiveLimits.Lease;
        tracer.Collect(questions[0]);
        time.Elapsed *= 1.5;
        Assert.Equal(questions[0], Assert.Single(tracer.GetWatches()).Question);
        tracer.Collect(questions[0] with { Rate = 0 });

        Assert.Null(tracer.Begin(null!));
        long before = GC.GetAllocatedBytesForCurrentThread();
        using TracedCall? unwatched = tracer.Begin(null!);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Theory]
    [InlineData("0s", 0.0)]
    [InlineData("1h2m3.5s", 3_723_500.0)]
    [InlineData("100ms", 100.0)]
    [InlineData("500\u00b5s", 0.5)]
    [InlineData("5", null)]
    [InlineData("-1s", null)]
    [InlineData("1s\n", null)]
    public void Durations_are_read_as_Go_writes_them(string text, double? ms) => Assert.Equal(ms, MinioStreams.TryReadMs(text));

    private static TraceQuestion NewQuestion() => new(Guid.NewGuid(), new RequestFilter(), Rate: 1000, HasSpans: false);

    private static TraceAnswer Sample(string node, int count)
    {
        TraceWatch watch = new(NewQuestion(), 0);
        for (int number = 0; number < count; number++)
        {
            watch.Add(Put with { Node = node, SentBytes = number }, () => []);
        }

        return watch.Collect(0);
    }

    private sealed class SteppedTime : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}
