using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>A node's record of its drives, which is stored outside them.</summary>
/// <remarks>
/// Purpose: a folder looks empty while its file system is not mounted. So an empty folder at a former drive's path
/// counts as a new drive only if it is on the same file system as before, and other drives of the same store remain on
/// this node or on others.
/// </remarks>
/// <param name="ByPath">The drives, keyed by the path that the node was started with.</param>
public sealed record RememberedDrives(IReadOnlyDictionary<string, RememberedDrive> ByPath)
{
    /// <summary>The option that abandons a store. The server's table of options uses this name.</summary>
    public const string ForgetOption = "--forget-store";

    public static RememberedDrives None { get; } = new(new Dictionary<string, RememberedDrive>());

    /// <summary>A store that the operator has abandoned. Its remembered drives are ignored.</summary>
    public DeploymentId? Forgotten { get; init; }

    /// <summary>True if other nodes can rebuild an empty drive, so that all drives of this node may be new.</summary>
    public bool HasOtherNodes { get; init; }

    /// <summary>Why the record of earlier drives is unavailable, or null if it is available.</summary>
    public string? Problem { get; init; }

    /// <summary>Reassesses an empty or missing path, given the drive that was there before.</summary>
    /// <param name="probe">What was found.</param>
    /// <param name="known">The store of the drives that are present, or null if there are none.</param>
    internal DriveProbe Judge(DriveProbe probe, DeploymentId? known)
    {
        if (probe.Finding is not (DriveFinding.Empty or DriveFinding.Missing)
            || !ByPath.TryGetValue(probe.Path, out RememberedDrive? before)
            || before.Deployment == Forgotten)
        {
            return probe;
        }

        string? problem = before.MountPoint != probe.MountPoint
            ? before.MountPoint is { } mountPoint
                ? $"nothing is mounted at {mountPoint}, where its drive was"
                : $"its drive was in a folder that is now hidden by the file system mounted at {probe.MountPoint}"
            : before.Deployment != known && !(HasOtherNodes && probe.Finding == DriveFinding.Empty)
                ? "it is empty, but it held a drive before"
                : null;
        return problem is null ? probe : probe with { Finding = DriveFinding.Unusable, Problem = problem };
    }

    /// <summary>
    /// Returns why the node must wait for its drives instead of formatting new ones, to complete "waiting for ".
    /// Returns null if it need not wait.
    /// </summary>
    internal string? FindWait(IReadOnlyList<DriveProbe> probes)
    {
        if (probes.Any(probe => probe.Finding == DriveFinding.Formatted))
        {
            return null;
        }

        if (Problem is not null)
        {
            return $"its drives: none was found, and it is unknown whether the node had any: {Problem}";
        }

        DriveProbe[] judged = [.. probes.Select(probe => Judge(probe, null))];
        RememberedDrive? awaited = judged
            .Where(probe => probe.Finding == DriveFinding.Unusable)
            .Select(probe => ByPath.GetValueOrDefault(probe.Path))
            .FirstOrDefault(drive => drive is not null && drive.Deployment != Forgotten);
        return awaited is null
            ? null
            : "its drives, which are all missing: "
                + string.Join("; ", judged.Select(probe => $"{probe.Path}: {probe.Problem ?? "it is empty"}"))
                + ". They will be used as soon as they are back. To abandon their store, and create a new one or restore a backup, use "
                + $"{ForgetOption} {awaited.Deployment}";
    }
}
