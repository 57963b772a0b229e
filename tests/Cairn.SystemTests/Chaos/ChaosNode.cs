using System.Globalization;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Chaos;

/// <summary>A node of a chaos run, with its own network namespace, clock and drives.</summary>
/// <remarks>Invariants: the process ends only when the test ends it. Any other exit is a violation.</remarks>
internal sealed class ChaosNode : IAsyncDisposable
{
    public const int OpenFileLimit = 1024;
    public const int MaxDrives = 3;

    private readonly ScratchFolder _scratch = new();
    private readonly List<ChaosDrive> _drives = [];
    private bool _isStarted;

    /// <param name="index">The node's position in the network.</param>
    /// <param name="network">The network of the cluster.</param>
    /// <param name="hasOwnClock">Whether to load libfaketime, which <see cref="SetClock"/> needs.</param>
    public ChaosNode(int index, NodeNetwork network, bool hasOwnClock)
    {
        Index = index;
        SetClock(TimeSpan.Zero);
        Dictionary<string, string> environment = new(ProcessNodeOptions.ShortWaits)
        {
            ["CAIRN_CLUSTER_SECRET"] = "a secret of system tests",
        };
        if (hasOwnClock)
        {
            ForeignProgram.Require(InstalledPrograms.FakeTime);
            environment["LD_PRELOAD"] = InstalledPrograms.FakeTime;
            environment["FAKETIME_TIMESTAMP_FILE"] = ClockFile;
            environment["FAKETIME_CACHE_DURATION"] = "1";
            environment["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
            environment["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
        }

        Process = ProcessNode.Prepare(new ProcessNodeOptions
        {
            DriveCount = MaxDrives,
            Host = network.HostOf(index),
            Environment = environment,

            // 'ip netns exec' copies the mounts, so each node would keep the other nodes' file systems mounted.
            Launcher =
                ["nsenter", $"--net=/run/netns/{network.NamespaceOf(index)}", "prlimit", $"--nofile={OpenFileLimit}"],
        });
        Admin = new AdminClient(TestEndpoint.Of(Process).ToOptions());
    }

    public int Index { get; }

    public ProcessNode Process { get; }

    public AdminClient Admin { get; }

    /// <summary>The node's name in the layout.</summary>
    public string Name => Process.Endpoint.Authority;

    /// <summary>All mounted drives, including those that were drained.</summary>
    public IReadOnlyList<ChaosDrive> Drives => _drives;

    public ChaosDrive[] ActiveDrives => [.. _drives.Where(drive => drive.IsActive)];

    private string ClockFile => _scratch.Combine("clock");

    public string EndpointOf(ChaosDrive drive) => $"http://{Name}{drive.Folder}";

    public async Task<ChaosDrive> MountDriveAsync()
    {
        ChaosDrive drive = await ChaosDrive.MountAsync(Process.DriveFolders[_drives.Count]);
        _drives.Add(drive);
        return drive;
    }

    /// <summary>Starts the process, and does not wait until it is ready.</summary>
    public void Launch()
    {
        Process.Launch();
        _isStarted = true;
    }

    public async Task KillAsync()
    {
        AssertAlive();
        _isStarted = false;
        await Process.KillAsync();
    }

    public void AssertAlive()
    {
        if (_isStarted && !Process.IsRunning)
        {
            throw new ChaosViolationException($"The process of {this} ended by itself:\n{Process.LogTail}");
        }
    }

    public void SetClock(TimeSpan offset)
    {
        // The file is renamed into place, because the node may read it at any moment.
        string next = _scratch.Combine("next-clock");
        File.WriteAllText(next, offset.TotalSeconds.ToString("+0;-0", CultureInfo.InvariantCulture));
        File.Move(next, ClockFile, overwrite: true);
    }

    /// <summary>Runs a command of <c>cairn</c> with the node's credentials, and fails unless it exits with 0.</summary>
    public Task<ProgramResult> CallAsync(params string[] arguments)
    {
        Dictionary<string, string> credentials = new()
        {
            ["CAIRN_ROOT_USER"] = Process.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = Process.SecretKey,
        };
        return new ForeignProgram(CairnExecutable.FilePath, Process.HomeFolder, credentials).CallAsync(arguments);
    }

    public override string ToString() => $"node {Index + 1}";

    public async ValueTask DisposeAsync()
    {
        // A process that waits for a frozen file system cannot be killed.
        foreach (ChaosDrive drive in _drives)
        {
            await drive.Device.ThawAsync();
        }

        if (Process.IsRunning)
        {
            await Process.KillAsync();
        }

        foreach (ChaosDrive drive in _drives)
        {
            await drive.DisposeAsync();
        }

        Admin.Dispose();
        await Process.DisposeAsync();
        _scratch.Dispose();
    }
}
