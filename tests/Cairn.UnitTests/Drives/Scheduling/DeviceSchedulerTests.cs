using Cairn.Drives.Os;
using Cairn.Drives.Os.Scheduling;
using Cairn.Primitives.Scheduling;
using Xunit;

namespace Cairn.UnitTests.Drives.Scheduling;

public sealed class DeviceSchedulerTests
{
    private static readonly DeviceCall Small = DeviceCall.Read(256 << 10);
    private static readonly DeviceCall Large = DeviceCall.Read(4 << 20);

    [Fact]
    public void Background_work_gets_its_share_of_a_saturated_disk_whatever_the_sizes()
    {
        Assert.All(Enumerable.Range(0, 60), seed =>
        {
            Random random = new(seed);
            int share = random.Next(12, 51);
            ModelCallers reads = new(random.Next(8, 64), DeviceCall.Read(4096 << random.Next(11)));
            ModelCallers writes = new(random.Next(8), DeviceCall.Write(4096 << random.Next(11)));
            ModelCallers background = new(random.Next(6, 16), DeviceCall.Read(4096 << random.Next(11)), share);

            new ModelDevice(seed) { HasLogWrites = seed % 2 == 0 }.Run(reads, writes, background);

            Assert.InRange(PercentOf(background), 0.75 * share, 1.33 * share);
            Assert.InRange(PercentOf(reads) + PercentOf(writes) + PercentOf(background), 99, 101);
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(12)]
    public void Background_work_gets_all_of_an_idle_device(int disks)
    {
        ModelCallers background = new(32, Small, share: 1);

        new ModelDevice(ways: disks).Run(background);

        Assert.InRange(PercentOf(background) / disks, 99, 101);
    }

    [Fact]
    public void Background_work_uses_the_disks_of_an_array_that_a_client_leaves()
    {
        ModelCallers background = new(32, Small, share: 5);

        new ModelDevice(ways: 12).Run(new ModelCallers(1, Small), background);

        Assert.InRange(PercentOf(background), 250, 1200);
    }

    [Fact]
    public void Background_work_gets_its_share_beside_index_reads_which_never_wait()
    {
        ModelCallers lookups = new(12, DeviceCall.Index);
        ModelCallers background = new(16, Small, share: 20);

        new ModelDevice().Run(lookups, background);

        Assert.InRange(PercentOf(background), 17, 25);
        Assert.Equal(0, lookups.MaxWaitMs);
    }

    [Fact]
    public void Kinds_of_background_work_divide_the_highest_share()
    {
        ModelCallers rebuild = new(8, Small, share: 40);
        ModelCallers scrub = new(32, Small, share: 10);

        new ModelDevice().Run(new ModelCallers(32, Small), rebuild, scrub);

        Assert.InRange(PercentOf(rebuild), 30, 34);
        Assert.InRange(PercentOf(scrub), 7, 9);
    }

    [Fact]
    public void A_lone_client_never_waits_for_queued_background_work()
    {
        ModelCallers client = new(1, Small);
        ModelDevice disk = new();

        disk.Run(client, new ModelCallers(200, Large, BackgroundScope.MaxShare));

        Assert.Equal(0, client.MaxWaitMs);
        Assert.InRange(disk.MaxQueued, 1, 3);
    }

    [Fact]
    public void The_smallest_share_is_served_several_times_a_second()
    {
        ModelCallers background = new(1, Large, share: 1);

        new ModelDevice().Run(new ModelCallers(128, Small), background);

        Assert.InRange(background.MaxWaitMs, 1, 300);
    }

    [Fact]
    public void A_few_writers_get_about_a_third_beside_many_readers()
    {
        ModelCallers writes = new(4, DeviceCall.Write(4 << 20));

        new ModelDevice().Run(new ModelCallers(128, Small), writes);

        Assert.InRange(PercentOf(writes), 25, 40);
    }

    [Theory]
    [InlineData(true, 4, 6)]
    [InlineData(false, 16, 28)]
    public void The_queue_of_a_disk_is_short_only_while_the_log_is_written(bool hasLogWrites, int least, int most)
    {
        ModelDevice disk = new() { HasLogWrites = hasLogWrites };

        disk.Run(new ModelCallers(128, Small));

        Assert.InRange(disk.MaxQueued, least, most);
    }

    [Fact]
    public void A_saturated_SSD_is_not_slow_and_its_clients_never_wait()
    {
        ModelCallers clients = new(64, Large);
        ModelDevice ssd = new() { SeekMs = 0.1, BytesPerMs = 400_000 };

        ssd.Run(clients, new ModelCallers(8, Large, share: 20));

        Assert.False(ssd.Scheduler.Seeks.IsSlow);
        Assert.Equal(0, clients.MaxWaitMs);
    }

    [Fact]
    public void A_hung_drive_does_not_block_another_on_its_device()
    {
        ModelCallers healthy = new(8, Small);

        new ModelDevice().Run(healthy, new ModelCallers(500, Small) { IsHung = true });

        Assert.InRange(PercentOf(healthy), 99, 101);
    }

    [Fact]
    public void Waiting_syncs_start_together_and_a_full_lane_refuses_only_its_own_calls()
    {
        DeviceScheduler scheduler = new ModelDevice().Scheduler;
        DeviceUser drive = new(maxWaiting: 24);
        List<ScheduledCall> started = [];
        bool Submit(DeviceCall call, int share) => scheduler.TrySubmit(new ScheduledCall(drive, call, share, admitted =>
        {
            started.Add(admitted);
            return true;
        }));

        Assert.True(Submit(DeviceCall.Write(16 << 20), 20));
        Assert.Equal(24, Enumerable.Range(0, 30).Count(_ => Submit(DeviceCall.Sync(256 << 10), 20)));
        Assert.True(Submit(Small, 0));
        Assert.Equal(2, started.Count);
        scheduler.End(started[0]);

        Assert.Equal(26, started.Count);
        Assert.True(Submit(DeviceCall.Sync(0), 20));
        Assert.Equal(27, started.Count);
    }

    [Fact]
    public async Task Blocked_background_work_takes_no_thread_from_clients_and_ends_after_disposal()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using ManualResetEventSlim release = new();
        Task[] background;
        using (DriveThreads threads = new("test", count: 1, limit: 100, new ModelDevice().Scheduler))
        {
            using (BackgroundScope.Begin(20))
            {
                background =
                    [.. Enumerable.Range(0, 9).Select(_ => threads.RunAsync(Large, () => release.Wait(token)))];
            }

            Assert.True(await threads.RunAsync(Small, () => true));
            Assert.True(await threads.RunAsync(DeviceCall.Index, () => true));
        }

        release.Set();

        await Task.WhenAll(background[..2]);
        await Assert.AllAsync(background[2..], async call =>
            Assert.Equal("The drive is closed.", (await Assert.ThrowsAsync<DriveIoException>(() => call)).Message));
    }

    [Fact]
    public void A_stalled_drive_starts_only_probes_and_recovers_although_its_first_calls_never_end()
    {
        ModelDevice disk = new();
        DeviceUser drive = new(maxWaiting: 100);
        List<ScheduledCall> started = [];
        for (int count = 0; count < 100; count++)
        {
            disk.Scheduler.TrySubmit(new ScheduledCall(drive, Large, share: 20, call =>
            {
                started.Add(call);
                return true;
            }));
        }

        int admitted = started.Count;
        disk.RunUntil(1900);
        Assert.Equal(admitted + 4, started.Count);

        int probe = started.Count - 1;
        disk.Scheduler.End(started[probe]);
        Assert.Equal(admitted + 4 + admitted, started.Count);
        for (int index = probe + 1; index < started.Count; index++)
        {
            disk.Scheduler.End(started[index]);
        }

        Assert.Equal(100, started.Count);
        Assert.Distinct(started);
    }

    [Fact]
    public async Task Closing_a_hung_drive_refuses_its_parked_calls()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using ManualResetEventSlim release = new();
        ModelDevice disk = new();
        Task[] calls;
        using (DriveThreads threads = new("test", count: 1, limit: 100, disk.Scheduler))
        using (BackgroundScope.Begin(20))
        {
            calls = [.. Enumerable.Range(0, 9).Select(_ => threads.RunAsync(Large, () => release.Wait(token)))];
            disk.RunUntil(1100);
        }

        int refused = calls.Count(call => call.Exception?.InnerException?.Message == "The drive is closed.");
        release.Set();

        await Task.WhenAll(calls[..3]);
        Assert.Equal(6, refused);
    }

    private static double PercentOf(ModelCallers callers) => 100 * callers.DiskMs / ModelDevice.RunMs;
}
