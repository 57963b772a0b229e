using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>What a node remembers of its drives outside of them.</summary>
/// <remarks>
/// Purpose: a folder looks empty while its file system is not mounted. Where a drive was, an empty folder is a new drive only on
/// the same file system as before, and where others of the same store are left, in this node or in other ones.
/// </remarks>
/// <param name="ByPath">By the path that the node was started with.</param>
public sealed record RememberedDrives(IReadOnlyDictionary<string, RememberedDrive> ByPath)
{
    /// <summary>The option that gives a store up; the server's table of options has it by this name.</summary>
    public const string ForgetOption = "--forget-store";

    public static RememberedDrives None { get; } = new(new Dictionary<string, RememberedDrive>());

    /// <summary>The operator has given this store up: its drives are forgotten.</summary>
    public DeploymentId? Forgotten { get; init; }

    /// <summary>Other nodes have what an empty drive lacks, so that all drives of this one may be new.</summary>
    public bool HasOtherNodes { get; init; }

    /// <summary>Why nothing is known of drives that may have been here; null: all is known.</summary>
    public string? Problem { get; init; }

    /// <summary>Looks at an empty place again, by what was there before.</summary>
    /// <param name="probe">What was found.</param>
    /// <param name="known">The store of the drives that are there; null: there are none.</param>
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

    /// <summary>Why the node must wait for its drives instead of making new ones: the end of "waiting for "; null: it need not.</summary>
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
