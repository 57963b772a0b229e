using System.Net;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Xunit;

namespace Cairn.UnitTests.Primitives.Resources;

public sealed class ConnectionLimitTests
{
    private const int Capacity = 32;

    private readonly TickingTime _time = new();
    private readonly List<string> _closed = [];
    private readonly ConnectionLimit _limit;
    private readonly MemoryBudget _memory;
    private readonly StallWatch _watch;

    public ConnectionLimitTests()
    {
        _limit = new ConnectionLimit(_ => Capacity, _time);
        _memory = new MemoryBudget(new(512 << 20, MemorySource.Setting), hasTables: true, _time);
        _watch = new StallWatch(_limit, _memory);
    }

    [Fact]
    public void A_flood_replaces_only_its_own_connections_and_is_reported_for_a_while()
    {
        BeginRequest("working");
        BeginRequest("pooled").EndRequest();
        Connect("anonymous download")!.BeginRequest();
        Connect("newcomer", address: "10.0.0.2");
        Assert.Null(_limit.FindShortage());

        Repeat(1_000, () => Connect("flood"));

        Assert.Equal(Enumerable.Repeat("flood", 1_004 - Capacity), _closed);
        Assert.Equal(("connections", false), (_limit.FindShortage()!.Resource, _limit.FindShortage()!.IsExhausted));
        _time.Elapsed += TimeSpan.FromMinutes(1);
        Assert.Null(_limit.FindShortage());
    }

    [Fact]
    public void Anonymous_requests_that_never_end_do_not_displace_a_newcomer()
    {
        Repeat(Capacity, () => Connect("anonymous")!.BeginRequest());
        Connect("newcomer");
        Repeat(100, () => Connect("anonymous")!.BeginRequest());
        Assert.Equal(Enumerable.Repeat("anonymous", 101), _closed);
    }

    [Fact]
    public void A_crowd_that_waits_for_a_public_object_does_not_displace_the_running_download()
    {
        ConnectionSlot running = Connect("running")!;
        running.BeginRequest();
        running.HeldShare = _memory.Downloads;
        Repeat(2 * Capacity, () => Connect("queued")!.BeginRequest());
        Assert.Equal(["queued"], _closed.Distinct());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_connection_that_sends_the_end_of_a_response_or_has_received_a_request_is_not_idle(bool isSending)
    {
        BeginRequest("in use", () => new(1, HasUnsentBytes: isSending, HasUnreadBytes: !isSending)).EndRequest();
        Repeat(Capacity, () => BeginRequest("busy"));
        Assert.Empty(_closed);
    }

    [Fact]
    public void Leaked_connections_of_a_real_client_are_closed_oldest_first()
    {
        BeginRequest("oldest").EndRequest();
        Repeat(Capacity, () => BeginRequest("leaked").EndRequest());
        Assert.Equal(["oldest"], _closed);
    }

    [Fact]
    public void Authenticated_requests_are_never_closed_and_leave_space_for_short_ones()
    {
        int transfers = Enumerable.Range(0, Capacity).Count(_ => BeginRequest("busy").TryBeginTransfer());
        Assert.Equal(Capacity * 7 / 8, transfers);

        Repeat(ConnectionLimit.SpareConnections, () => BeginRequest("spare"));
        Assert.Null(Connect("refused"));
        Assert.Empty(_closed);
        Assert.True(_limit.FindShortage()!.IsExhausted);
    }

    [Fact]
    public void A_stalled_download_is_closed_only_when_another_request_waits_for_its_memory()
    {
        BeginRequest("stalled", () => new(MovedBytes: 1, HasUnsentBytes: true)).HeldShare = _memory.Downloads;
        BeginRequest("trickling", () => new((long)_time.Elapsed.TotalSeconds * 500, HasUnsentBytes: true)).HeldShare = _memory.Downloads;
        BeginRequest("slow", () => new((long)_time.Elapsed.TotalSeconds * 20_000, HasUnsentBytes: true)).HeldShare = _memory.Downloads;
        BeginRequest("waiting for a drive", () => new(1, HasUnsentBytes: false)).HeldShare = _memory.Downloads;
        BeginRequest("in another share", () => new(1, HasUnsentBytes: true)).HeldShare = _memory.SmallRequests;
        Repeat(10, Sweep);
        Assert.Empty(_closed);

        Exhaust(_memory.Downloads);
        Repeat(10, Sweep);
        Assert.Equal(["stalled", "trickling"], _closed.Order());
    }

    [Fact]
    public void While_uploads_wait_a_stalled_upload_is_closed_and_a_users_paused_download_is_not()
    {
        BeginRequest("download", () => new(1, HasUnsentBytes: true)).HeldShare = _memory.Downloads;
        ConnectionSlot upload = BeginRequest("upload", () => new(1, HasUnsentBytes: false));
        upload.HeldShare = _memory.LargeRequests;
        upload.IsWaitingForBody = true;
        Exhaust(_memory.Downloads);
        Exhaust(_memory.LargeRequests);
        Repeat(10, Sweep);
        Assert.Equal(["upload"], _closed);
    }

    [Fact]
    public void An_upload_whose_bytes_are_waiting_in_the_kernel_is_not_stalled()
    {
        ConnectionSlot upload = BeginRequest("upload", () => new(1, HasUnsentBytes: false, HasUnreadBytes: true));
        upload.HeldShare = _memory.LargeRequests;
        upload.IsWaitingForBody = true;
        Exhaust(_memory.LargeRequests);
        Repeat(10, Sweep);
        Assert.Empty(_closed);
    }

    /// <summary>The kernel drops every packet during the wait, so the client's next attempt comes when TCP's backoff has passed.</summary>
    [Fact]
    public void An_upload_that_has_waited_for_memory_survives_the_backoff_of_its_client()
    {
        Exhaust(_memory.LargeRequests);
        for (int waitSeconds = 1; waitSeconds <= 15; waitSeconds++)
        {
            ConnectionProgress progress = new(1 << 20, HasUnsentBytes: false, HasUnreadBytes: true);
            using ConnectionSlot upload = BeginRequest($"after {waitSeconds} s", () => progress);
            Repeat(waitSeconds, Sweep);
            upload.HeldShare = _memory.LargeRequests;
            upload.IsWaitingForBody = true;
            progress = progress with { HasUnreadBytes = false };
            Repeat(waitSeconds + 2, Sweep);
            Assert.Empty(_closed);

            // The attempt delivers only some of the lost packets, and the rest wait for the next one.
            progress = progress with { MovedBytes = 2 << 20 };
            Repeat(waitSeconds - 1, Sweep);
            Assert.Empty(_closed);
            Repeat(3, Sweep);
            Assert.Single(_closed);
            _closed.Clear();
        }
    }

    [Theory]
    [InlineData(true, true, 22)]
    [InlineData(true, false, 3)]
    [InlineData(false, true, 3)]
    public void A_client_that_never_resumes_gets_more_time_only_as_a_user_whose_bytes_had_to_wait(bool isUser, bool hasSent, int seconds)
    {
        Exhaust(_memory.LargeRequests);
        ConnectionProgress progress = new(1 << 20, HasUnsentBytes: false, HasUnreadBytes: hasSent);
        ConnectionSlot upload = Connect("upload", progress: () => progress)!;
        upload.BeginRequest();
        if (isUser)
        {
            upload.NoteAuthenticated();
        }

        Repeat(10, Sweep);
        upload.HeldShare = _memory.LargeRequests;
        upload.IsWaitingForBody = true;
        progress = progress with { HasUnreadBytes = false };
        Repeat(seconds - 1, Sweep);
        Assert.Empty(_closed);
        Sweep();
        Assert.Equal(["upload"], _closed);
    }

    private static void Repeat(int count, Action action)
    {
        for (int i = 0; i < count; i++)
        {
            action();
        }
    }

    private static void Exhaust(MemoryShare share)
    {
        Assert.NotNull(share.TryReserve(long.MaxValue));
        _ = share.TryReserveAsync(1, Timeout.InfiniteTimeSpan, CancellationToken.None).AsTask();
    }

    private void Sweep()
    {
        _time.Elapsed += StallWatch.Period;
        _watch.Sweep();
    }

    private ConnectionSlot? Connect(string name, string address = "10.0.0.1", Func<ConnectionProgress?>? progress = null) =>
        _limit.TryAdmit(IPAddress.Parse(address), () => _closed.Add(name), progress);

    private ConnectionSlot BeginRequest(string name, Func<ConnectionProgress?>? progress = null)
    {
        ConnectionSlot slot = Connect(name, progress: progress)!;
        slot.BeginRequest();
        slot.NoteAuthenticated();
        return slot;
    }

    /// <summary>Each reading is one tick later than the last, so that no two connections have the same age.</summary>
    private sealed class TickingTime : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp()
        {
            Elapsed += TimeSpan.FromTicks(1);
            return Elapsed.Ticks;
        }
    }
}
