using Cairn.Cli.Mc;
using Cairn.Client.S3;
using Cairn.UnitTests.Client;
using Xunit;
using static Cairn.UnitTests.Client.ScriptedServer;

namespace Cairn.UnitTests.Cli.Mc;

public sealed class ServerProbeTests
{
    [Fact]
    public async Task A_starting_server_is_awaited_and_its_region_is_learned()
    {
        await using ScriptedServer server = await StartAsync(
            HangUpAsync,
            Respond(503, ""),
            Respond(200, ""),
            Refuse(400, "AuthorizationHeaderMalformed", ("x-amz-bucket-region", "north")),
            Refuse(403, "AccessDenied"));

        Assert.Equal("north", (await ProbeAsync(server)).Region);
    }

    [Theory]
    [InlineData(403, "SignatureDoesNotMatch", 2)]
    [InlineData(403, "InvalidAccessKeyId", 2)]
    [InlineData(503, "ServiceUnavailable", 41)]
    public async Task Wrong_keys_fail_at_once_and_an_outage_after_the_wait(int status, string code, int requests)
    {
        await using ScriptedServer server = await StartAsync(Refuse(status, code));

        IOException failure = await Assert.ThrowsAsync<IOException>(() => ProbeAsync(server));
        Assert.Contains(code, failure.Message, StringComparison.Ordinal);
        Assert.Equal(requests, server.Requests.Count);
    }

    private static Task<S3ClientOptions> ProbeAsync(ScriptedServer server) => ServerProbe.RunAsync(
        server.Options with { Time = new SkippedTime() }, TestContext.Current.CancellationToken);

    /// <summary>Time passes only in delays, which end at once.</summary>
    private sealed class SkippedTime : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _ticks += dueTime.Ticks;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
