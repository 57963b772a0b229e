using System.Net;
using System.Net.Sockets;
using Cairn.SystemTests.Harness;
using Cairn.TestRunner;

namespace Cairn.SystemTests.Faults;

/// <summary>A node is started at the wrong moment, and must be back with all data when the moment has passed.</summary>
/// <remarks>
/// Arranged: the node runs as an ordinary user, since root may enter every folder, and its drives are file systems of their own
/// where mounts matter. Everything is given back without a restart.
/// </remarks>
[StartFirst]
[Trait("suite", "system")]
public sealed class BadMomentTests
{
    private const int Nobody = 65534;
    private const long DriveBytes = 400L << 20;

    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(3);

    [Fact]
    public async Task Log_device_that_may_not_be_entered_for_a_while_costs_nothing()
    {
        await using ProcessNode node = await PrepareAsync(["--wal-dir", "logs"]);
        StoredObjects objects = await FillAsync(node);
        await node.KillAsync();
        string logs = Path.Combine(node.HomeFolder, "logs");
        await OwnAsync(logs, 0);
        File.SetUnixFileMode(logs, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        node.Launch();
        await AwaitLogAsync(node, $"{logs} belongs to root; run chown nobody: {logs}");

        await OwnAsync(logs, Nobody);
        await AwaitReadyAsync(node);
        await objects.VerifyAsync();
        await objects.WriteAsync("after", 1);
        Assert.DoesNotContain("Recovering", node.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drives_and_logs_behind_a_link_are_waited_for_until_they_are_mounted()
    {
        await using ProcessNode node = await PrepareAsync(["--wal-dir", "link/drive4/logs"], driveCount: 4);
        Directory.CreateSymbolicLink(Path.Combine(node.HomeFolder, "link"), node.HomeFolder);
        node.DriveArguments = [.. Enumerable.Range(1, 3).Select(i => $"link/drive{i}")];
        await using LoopDrive first = await MountAsync(node, 0);
        await using LoopDrive drive = await MountAsync(node, 1);
        await using LoopDrive third = await MountAsync(node, 2);
        await using LoopDrive logs = await MountAsync(node, 3);
        StoredObjects objects = await FillAsync(node);
        await node.StopAsync();

        await drive.UnmountAsync();
        await node.StartAsync();
        await objects.VerifyAsync();
        Assert.Empty(Directory.GetFileSystemEntries(node.DriveFolders[1]));
        await node.StopAsync();

        await drive.MountAgainAsync();
        await logs.UnmountAsync();
        node.Launch();
        await AwaitLogAsync(node, $"nothing is mounted at {node.DriveFolders[3]}");
        Assert.Empty(Directory.GetFileSystemEntries(node.DriveFolders[3]));
        await logs.MountAgainAsync();
        await AwaitReadyAsync(node);
        await Healing.WaitAsync(node);
        await objects.VerifyAsync();
    }

    [Fact]
    public async Task Node_that_starts_before_its_drives_are_mounted_waits_and_begins_no_new_store()
    {
        await using ProcessNode node = await PrepareAsync([]);
        await using LoopDrive first = await MountAsync(node, 0);
        await using LoopDrive second = await MountAsync(node, 1);
        await using LoopDrive third = await MountAsync(node, 2);
        await using LoopDrive fourth = await MountAsync(node, 3);
        LoopDrive[] drives = [first, second, third, fourth];
        StoredObjects objects = await FillAsync(node);
        await node.StopAsync();
        foreach (LoopDrive drive in drives)
        {
            await drive.UnmountAsync();
        }

        node.Launch();
        await AwaitLogAsync(node, "--forget-store");
        await Task.Delay(Moment);
        Assert.False(await node.IsReadyAsync());
        Assert.All(node.DriveFolders, folder => Assert.Empty(Directory.GetFileSystemEntries(folder)));

        // The others come later than the store needs them.
        await second.MountAgainAsync();
        await fourth.MountAgainAsync();
        await AwaitServingAsync(node);
        await objects.VerifyAsync();
        await first.MountAgainAsync();
        await third.MountAgainAsync();
        await AwaitReadyAsync(node);
        await Healing.WaitAsync(node);
        await objects.WriteAsync("after", 1);
        await objects.VerifyAsync();
    }

    [Fact]
    public async Task Store_whose_drives_are_all_in_doubt_is_opened_by_one_command()
    {
        await using ProcessNode node = await PrepareAsync(["--wal-dir", "logs"]);
        StoredObjects objects = await FillAsync(node);
        await node.StopAsync();

        // All that was in the logs is in the indexes, too, which nobody can know.
        string logs = Path.Combine(node.HomeFolder, "logs");
        Directory.Delete(logs, recursive: true);
        Directory.CreateDirectory(logs);
        await OwnAsync(logs, Nobody);
        node.Launch();
        await AwaitServingAsync(node);
        Assert.False(await node.IsReadyAsync());
        await node.StopAsync();

        ProgramResult look = await node.RunOnDrivesAsync("drive", "accept");
        Assert.Contains("in doubt; nothing is lost", look.Output, StringComparison.Ordinal);
        ProgramResult check = await node.RunOnDrivesAsync("drive", "check", "--json");
        Assert.Contains("\"isDoubted\": true", check.EnsureSuccess().Output, StringComparison.Ordinal);

        ProgramResult accept = await node.RunOnDrivesAsync("drive", "accept", "--yes");
        Assert.Contains("accepted; nothing is lost", accept.EnsureSuccess().Output, StringComparison.Ordinal);
        await node.StartAsync();
        await objects.VerifyAsync();
        await objects.WriteAsync("after", 1);
    }

    [Fact]
    public async Task Folders_that_were_named_once_and_removed_again_do_not_keep_the_store_closed()
    {
        await using ProcessNode node = await PrepareAsync([], driveCount: 10);
        IReadOnlyList<string> all = node.DriveFolders;
        node.DriveArguments = [.. all.Take(4)];
        StoredObjects objects = await FillAsync(node);
        await node.StopAsync();
        node.DriveArguments = [.. all.Take(6)];
        await node.StartAsync();
        await node.StopAsync();
        Directory.Delete(all[4], recursive: true);
        Directory.Delete(all[5], recursive: true);
        foreach (int count in (int[])[6, 10, 4])
        {
            node.DriveArguments = [.. all.Take(count)];
            await node.StartAsync();
            await objects.VerifyAsync();
            await node.StopAsync();
        }
    }

    [Fact]
    public async Task First_start_that_fails_makes_no_drives_and_the_next_one_shows_the_secret()
    {
        await using ProcessNode node = await PrepareAsync(
            [], environment: new Dictionary<string, string> { ["CAIRN_ROOT_USER"] = "", ["CAIRN_ROOT_PASSWORD"] = "" });
        using (TcpListener other = new(IPAddress.Loopback, node.Port))
        {
            other.Start();
            node.Launch();
            Assert.NotEqual(0, await node.WaitForExitAsync());
            Assert.Contains("Address already in use", node.Log, StringComparison.Ordinal);
            Assert.All(node.DriveFolders, folder => Assert.Empty(Directory.GetFileSystemEntries(folder)));
        }

        await node.StartAsync();
        await AwaitLogAsync(node, "newly generated, shown once");
        await node.StopAsync();
        await node.StartAsync();
        await node.StopAsync();
        Assert.Equal(1, node.CountInLog("newly generated, shown once"));
    }

    [Fact]
    public async Task Mistyped_option_is_named_and_nothing_is_written()
    {
        await using ProcessNode node = await PrepareAsync(["--scrub-second", "0"]);
        node.Launch();
        Assert.NotEqual(0, await node.WaitForExitAsync());
        Assert.Contains("--scrub-seconds", node.Log, StringComparison.Ordinal);
        Assert.Equal(node.DriveFolders, Directory.GetFileSystemEntries(node.HomeFolder).Order(StringComparer.Ordinal));
        Assert.All(node.DriveFolders, folder => Assert.Empty(Directory.GetFileSystemEntries(folder)));
    }

    [Fact]
    [Nodes(2)]
    public async Task Second_node_on_the_same_drives_is_told_that_they_are_in_use()
    {
        await using ProcessNode node = await PrepareAsync([]);
        await node.StartAsync();
        await using ProcessNode second = ProcessNode.Prepare(new ProcessNodeOptions { DriveCount = 0 });
        second.DriveArguments = node.DriveFolders;
        second.Launch();
        Assert.NotEqual(0, await second.WaitForExitAsync());
        Assert.Contains("in use by another process", second.Log, StringComparison.Ordinal);
    }

    private static async Task<ProcessNode> PrepareAsync(
        string[] arguments, int driveCount = 4, IReadOnlyDictionary<string, string>? environment = null)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Needs root, to run a node as another user.");
        ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions
        {
            DriveCount = driveCount,
            User = Nobody,
            Arguments = arguments,
            Environment = environment ?? new Dictionary<string, string>(),
        });
        await OwnAsync(node.HomeFolder, Nobody);
        return node;
    }

    private static async Task<LoopDrive> MountAsync(ProcessNode node, int drive)
    {
        LoopDrive mounted = await LoopDrive.MountAsync(node.DriveFolders[drive], DriveBytes);
        await OwnAsync(node.DriveFolders[drive], Nobody);
        return mounted;
    }

    private static async Task<StoredObjects> FillAsync(ProcessNode node)
    {
        await node.StartAsync();
        StoredObjects objects = new(node);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 1);
        return objects;
    }

    private static async Task OwnAsync(string path, int user) =>
        await new ForeignProgram("/usr/bin/chown", Path.GetTempPath(), new Dictionary<string, string>())
            .CallAsync("-R", $"{user}:{user}", path);

    // Another process has no event to await; what it writes is its signal.
    private static Task AwaitLogAsync(ProcessNode node, string text) =>
        AwaitAsync(node, text, () => Task.FromResult(node.Log.Contains(text, StringComparison.Ordinal)));

    // It listens once the store is open, be it with too few drives to be ready.
    private static Task AwaitServingAsync(ProcessNode node) => AwaitAsync(node, "to serve", async () =>
    {
        try
        {
            using TcpClient client = new();
            await client.ConnectAsync(IPAddress.Loopback, node.Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    });

    private static Task AwaitReadyAsync(ProcessNode node) => AwaitAsync(node, "to be ready", node.IsReadyAsync);

    private static async Task AwaitAsync(ProcessNode node, string what, Func<Task<bool>> isSoAsync)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        while (!await isSoAsync())
        {
            Assert.False(limit.IsCancellationRequested || !node.IsRunning, $"Waited for {what}:\n{node.LogTail}");
            await Task.Delay(TimeSpan.FromMilliseconds(50), CancellationToken.None);
        }
    }
}
