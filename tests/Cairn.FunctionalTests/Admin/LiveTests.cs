using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Http.Calls;
using Cairn.S3.Settings;
using Cairn.Telemetry;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

public sealed class LiveTests(S3Server server) : IDisposable
{
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(2));
    private readonly TestUser _root = TestUser.Root(server);

    [Fact]
    public async Task A_trace_shows_the_matching_requests_with_their_drives_and_no_signature()
    {
        string bucket = await server.NewBucketAsync();
        await using var trace = await BeginAsync(_root.Admin.TraceAsync([("bucket", bucket), ("spans", "true")], _limit.Token));
        await server.Raw.GetAsync("/another-bucket/key");
        RawResponse put = await server.Raw.PutAsync($"/{bucket}/key", "hello");
        await server.Raw.GetAsync($"/{bucket}/key", "X-Amz-Signature=hidden&X-Amz-Security-Token=hidden");

        List<RequestReport> requests = await CollectAsync(trace, 2);
        RequestReport traced = requests.Single(request => request.Operation == "PutObject");
        Assert.Equal(
            (put.Header("x-amz-request-id"), "key", 200, "root", S3Server.AccessKey, 5),
            (traced.Id, traced.Key, traced.Status, traced.User, traced.AccessKey, traced.ReceivedBytes));
        Assert.Contains(traced.Spans!, span => span is { Step: "writeRecord", Drive: > 0, IsUnanswered: false, DurationMs: > 0 });
        Assert.All(traced.Spans!, span => Assert.InRange(span.StartMs + span.DurationMs, span.StartMs, traced.DurationMs + 0.001));
        Assert.All(traced.Spans!.Where(span => span.Calls == 1), span => Assert.True(span.CallMs >= span.DurationMs));
        string told = JsonSerializer.Serialize(requests.Single(request => request != traced), DiagnosticJson.Default.RequestReport);
        Assert.DoesNotContain("hidden", told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_trace_keeps_to_its_rate_and_counts_all_requests()
    {
        string bucket = await server.NewBucketAsync();
        await using var trace = await BeginAsync(_root.Admin.TraceAsync([("bucket", bucket), ("rate", "1")], _limit.Token));
        await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => server.Raw.GetAsync($"/{bucket}/none")));
        Assert.InRange((await CollectAsync(trace, 60)).Count, 1, 59);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Streams_end_when_the_caller_is_disabled_or_loses_the_right(bool isDisabled)
    {
        using TestUser user = await TestUser.AddAsync(server, "diagnostics");
        await using var trace = await BeginAsync(user.Admin.TraceAsync([], _limit.Token));
        await using var log = await BeginAsync(user.Admin.FollowLogAsync([], _limit.Token));
        await (isDisabled
            ? _root.Admin.DisableUserAsync(user.Name, _limit.Token)
            : _root.Admin.SetUserPoliciesAsync(new UserRequest { Name = user.Name, Policies = ["readwrite"] }, _limit.Token));
        string code = isDisabled ? "InvalidAccessKeyId" : "AccessDenied";
        Assert.Equal((code, code), (await ReadEndAsync(trace), await ReadEndAsync(log)));
    }

    [Fact]
    public async Task Streams_are_bounded_and_end_when_the_node_leaves()
    {
        ServingState serving = new();
        using AdminClient client = new(new S3ClientOptions
        {
            Endpoint = await server.StartAsync(new S3Options(), serving), AccessKey = _root.AccessKey, SecretKey = _root.SecretKey,
        });
        IAsyncEnumerator<TraceReport>[] traces =
            await Task.WhenAll(Enumerable.Range(0, LiveLimits.MaxStreams).Select(_ => BeginAsync(client.TraceAsync([], _limit.Token))));
        Assert.Equal("SlowDown", (await Assert.ThrowsAsync<AdminException>(() => BeginAsync(client.TraceAsync([], _limit.Token)))).Code);
        serving.Leave();
        Assert.All(await Task.WhenAll(traces.Select(ReadEndAsync)), code => Assert.Equal("ServiceUnavailable", code));
    }

    [Theory]
    [InlineData("trace", "rate=0")]
    [InlineData("trace", "rate=201&spans=true")]
    [InlineData("trace", "node=nobody")]
    [InlineData("trace", "errors=yes")]
    [InlineData("log", "level=loud")]
    [InlineData("log", "since=yesterday")]
    [InlineData("audit", "limit=-1")]
    [InlineData("audit", "from=%21")]
    [InlineData("audit", "from=W10")]
    public async Task A_bad_parameter_is_refused_by_its_name(string path, string query)
    {
        RawResponse got = await server.Raw.GetAsync(AdminPaths.Root + path, query);
        Assert.Equal(400, got.Status);
        Assert.Contains($"parameter {query.Split('=')[0]} ", got.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_an_audit_file_says_so() =>
        Assert.Single((await _root.Admin.GetAuditAsync([], _limit.Token)).Unrecorded);

    public void Dispose()
    {
        _root.Dispose();
        _limit.Dispose();
    }

    private static async Task<IAsyncEnumerator<T>> BeginAsync<T>(IAsyncEnumerable<T> stream)
    {
        IAsyncEnumerator<T> events = stream.GetAsyncEnumerator(TestContext.Current.CancellationToken);
        Assert.True(await events.MoveNextAsync());
        return events;
    }

    private static async Task<List<RequestReport>> CollectAsync(IAsyncEnumerator<TraceReport> trace, long matched)
    {
        List<RequestReport> requests = [];
        for (; matched > 0 && await trace.MoveNextAsync(); matched -= trace.Current.Matched)
        {
            requests.AddRange(trace.Current.Requests);
        }

        Assert.Equal(0, matched);
        return requests;
    }

    private static async Task<string> ReadEndAsync<T>(IAsyncEnumerator<T> events) => (await Assert.ThrowsAsync<AdminException>(async () =>
    {
        while (true)
        {
            Assert.True(await events.MoveNextAsync());
        }
    })).Code;
}
