using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Restores the format of a drive that has no checked copy of it, such as a drive of an older release.</summary>
/// <remarks>
/// Purpose: the index records the drive's ID. The rest of the format is the same on all drives of a node, and the node
/// also remembers it outside them.
/// Invariants: a format is written only if those sources list the ID in the index. A checked format is never replaced.
/// Failure: a drive that cannot be identified or written stays as it is, and its bay reports the problem.
/// </remarks>
internal static class FormatRecovery
{
    /// <returns>The probes, with new ones for the drives whose formats were restored.</returns>
    public static async Task<DriveProbe[]> RunAsync(DriveProbe[] probes, OsDriveOptions options)
    {
        if ((DriveSetPlan.FindKnown(probes) ?? FindRemembered(probes, options.Remembered)) is not { } known)
        {
            return probes;
        }

        return await Task.WhenAll(probes.Select(async (probe, position) =>
            IsInDoubt(probe, known, position) && await TryRestoreAsync(probe, known)
                ? await DriveProber.ProbeAsync(probe.Path, options.Time)
                : probe));
    }

    /// <summary>Returns the format of the first path according to the node's record, if a drive has lost its own.</summary>
    private static DriveFormat? FindRemembered(DriveProbe[] probes, RememberedDrives remembered)
    {
        RememberedDrive[] drives =
            [.. probes.Select(probe => remembered.ByPath.GetValueOrDefault(probe.Path)).OfType<RememberedDrive>()];
        if (!probes.Any(probe => probe.HasLostFormat) || drives.Length < probes.Length)
        {
            return null;
        }

        DeploymentId store = drives[0].Deployment;
        bool isComplete = drives.All(drive => drive.Deployment == store)
            && remembered.ByPath.Values.Count(drive => drive.Deployment == store) == drives.Length;
        DriveId[] ids = [.. drives.Select(drive => drive.Drive)];
        return isComplete ? new DriveFormat { Deployment = store, Drive = ids[0], Drives = ids, Epoch = 1 } : null;
    }

    private static bool IsInDoubt(DriveProbe probe, DriveFormat known, int position) => probe.HasLostFormat
        || (probe is { Format: { } found, IsFormatChecked: false }
            && (found.Deployment != known.Deployment || found.Drive != known.Drives.ElementAtOrDefault(position)));

    private static async Task<bool> TryRestoreAsync(DriveProbe probe, DriveFormat known)
    {
        try
        {
            if (await ReadOwnerAsync(probe.Path) is not { } id
                || !known.Drives.Contains(id)
                || (probe.Format?.Drive == id && probe.Format.Deployment == known.Deployment))
            {
                return false;
            }

            using DriveLock held = DriveLock.Take(probe.Path, token: []);
            await OsDriveMount.RewriteOpenFormatAsync(probe.Path, known with { Drive = id });
            return true;
        }
        catch (DriveIoException)
        {
            return false;
        }
    }

    private static async Task<DriveId?> ReadOwnerAsync(string path)
    {
        await using SalvageDrive drive = await SalvageDrive.OpenAsync(Path.GetFullPath(path), [], static _ => { });
        return drive.Index?.Owner;
    }
}
