using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;
using static Cairn.TestSupport.Drives.DriveFixture;

namespace Cairn.UnitTests.Drives;

// A bay over a simulated disk that is pulled, returned, poisoned and refuses to open, on a virtual clock.
public sealed class DriveBayTests
{
    [Fact]
    public void Pulled_disk_is_noticed_within_a_period_and_taken_in_again() => Run(async (world, drive, bay) =>
    {
        await PutAsync(bay, drive, "before");
        List<DriveState> told = [];
        bay.Changed += changed => told.Add(changed.State);
        drive.Disk.Remove();
        await world.DelayAsync(TimeSpan.FromSeconds(3));
        Assert.Equal(DriveState.Offline, bay.State);
        await Expect.Fault(DriveFault.Offline, bay.ReadAsync(Key("k"), null, false, default));
        Assert.NotNull(bay.Problem);
        drive.Disk.Return();
        await world.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Online, bay.State);
        Assert.Null(bay.Problem);
        Assert.Equal([DriveState.Offline, DriveState.Online], told);
        RegisterView view = await Expect.Ok(bay.ReadAsync(Key("k"), null, false, default));
        Assert.Equal("before?", Show(view));
    });

    [Fact]
    public void Poisoned_drive_is_opened_again() => Run(async (world, drive, bay) =>
    {
        drive.Disk.Faults.WriteErrorChance = 1;
        AcceptRequest request = new(Key("k"), NullEntry(drive.NextBallot(), "v"));
        await Expect.Fault(DriveFault.Io, bay.AcceptAsync(request, default));
        drive.Disk.Faults.Clear();
        await world.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(DriveState.Online, bay.State);
        await PutAsync(bay, drive, "after");
    });

    [Fact]
    public void Drive_without_a_byte_left_is_told_once_and_read_and_opened_again_when_there_is_room() => Run(
        async (world, drive, bay) =>
        {
            await PutAsync(bay, drive, "before");
            List<(DriveState, bool)> told = [];
            bay.Changed += _ => told.Add((bay.State, bay.IsFull));
            int mounts = drive.MountCount;
            drive.Disk.CapacityBytes = drive.Disk.UsedBytes;
            AcceptRequest request = new(Key("k"), NullEntry(drive.NextBallot(), "v"));

            // What had to be written by the time it was noticed may be there or not; after that surely not.
            await Expect.Fault(DriveFault.Poisoned, bay.AcceptAsync(request, default));
            await Expect.Fault(DriveFault.Full, bay.AcceptAsync(request, default));
            await world.DelayAsync(TimeSpan.FromMinutes(10));
            await Expect.Fault(DriveFault.Full, bay.AcceptAsync(request, default));
            await Expect.Fault(DriveFault.Full, bay.CreateShardAsync(drive.NextData(), 1000, default));
            Assert.Equal("before?", Show(await Expect.Ok(bay.ReadAsync(Key("k"), null, false, default))));
            Assert.Equal([(DriveState.Poisoned, true)], told);
            Assert.Equal(mounts, drive.MountCount);

            drive.Disk.CapacityBytes = SimDisk.Unlimited;
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.Equal([(DriveState.Poisoned, true), (DriveState.Offline, false), (DriveState.Online, false)], told);
            await PutAsync(bay, drive, "after");
        },
        Reserve);

    [Fact]
    public void Drive_with_nothing_left_but_the_room_for_deletes_takes_them_and_is_told_once() => Run(
        async (world, drive, bay) =>
        {
            await PutAsync(bay, drive, "before");
            List<(DriveState, bool)> told = [];
            bay.Changed += _ => told.Add((bay.State, bay.IsFull));
            drive.Disk.CapacityBytes = drive.Disk.UsedBytes + (Reserve.ReserveBytes / 2);
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            for (int refused = 0; refused < 5; refused++)
            {
                AcceptRequest request = new(
                    Key("new"), NullEntry(drive.NextBallot(), "v", drive.NextData()), Bytes(1000), HasInline: true);
                await Expect.Fault(DriveFault.Full, bay.AcceptAsync(request, default));
                await world.DelayAsync(TimeSpan.FromSeconds(5));
            }

            Assert.True((await Expect.Ok(bay.AcceptAsync(
                new AcceptRequest(Key("k"), Tombstone(NullEntry(drive.NextBallot(), "before"), drive.NextBallot())), default))).IsAccepted);
            Assert.Equal([(DriveState.Online, true)], told);

            // At the edge it would come and go.
            drive.Disk.CapacityBytes = drive.Disk.UsedBytes + Reserve.ReserveBytes + 1;
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.True(bay.IsFull);
            drive.Disk.CapacityBytes = SimDisk.Unlimited;
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.Equal([(DriveState.Online, true), (DriveState.Online, false)], told);
        },
        Reserve);

    [Fact]
    public void Drive_warns_of_few_inodes_then_refuses_data_before_the_last_is_gone_and_recovers() => Run(
        async (world, drive, bay) =>
        {
            // A file system that reports no inodes has no shortage.
            Assert.False((await Expect.Ok(bay.StatAsync(default))).IsFull);
            Assert.Null(InodeShortage.Find([bay]));

            Enumerable.Range(0, 400).ToList().ForEach(i => drive.Disk.Names.EnsureDirectory($"other{i}"));
            drive.Disk.LeaveInodes(40);
            Assert.False((await Expect.Ok(bay.StatAsync(default))).IsFull);
            Assert.True(InodeShortage.Find([bay]) is { Resource: "inodes", IsExhausted: false });

            await world.DelayAsync(TimeSpan.FromSeconds(5));
            List<IShardWriter> writers = [];
            while (await bay.CreateShardAsync(drive.NextData(), 1000, default) is { IsOk: true } created)
            {
                writers.Add(created.Value);
            }

            DriveUsage usage = await Expect.Ok(bay.StatAsync(default));
            Assert.True(usage.IsFull);
            Assert.InRange(usage.FreeInodes, usage.ReservedInodes - 1, usage.ReservedInodes + 1);
            Assert.True(InodeShortage.Find([bay])?.IsExhausted);
            Assert.Contains(bay.Name, InodeShortage.Find([bay])!.Message, StringComparison.Ordinal);
            await PutAsync(bay, drive, "without data");

            foreach (IShardWriter writer in writers)
            {
                await writer.DisposeAsync();
            }

            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.False((await Expect.Ok(bay.StatAsync(default))).IsFull);
        },
        Reserve);

    [Fact]
    public void Full_drive_stays_full_until_what_it_refused_has_room() => Run(
        async (world, drive, bay) =>
        {
            drive.Disk.CapacityBytes = drive.Disk.UsedBytes + Reserve.ReserveBytes + 20_000;
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.False((await Expect.Ok(bay.StatAsync(default))).IsFull);
            await Expect.Fault(DriveFault.Full, bay.CreateShardAsync(drive.NextData(), 30_000, default));
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.True((await Expect.Ok(bay.StatAsync(default))).IsFull);

            drive.Disk.CapacityBytes += 30_000;
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.False((await Expect.Ok(bay.StatAsync(default))).IsFull);

            // No drive of this size ever had so much room.
            await Expect.Fault(DriveFault.Full, bay.CreateShardAsync(drive.NextData(), 1 << 30, default));
            drive.Disk.CapacityBytes += Reserve.ReserveBytes;
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.False(bay.IsFull);
        },
        Reserve);

    [Fact]
    public void Drive_that_does_not_open_is_tried_less_and_less_often() => Run(async (world, drive, bay) =>
    {
        drive.Disk.Remove();
        await world.DelayAsync(TimeSpan.FromMinutes(2));
        int before = drive.MountCount;
        await world.DelayAsync(TimeSpan.FromMinutes(10));
        Assert.InRange(drive.MountCount - before, 55, 61);
        drive.Disk.Return();
        await world.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(DriveState.Online, bay.State);
    });

    [Fact]
    public void Drive_too_busy_to_be_looked_at_stays_in() => RunAlone(async (world, drive) =>
    {
        DriveBayParts parts = drive.BayParts();
        await using DriveBay bay = await DriveBay.OpenAsync(parts with
        {
            MountAsync = async onFault => await parts.MountAsync(onFault) with
            {
                IsPresentAsync = static () => throw new DriveIoException(DriveFault.Busy, "busy"),
            },
        });
        int mounts = drive.MountCount;
        await world.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.Equal((DriveState.Online, mounts), (bay.State, drive.MountCount));
    });

    [Fact]
    public void Bay_that_closes_gives_up_looking_at_its_drive() => RunAlone(async (world, drive) =>
    {
        bool isLooking = false;
        DriveBay bay = await DriveBay.OpenAsync(drive.BayParts() with
        {
            MountAsync = static _ => throw new DriveIoException(DriveFault.Corrupt, "damaged") { IsOfIndex = true },
            RepairIndexAsync = async (_, token) =>
            {
                isLooking = true;
                await world.DelayAsync(TimeSpan.FromMinutes(1));
                token.ThrowIfCancellationRequested();
            },
        });
        await world.DelayAsync(TimeSpan.FromSeconds(30));
        Assert.True(isLooking);
        await bay.DisposeAsync();
    });

    [Fact]
    public void Bay_opens_without_its_drive() => RunAlone(async (world, drive) =>
    {
        drive.Disk.Remove();
        await using DriveBay bay = await DriveBay.OpenAsync(drive.BayParts());
        Assert.Equal(DriveState.Offline, bay.State);
        Assert.Equal(drive.Id, bay.Id);
        Assert.NotNull(bay.Problem);
        drive.Disk.Return();
        await world.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(DriveState.Online, bay.State);
    });

    [Fact]
    public void Drive_that_hangs_holds_up_the_opening_for_a_limit_and_is_taken_in_when_it_answers() => RunAlone(
        async (world, drive) =>
        {
            drive.Disk.Faults.Hang();
            await using DriveBay bay = await DriveBay.OpenAsync(drive.BayParts());
            Assert.Equal(DriveState.Offline, bay.State);
            Assert.Contains("is not responding", bay.Problem, StringComparison.Ordinal);
            await world.DelayAsync(TimeSpan.FromMinutes(1));
            Assert.Equal(DriveState.Offline, bay.State);
            drive.Disk.Faults.Release();
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.Equal((DriveState.Online, null), (bay.State, bay.Problem));
            await PutAsync(bay, drive, "after");
        });

    [Fact]
    public void Drive_that_hangs_holds_up_the_closing_for_a_limit_and_is_closed_when_it_answers() => RunAlone(
        async (world, drive) =>
        {
            DriveBay bay = await DriveBay.OpenAsync(drive.BayParts());
            drive.Disk.Faults.Hang();
            Task write = PutAsync(bay, drive, "before");
            await bay.DisposeAsync();
            Assert.False(bay.IsClosed);
            drive.Disk.Faults.Release();
            await write;
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.True(bay.IsClosed);
        });

    [Fact]
    public void Failed_repair_of_an_index_is_explained_and_retried_ever_more_rarely() => RunAlone(async (world, drive) =>
    {
        bool isFull = true;
        bool isRepaired = false;
        int repairs = 0;
        DriveBayParts parts = drive.BayParts();
        await using DriveBay bay = await DriveBay.OpenAsync(parts with
        {
            MountAsync = onFault => !isRepaired
                ? throw new DriveIoException(DriveFault.Corrupt, "damaged") { IsOfIndex = true }
                : parts.MountAsync(onFault),
            IsOtherRepairing = static () => true,
            RepairIndexAsync = (_, _) =>
            {
                repairs++;
                isRepaired = !isFull;
                return isFull ? throw new DriveIoException(DriveFault.Full, "No space is left.") : ValueTask.CompletedTask;
            },
        });
        await world.DelayAsync(TimeSpan.FromMinutes(5));
        Assert.Equal((true, DriveState.Offline), (bay.IsIndexDamaged, bay.State));
        Assert.InRange(repairs, 2, 7);
        Assert.EndsWith(
            "No space is left. Free some space on the drive, or copy it to a larger one.", bay.Problem, StringComparison.Ordinal);
        isFull = false;
        await world.DelayAsync(TimeSpan.FromMinutes(10));
        Assert.Equal((false, DriveState.Online, null), (bay.IsIndexDamaged, bay.State, bay.RepairFailure));
    });

    private static async Task PutAsync(DriveBay bay, DriveFixture drive, string body)
    {
        AcceptRequest request = new(Key("k"), NullEntry(drive.NextBallot(), body));
        Assert.True((await Expect.Ok(bay.AcceptAsync(request, default))).IsAccepted);
    }

    private static readonly LocalDriveOptions Reserve = new() { ReserveBytes = 60_000, ReservePercent = 0 };

    /// <summary>With a drive that is not open, for bays of the scenario's own.</summary>
    private static void RunAlone(Func<World, SimDriveFixture, Task> scenario)
    {
        World world = new(1);
        world.Run(async () =>
        {
            await using SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            await drive.Drive.DisposeAsync();
            await scenario(world, drive);
        });
    }

    private static void Run(Func<World, SimDriveFixture, DriveBay, Task> scenario, LocalDriveOptions? options = null)
    {
        for (ulong seed = 1; seed <= 5; seed++)
        {
            World world = new(seed);
            world.Run(async () =>
            {
                await using SimDriveFixture drive = await SimDriveFixture.StartAsync(world, options: options);
                await drive.Drive.DisposeAsync();
                await using DriveBay bay = await DriveBay.OpenAsync(drive.BayParts());
                await scenario(world, drive, bay);
            });
        }
    }
}
