using System.Globalization;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Crash;

/// <summary>The crash loop on a disk and on tmpfs, where writes take another time and so kills hit other moments.</summary>
/// <remarks>
/// A killed process leaves the page cache alive, so a missing sync shows only where the power fails: there the process is
/// stopped, the devices are copied as they are, and the next process finds the copies.
/// CAIRN_CRASH_KILLS sets the number of kills for the long run; CAIRN_CRASH_SEED repeats one.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class CrashLoopTests
{
    private const int DefaultKills = 10;
    private const int DefaultPowerCuts = 3;

    [Fact]
    public Task Nothing_acknowledged_is_lost_when_a_node_on_disk_is_killed_under_load() => KillAsync(null);

    [Fact]
    public Task Nothing_acknowledged_is_lost_when_a_node_on_tmpfs_is_killed_under_load() => KillAsync("/dev/shm");

    [Fact]
    public Task Nothing_acknowledged_is_lost_when_the_power_fails_under_load() => CutPowerAsync();

    /// <returns>How long the slowest start took.</returns>
    internal static async Task<TimeSpan> CutPowerAsync()
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions());
        List<LoopDrive> drives = [];
        try
        {
            foreach (string folder in node.DriveFolders)
            {
                drives.Add(await LoopDrive.MountAsync(folder, 4L << 30, Directory.Exists("/dev/shm") ? "/dev/shm" : null));
            }

            await node.StartAsync();
            return await RunAsync(node, DefaultPowerCuts, async () =>
            {
                node.Freeze();
                await Task.WhenAll(drives.Select(drive => drive.KeepDeviceAsync()));
                await node.KillAsync();
                await Task.WhenAll(drives.Select(drive => drive.ReturnToKeptDeviceAsync()));
            });
        }
        finally
        {
            foreach (LoopDrive drive in drives)
            {
                await drive.DisposeAsync();
            }
        }
    }

    /// <returns>How long the slowest start took.</returns>
    internal static async Task<TimeSpan> KillAsync(string? parentFolder)
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { ParentFolder = parentFolder });
        return await RunAsync(node, DefaultKills, node.KillAsync);
    }

    private static async Task<TimeSpan> RunAsync(ProcessNode node, int defaultKills, Func<Task> end)
    {
        int kills = ReadNumber("CAIRN_CRASH_KILLS") ?? defaultKills;
        int seed = ReadNumber("CAIRN_CRASH_SEED") ?? Random.Shared.Next();
        var loop = new CrashLoop(node, seed, end);
        try
        {
            await loop.RunAsync(kills);
        }
        catch
        {
            node.KeepLog($"crash-{seed}");
            throw;
        }

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{kills} kills, seed {seed}: {loop.Counts}; longest start {loop.LongestStart.TotalSeconds:F1} s");

        Assert.True(loop.Counts.Acknowledged > kills, $"The load hardly ran: {loop.Counts}");
        Assert.Equal(0, await node.StopAsync());
        await DriveInspection.AssertWholeAsync(node);
        return loop.LongestStart;
    }

    private static int? ReadNumber(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out int number) ? number : null;
}
