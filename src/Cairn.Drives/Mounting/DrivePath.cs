using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>The path of one bay. It opens the drive that is there, or formats an empty replacement.</summary>
/// <remarks>
/// Invariants: a mount point looks empty while nothing is mounted. A folder is therefore a replacement only if it
/// passes the checks of a start, and has the same mount point as the drive that was last opened there.
/// </remarks>
/// <param name="path">The path as the user gave it.</param>
/// <param name="format">The drive that belongs there.</param>
/// <param name="atStart">What all paths of the node held when it started.</param>
/// <param name="environment">The resources that the indexes share.</param>
/// <param name="options">The options that the drives share.</param>
internal sealed class DrivePath(
    string path, DriveFormat format, IReadOnlyList<DriveProbe> atStart, RocksDbEnvironment environment, OsDriveOptions options)
{
    private volatile RememberedDrives _remembered = options.Remembered;

    public string Name => path;

    /// <exception cref="DriveIoException">The drive is absent or unusable.</exception>
    public async ValueTask<MountedDrive> MountAsync(Action<DriveIoException> onFault)
    {
        // Probe before locking, because the lock leaves files in the folder.
        DriveProbe probe = await DriveProber.ProbeAsync(path, options.Time);
        if (probe.Finding is DriveFinding.Empty or DriveFinding.Missing)
        {
            string? obstacle = FindObstacle(probe);
            string problem = obstacle ?? DriveVerdict.Refusal(null, format)!;
            throw new DriveIoException(DriveFault.Offline, $"The drive at {path} cannot be used: {problem}.")
            {
                IsEmptyFolder = obstacle is null,
            };
        }

        MountedDrive mounted = await OsDriveMount.OpenAsync(path, format, environment, options, onFault);
        RememberedDrive opened = new(format.Deployment, format.Drive, probe.MountPoint);
        _remembered = new RememberedDrives(new Dictionary<string, RememberedDrive> { [path] = opened });
        return mounted;
    }

    /// <exception cref="DriveIoException">The folder is not an empty replacement, or the device failed.</exception>
    public async ValueTask FormatEmptyAsync()
    {
        if (FindObstacle(await DriveProber.ProbeAsync(path, options.Time)) is { } obstacle)
        {
            throw new DriveIoException(DriveFault.Offline, $"{path} was not formatted: {obstacle}.");
        }

        try
        {
            OsFault.Guard(() => Directory.CreateDirectory(path));
            await OsDriveMount.FormatAsync(path, format, isRecovering: true, environment, options);
        }
        catch (DriveIoException e)
        {
            string why = OsDriveMount.Explain(e, path, options);
            throw new DriveIoException(e.Fault, $"{path} could not be formatted: {why}.", e);
        }
    }

    private string? FindObstacle(DriveProbe probe)
    {
        DriveProbe judged = _remembered.Judge(probe, format.Deployment);
        return judged.Finding switch
        {
            DriveFinding.Missing => "it does not exist; put back the drive, or an empty replacement",
            DriveFinding.Formatted => "it holds a drive; put an empty replacement there, and keep that drive until the rebuild ends",
            DriveFinding.Empty when DriveSetPlan.LacksMount(probe, atStart) => DriveSetPlan.AsUnmounted(probe).Problem,
            _ => judged.Problem,
        };
    }
}
