using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Restores a format that is lost, damaged or another drive's, and has no checked copy that would correct it.</summary>
/// <remarks>
/// Purpose: the index records the drive's ID. The rest of the format is the same on all drives of a node, and the node
/// also remembers it outside them. A store's only drive needs neither source.
/// Invariants: a format is written only if those sources list the ID in the index. A readable format is replaced only if
/// it is overruled (<see cref="FormatSupport"/>), or if the index and the position both show that it is another drive's.
/// Failure: a drive that cannot be identified or written stays as it is, and its bay reports the problem.
/// </remarks>
internal static class FormatRecovery
{
    /// <returns>The probes, with new ones for the drives whose formats were restored.</returns>
    public static async Task<DriveProbe[]> RunAsync(DriveProbe[] probes, OsDriveOptions options)
    {
        FormatSupport support = new(probes, options.Remembered);
        if ((support.FindKnown() ?? FindRemembered(probes, options.Remembered) ?? await DeriveAsync(probes, options)) is not { } known)
        {
            return probes;
        }

        return await Task.WhenAll(probes.Select(async (probe, position) =>
            await TryRestoreAsync(probe, known, FindPossibleOwners(probe, known, position, support))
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

    /// <summary>Returns a format for a drive whose marks show that it has served without any other drive.</summary>
    private static async Task<DriveFormat?> DeriveAsync(DriveProbe[] probes, OsDriveOptions options)
    {
        if (probes is not [{ HasLostFormat: true, Path: var path }])
        {
            return null;
        }

        try
        {
            await using SalvageDrive drive = await SalvageDrive.OpenAsync(Path.GetFullPath(path), [], static _ => { });
            if (drive.Index?.Testimony is not { Runs: [.., { Count: > 0 }], Drive: var id } testimony
                || testimony.Remembered.Any(mark => mark.Drive != id))
            {
                return null;
            }

            DeploymentId store = options.Remembered.ByPath.Values.FirstOrDefault(known => known.Drive == id)?.Deployment
                ?? FindStoreOfSpareKey(path)
                ?? DeploymentId.New(options.Entropy);
            return new DriveFormat { Deployment = store, Drive = id, Drives = [id], Epoch = 1 };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // The node finds its spare key only under the store's ID.
    private static DeploymentId? FindStoreOfSpareKey(string path)
    {
        string folder = Path.Combine(path, DriveFolders.Documents);
        foreach (string name in PathStatus.IsFolder(folder) ? OwnEntries.List(folder) : [])
        {
            if (name.StartsWith(SecretCopies.SpareKeyPrefix, StringComparison.Ordinal)
                && Guid.TryParseExact(name.AsSpan(SecretCopies.SpareKeyPrefix.Length), "N", out Guid store))
            {
                return new DeploymentId(store);
            }
        }

        return null;
    }

    /// <summary>Returns the IDs that justify a new format if the index has one of them.</summary>
    private static DriveId[] FindPossibleOwners(DriveProbe probe, DriveFormat known, int position, FormatSupport support)
    {
        if (probe.Format is not { } found)
        {
            return probe.HasLostFormat ? [.. known.Drives] : [];
        }

        bool isOverruled = support.Overrules(known, found);
        return [.. known.Drives.Where((id, place) => id == found.Drive ? isOverruled : place == position)];
    }

    private static async Task<bool> TryRestoreAsync(DriveProbe probe, DriveFormat known, DriveId[] owners)
    {
        try
        {
            if (owners.Length == 0 || await ReadOwnerAsync(probe.Path) is not { } id || !owners.Contains(id))
            {
                return false;
            }

            using DriveLock held = DriveLock.Take(probe.Path, token: []);
            await OsDriveMount.RewriteOpenFormatAsync(probe.Path, known with { Drive = id });
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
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
