using System.Runtime.InteropServices;

namespace Cairn.SystemTests.Harness;

/// <summary>A small file system of its own on a folder, which can hang, lose power or go back in time.</summary>
/// <remarks>
/// Freezing a file system is the nearest to a device that answers no more: every write and flush of it waits in the
/// kernel. Needs root and loop devices. Failure: a process that waits in the kernel cannot even be killed, so the file
/// system thaws before anything else is disposed.
/// </remarks>
internal sealed partial class LoopDrive : IAsyncDisposable
{
    private const string Tools = "/usr/sbin";

    // EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH, from the kernel's linux/ext4.h.
    private const nuint ShutdownRequest = 0x8004587D;
    private const uint WithoutFlush = 2;

    private readonly string _folder;
    private readonly ScratchFolder _scratch;
    private bool _isMounted;
    private bool _isFrozen;

    private LoopDrive(string folder, string? images)
    {
        _folder = folder;
        _scratch = new ScratchFolder(images);
    }

    /// <summary>Mounts one on an empty folder; skips the test where that is not allowed.</summary>
    /// <param name="folder">Where to mount it.</param>
    /// <param name="size">In bytes; takes no room before it is used.</param>
    /// <param name="images">Where its content is kept; by default in the system's folder for temporary files.</param>
    /// <param name="ignoresCase">Whether to use exFAT instead of ext4. It cannot be frozen or mounted again.</param>
    /// <param name="inodes">The number of inodes of ext4; 0 for its default.</param>
    public static async Task<LoopDrive> MountAsync(
        string folder, long size, string? images = null, bool ignoresCase = false, int inodes = 0)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && File.Exists("/dev/loop-control"), "Needs root and loop devices.");
        LoopDrive drive = new(folder, images);
        string image = drive._scratch.Combine("image");
        await using (FileStream file = File.Create(image))
        {
            file.SetLength(size);
        }

        await (ignoresCase
            ? drive.RunAsync($"{Tools}/mkfs.exfat", image)
            : drive.RunAsync($"{Tools}/mkfs.ext4", "-q", "-F", "-N", $"{inodes}", image));
        string type = ignoresCase ? "exfat-fuse" : "ext4";
        ProgramResult mounted = await drive.Program("/usr/bin/mount").RunAsync(["-t", type, "-o", "loop", image, folder]);
        drive._isMounted = mounted.ExitCode == 0;
        Assert.SkipUnless(drive._isMounted, $"A loop device cannot be mounted here: {mounted.Errors}");
        return drive;
    }

    /// <summary>Takes it off its folder, as at a start of the machine that has not come to it yet.</summary>
    public async Task UnmountAsync()
    {
        await RunAsync("/usr/bin/umount", _folder);
        _isMounted = false;
    }

    public async Task MountAgainAsync()
    {
        await RunAsync("/usr/bin/mount", "-o", "loop", _scratch.Combine("image"), _folder);
        _isMounted = true;
    }

    /// <summary>Copies what the device has: what only the page cache has is not in it, as when the power fails.</summary>
    public Task KeepDeviceAsync() =>
        RunAsync("/usr/bin/cp", "--sparse=always", _scratch.Combine("image"), _scratch.Combine("kept"));

    /// <summary>Mounts the copy in the place of the device.</summary>
    public async Task ReturnToKeptDeviceAsync()
    {
        await UnmountAsync();
        File.Move(_scratch.Combine("kept"), _scratch.Combine("image"), overwrite: true);
        await MountAgainAsync();
    }

    /// <summary>Stops the file system at once, even while it is in use. Data that was not synced is lost.</summary>
    public void CutPower()
    {
        string path = Path.Combine(_folder, "lost+found", "power");
        using FileStream file = File.Create(path);
        int result = Control(file.SafeFileHandle, ShutdownRequest, WithoutFlush);
        Assert.True(result == 0, $"{_folder} cannot be shut down: errno {Marshal.GetLastPInvokeError()}.");
    }

    /// <summary>Mounts the file system again after <see cref="CutPower"/>, which replays its journal.</summary>
    public async Task RestorePowerAsync()
    {
        await UnmountAsync();

        // While another mount namespace still holds the loop device, mount would reuse the stopped file system.
        await Eventually.HoldsAsync(async () =>
        {
            ProgramResult devices = await Program($"{Tools}/losetup").CallAsync("-j", _scratch.Combine("image"));
            return devices.Lines.Length == 0;
        });
        await MountAgainAsync();
    }

    public async Task FreezeAsync()
    {
        await RunAsync($"{Tools}/fsfreeze", "--freeze", _folder);
        _isFrozen = true;
    }

    public async Task ThawAsync()
    {
        if (_isFrozen)
        {
            _isFrozen = false;
            await RunAsync($"{Tools}/fsfreeze", "--unfreeze", _folder);
        }
    }

    /// <summary>Takes it off its folder; who has files of it open keeps them.</summary>
    public async ValueTask DisposeAsync()
    {
        await ThawAsync();
        if (_isMounted)
        {
            await RunAsync("/usr/bin/umount", "--lazy", _folder);
        }

        _scratch.Dispose();
    }

    private ForeignProgram Program(string path) => new(path, _scratch.Location, new Dictionary<string, string>());

    private async Task RunAsync(string path, params string[] arguments) => await Program(path).CallAsync(arguments);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(SafeHandle file, nuint request, in uint argument);
}
