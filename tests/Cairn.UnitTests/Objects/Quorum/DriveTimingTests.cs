using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

/// <summary>Method: answers of a drive after given times, and when the next one would count as late.</summary>
public sealed class DriveTimingTests
{
    // Regression: on busy nodes a sixth of all small reads were asked twice.
    [Theory]
    [InlineData(1, 15, 25)]
    [InlineData(100, 100, 200)]
    public void A_pause_as_every_busy_node_makes_it_is_not_late(int answerMs, int atLeastMs, int atMostMs)
    {
        var world = new World(1);
        world.Run(async () =>
        {
            var timing = new DriveTiming(world.Root.Time, TimeSpan.FromSeconds(30));
            for (int answer = 0; answer < 100; answer++)
            {
                CallQueue.Ticket started = timing.Begin(DriveCall.Read);
                await world.DelayAsync(TimeSpan.FromMilliseconds(answerMs));
                timing.End(DriveCall.Read, started, DriveFault.None);
            }

            Assert.InRange(timing.HedgeDelayOf(DriveCall.Read).TotalMilliseconds, atLeastMs, atMostMs);
        });
    }

    [Fact]
    public void Slow_background_calls_do_not_explain_the_wait_of_a_client()
    {
        var world = new World(1);
        world.Run(async () =>
        {
            var timing = new DriveTiming(world.Root.Time, TimeSpan.FromSeconds(30));
            TimeSpan age = TimeSpan.FromSeconds(1);
            CallQueue.Ticket read = timing.Begin(DriveCall.BackgroundRead);
            await world.DelayAsync(age);
            timing.End(DriveCall.BackgroundRead, read, DriveFault.None);

            Assert.False(timing.HasProgress(DriveCall.WriteShard, age));
            Assert.False(timing.IsBusy(DriveCall.WriteShard, age));
            Assert.True(timing.HasProgress(DriveCall.BackgroundWrite, age));
            Assert.True(timing.IsBusy(DriveCall.BackgroundWrite, age));
        });
    }

    [Theory]
    [InlineData(29, 50, false)]
    [InlineData(29, 1, true)]
    [InlineData(1, 50, true)]
    public void A_background_timeout_counts_only_if_the_device_has_stopped(int readAtSecond, int readMs, bool isSilent)
    {
        var world = new World(1);
        world.Run(async () =>
        {
            var timing = new DriveTiming(world.Root.Time, TimeSpan.FromSeconds(30));
            CallQueue.Ticket background = timing.Begin(DriveCall.BackgroundWrite);
            await world.DelayAsync(TimeSpan.FromSeconds(readAtSecond));
            CallQueue.Ticket read = timing.Begin(DriveCall.ReadShard);
            await world.DelayAsync(TimeSpan.FromMilliseconds(readMs));
            timing.End(DriveCall.ReadShard, read, DriveFault.None);
            await world.DelayAsync(TimeSpan.FromSeconds(30 - readAtSecond));
            timing.End(DriveCall.BackgroundWrite, background, DriveFault.Timeout);

            Assert.Equal(isSilent, timing.IsSilent);
        });
    }

    [Fact]
    public void A_call_no_longer_waits_once_it_has_thrown_or_its_drive_was_replaced()
    {
        var world = new World(1);
        world.Run(async () =>
        {
            var timing = new DriveTiming(world.Root.Time, TimeSpan.FromSeconds(30));
            CallQueue.Ticket stuck = timing.Begin(DriveCall.WriteShard);
            timing.Reset();
            var handle = new DriveHandle(0, default, timing, null!);
            await using var writer = new ThrowingWriter();
            await Assert.ThrowsAsync<IOException>(() => handle.SealShardAsync(writer, null).AsTask());
            await world.DelayAsync(TimeSpan.FromSeconds(1));
            Assert.Equal(TimeSpan.Zero, timing.QueueOf(DriveCall.WriteShard).Silence);

            timing.End(DriveCall.WriteShard, stuck, DriveFault.Offline);
            Assert.Equal(TimeSpan.Zero, timing.QueueOf(DriveCall.WriteShard).Silence);
        });
    }

    private sealed class ThrowingWriter : IShardWriter
    {
        public ValueTask<DriveFault> WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
            new(DriveFault.None);

        public ValueTask<DriveFault> SealAsync(ulong? checksum, CancellationToken cancellationToken) =>
            ValueTask.FromException<DriveFault>(new IOException());

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
