using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Primitives;

/// <summary>What a node concludes from times that were stored before it started.</summary>
public sealed class RecordedTimeTests
{
    private static readonly RecordedTime Record = new(SimTime.Epoch);
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    [Theory]
    [InlineData(-400, false)]
    [InlineData(179, false)]
    [InlineData(181, true)]
    public void Only_a_start_long_after_the_record_holds_back_expiry(int days, bool isHeld) => Run(time =>
    {
        time.Skew = TimeSpan.FromDays(days);
        NodeClock clock = new(time, hasOthers: false, NullLogger.Instance) { NeedsRecord = true };
        Assert.Equal(DateTimeOffset.UnixEpoch, clock.GetExpiryTime());
        clock.CompareWithRecord(Record);
        Assert.Equal(isHeld, clock.HeldAt is not null);
        Assert.Equal(isHeld ? Record.Last : clock.GetUtcNow(), clock.GetExpiryTime());

        time.Skew = TimeSpan.Zero;
        Assert.Null(clock.HeldAt);
    });

    [Fact]
    public void A_node_that_adopts_the_wrong_time_of_the_majority_holds_back_expiry() => Run(time =>
    {
        NodeClock clock = new(time, hasOthers: true, NullLogger.Instance);
        clock.CompareWithRecord(Record);
        clock.Compare([time.GetUtcNow() + Year, time.GetUtcNow() + Year], time.GetTimestamp());
        Assert.Equal(Record.Last, clock.GetExpiryTime());
    });

    [Fact]
    public void A_wrong_time_that_was_once_recorded_is_doubted_when_it_returns()
    {
        RecordedTime? wrong = RecordedTime.Advance(null, SimTime.Epoch + Year);
        Assert.True(RecordedTime.Advance(wrong, SimTime.Epoch)!.Doubts(SimTime.Epoch + Year));
    }

    [Fact]
    public void A_clock_that_was_reset_is_not_recorded()
    {
        Assert.Null(RecordedTime.Advance(Record, DateTimeOffset.UnixEpoch));
        Assert.Null(RecordedTime.Advance(null, DateTimeOffset.UnixEpoch));
    }

    [Theory]
    [InlineData(200, 7, 190, false)]
    [InlineData(365, 7, 0, false)]
    [InlineData(30, 0, 0, false)]
    [InlineData(30, 7, 0, true)]
    public void A_retention_ignores_a_step_back_from_a_credible_time_for_a_while(int startDays, int hours, int days, bool isIgnored)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimTime time = world.Root.Time;
            time.Skew = TimeSpan.FromDays(startDays);
            NodeClock clock = new(time, hasOthers: false, NullLogger.Instance) { NeedsRecord = true };
            clock.CompareWithRecord(Record);
            HybridClock ballots = new(clock, world.Root.Entropy);
            await world.DelayAsync(TimeSpan.FromHours(hours));

            DateTimeOffset former = ballots.Next().Time;
            time.Skew = TimeSpan.FromDays(days);
            Assert.Equal(isIgnored ? former : time.GetUtcNow(), ballots.GetRetentionStart(ballots.Next()));
            await world.DelayAsync(NodeClock.StepDelay);
            Assert.Equal(time.GetUtcNow(), ballots.GetRetentionStart(ballots.Next()));
        });
    }

    [Theory]
    [InlineData(6, false)]
    [InlineData(8, true)]
    public void The_floor_rises_to_a_time_that_has_not_stepped_for_a_week(int days, bool isBehind)
    {
        World world = new(1);
        world.Run(async () =>
        {
            world.Root.Time.Skew = TimeSpan.FromDays(30);
            NodeClock clock = new(world.Root.Time, hasOthers: false, NullLogger.Instance);
            clock.CompareWithRecord(Record);
            await world.DelayAsync(TimeSpan.FromDays(days));
            world.Root.Time.Skew = TimeSpan.Zero;
            _ = clock.GetUtcNow();
            Assert.Equal(isBehind, clock.IsBehind);
        });
    }

    [Fact]
    public void The_recorded_floor_follows_neither_a_step_back_nor_a_recent_step_forward()
    {
        Assert.Equal(Record.Last, RecordedTime.Advance(Record, Record.Last - Year)!.Floor);
        RecordedTime later = RecordedTime.Advance(Record, Record.Last.AddDays(30))!;
        Assert.Equal(Record.Last, later.Floor);
        Assert.Equal(later.Last, RecordedTime.Advance(later, later.Last.AddDays(7))!.Floor);
    }

    [Fact]
    public void A_clock_that_was_reset_does_not_make_stored_times_look_wrong()
    {
        Assert.True((SimTime.Epoch + Year).IsAheadOf(SimTime.Epoch));
        Assert.False(SimTime.Epoch.IsAheadOf(DateTimeOffset.UnixEpoch));
    }

    [Fact]
    public void Ballots_that_are_ahead_keep_running_at_half_speed()
    {
        World world = new(1);
        world.Run(async () =>
        {
            HybridClock clock = new(world.Root.Time, world.Root.Entropy);
            clock.Observe(Ballot.At(SimTime.Epoch + Year));
            Ballot first = clock.Next();
            await world.DelayAsync(TimeSpan.FromSeconds(10));
            Assert.Equal(TimeSpan.FromSeconds(5), clock.Next().Time - first.Time);
            Assert.Equal(world.Root.Time.GetUtcNow(), clock.NextStamp(Ballot.Zero).Time);
            Assert.True(clock.NextStamp(first) > first);
        });
    }

    private static void Run(Action<SimTime> scenario)
    {
        World world = new(1);
        world.Run(() =>
        {
            scenario(world.Root.Time);
            return Task.CompletedTask;
        });
    }
}
