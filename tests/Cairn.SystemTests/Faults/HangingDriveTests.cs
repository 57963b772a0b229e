using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Faults;

/// <summary>One of four disks hangs in the middle of a flush. The others are used, closed, and used by the next process.</summary>
/// <remarks>
/// Arranged: four file systems, one of which is frozen as soon as a thread of RocksDB flushes to it. That is seen, not
/// assumed: the thread waits in the kernel. Then the others have to flush as well, several times, which they can only do on
/// threads of their own.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class HangingDriveTests
{
    private const int Size = 1_500;
    private const string FlushThread = "rocksdb:high";
    private const int Hanging = 3;
    private const int DrainSeconds = 5;

    private static readonly TimeSpan FirstSecond = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LeastLoad = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan FlushLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(DrainSeconds + 10);

    // Below it a percentile says more about the machine than about the node.
    private static readonly TimeSpan Floor = TimeSpan.FromMilliseconds(30);

    [Fact]
    public async Task Disk_that_hangs_in_a_flush_stops_neither_writes_nor_the_closing_of_the_others()
    {
        ProcessNodeOptions options = new() { Arguments = ["--drain-seconds", $"{DrainSeconds}"] };
        await using ProcessNode node = ProcessNode.Prepare(options);
        await using ProcessNode next = ProcessNode.Prepare(options);
        next.DriveArguments = node.DriveFolders;
        List<LoopDrive> drives = [];
        try
        {
            foreach (string folder in node.DriveFolders)
            {
                drives.Add(await LoopDrive.MountAsync(folder, 2L << 30, Directory.Exists("/dev/shm") ? "/dev/shm" : null));
            }

            await node.StartAsync();
            StoredObjects objects = new(node);
            await objects.CreateBucketAsync();
            await objects.WriteAsync("before", 1);
            await LoadAsync(node, drives[Hanging]);
            await objects.WriteAsync("meanwhile", 1);

            Stopwatch clock = Stopwatch.StartNew();
            node.Terminate();
            await WaitUntilFreeAsync(node, clock);
            Measured.Write($"closed after {clock.Elapsed.TotalSeconds:F1} s");
            Assert.True(node.IsRunning, "The process ended, so its drive did not hang.");
            await next.StartAsync();
            Measured.Write($"the next process was ready after {next.StartDuration.TotalSeconds:F1} s");
            objects.Via = next;
            await objects.VerifyAsync();
            await objects.WriteAsync("next", 1);

            await drives[Hanging].ThawAsync();
            Assert.Equal(0, await node.WaitForExitAsync());
            await Healing.WaitAsync(next);
            await objects.VerifyAsync();
            Assert.Equal(0, await next.StopAsync());
        }
        finally
        {
            // Before the processes are ended: one that waits in the kernel cannot be.
            foreach (LoopDrive drive in drives)
            {
                await drive.DisposeAsync();
            }
        }
    }

    private static async Task LoadAsync(ProcessNode node, LoopDrive hanging)
    {
        await using SteadyLoad load = await SteadyLoad.StartAsync([TestEndpoint.Of(node)], workers: 8, Size);
        await FlushAsync(node);
        TimeSpan began = load.Now;
        await FlushAsync(node);
        TimeSpan frozen = await FreezeInFlushAsync(node, hanging, load);
        for (int i = 0; i < 3 || load.Now < frozen + LeastLoad; i++)
        {
            await FlushAsync(node);
        }

        await load.StopAsync();
        LoadSummary before = load.Between(began, frozen);
        LoadSummary after = load.Between(frozen + FirstSecond, TimeSpan.MaxValue);
        Measured.Write($"before: {before}\nfirst second: {load.Between(frozen, frozen + FirstSecond)}\nafter: {after}");
        load.Everything().AssertNoFailure();
        TimeSpan bound = 3 * (before.Percentile(isWrite: true, 0.99) is var usual && usual > Floor ? usual : Floor);
        Assert.True(after.Percentile(isWrite: true, 0.99) < bound, $"Writes became slow.\nbefore: {before}\nafter: {after}");
    }

    /// <returns>When it was frozen.</returns>
    private static async Task<TimeSpan> FreezeInFlushAsync(ProcessNode node, LoopDrive drive, SteadyLoad load)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (clock.Elapsed < FlushLimit)
        {
            int tables = CountTables(node, Hanging);
            while (CountTables(node, Hanging) <= tables && clock.Elapsed < FlushLimit)
            {
                tables = Math.Min(tables, CountTables(node, Hanging));
                await Task.Delay(TimeSpan.FromMilliseconds(1));
            }

            TimeSpan at = load.Now;
            await drive.FreezeAsync();
            await Task.Delay(TimeSpan.FromMilliseconds(200));
            if (node.HasHangingThread(FlushThread))
            {
                return at;
            }

            // The flush was over before.
            await drive.ThawAsync();
        }

        Assert.Fail("No flush was met.");
        return default;
    }

    /// <summary>Waits until each of the drives that answer has made another table.</summary>
    private static async Task FlushAsync(ProcessNode node)
    {
        string[] seen = [.. Enumerable.Range(0, Hanging).Select(drive => NewestTable(node, drive))];
        Stopwatch clock = Stopwatch.StartNew();
        for (int drive = 0; drive < Hanging; drive++)
        {
            while (NewestTable(node, drive) == seen[drive])
            {
                Assert.True(clock.Elapsed < FlushLimit, $"Drive {drive} did not flush within {FlushLimit}.");
                await Task.Delay(TimeSpan.FromMilliseconds(50));
            }
        }
    }

    private static string NewestTable(ProcessNode node, int drive) => Tables(node, drive).Max(StringComparer.Ordinal) ?? "";

    private static int CountTables(ProcessNode node, int drive) => Tables(node, drive).Count();

    private static IEnumerable<string> Tables(ProcessNode node, int drive) =>
        Directory.EnumerateFiles(Path.Combine(node.DriveFolders[drive], "index"), "*.sst");

    /// <summary>Waits until another process can have the port and the drives that answer.</summary>
    private static async Task WaitUntilFreeAsync(ProcessNode node, Stopwatch clock)
    {
        while (!IsPortFree(node.Port) || !Enumerable.Range(0, Hanging).All(drive => IsDriveFree(node.DriveFolders[drive])))
        {
            Assert.True(clock.Elapsed < CloseLimit, $"Port or drives were still in use after {clock.Elapsed}:\n{node.LogTail}");
            await Task.Delay(TimeSpan.FromMilliseconds(50));
        }
    }

    private static bool IsPortFree(int port)
    {
        try
        {
            using TcpListener listener = new(IPAddress.Loopback, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static bool IsDriveFree(string folder)
    {
        try
        {
            // As the product does: exclusively, which the lock of another process refuses.
            using FileStream held = new(Path.Combine(folder, "lock"), FileMode.Open, FileAccess.ReadWrite, FileShare.None);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
