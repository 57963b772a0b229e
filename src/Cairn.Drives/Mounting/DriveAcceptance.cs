using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>Makes a drive vote again. No node may have the drive open.</summary>
/// <remarks>
/// A drive that may have lost writes does not vote until it is rebuilt from other drives. If too many drives are in
/// that state at once, none can be rebuilt, and an operator must decide.
/// </remarks>
public static class DriveAcceptance
{
    /// <summary>Opens the drive once, as a node does, and ends its recovery. Durable on completion.</summary>
    /// <exception cref="DriveIoException">The path is not a drive, the drive is in use or belongs to another user, its
    /// log is unavailable, or the device failed.</exception>
    public static async Task RunAsync(string path, OsDriveOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        DriveOwner.Demand(path);
        string? log;
        DriveFormat format;
        await using (OfflineDrive drive = await OfflineDrive.OpenAsync(path))
        {
            (format, log) = (drive.Format, drive.LogFolder);
        }

        using RocksDbEnvironment environment = new(options.Index);
        MountedDrive mounted = await OsDriveMount.OpenAsync(
            path, format, environment, options with { WalDirectory = Path.GetDirectoryName(log) }, static _ => { });
        try
        {
            DriveFault fault = await mounted.Drive.Marks.AcceptAsync();
            if (fault != DriveFault.None)
            {
                throw new DriveIoException(fault, $"The drive at {path} could not be marked as healthy ({fault}).");
            }
        }
        finally
        {
            await mounted.ReleaseAsync();
        }
    }
}
