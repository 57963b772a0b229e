using Cairn.Drives.Os;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>
/// What to do with each path that a node was started with. It is a pure decision from the probes, made before anything
/// changes.
/// </summary>
/// <remarks>
/// Rules: if no path is formatted, all are formatted together, provided that each is empty or missing. Otherwise, the
/// formats with the highest epoch in the most common deployment determine which drive belongs where. An empty folder
/// replaces its drive and starts as recovering. A missing or wrong drive is left out with a reason, and the others
/// continue. Empty folders after the known drives are additions: they are formatted, and the layout decides how to use
/// them.
/// Where the drives are mount points, an empty folder with nothing mounted on it counts as a missing drive. Otherwise
/// the underlying file system would fill up, and the real drive would be refused when it is mounted again. A node that
/// remembers a store never reformats all of its paths, or a path that is on a different file system than before.
/// A node may be started with fewer paths than it has drives. Only the layout can decide whether the store can do
/// without those drives, so nothing is formatted until it has decided.
/// </remarks>
public sealed record DriveSetPlan
{
    /// <summary>The epoch of drives that have not joined a store yet. Nothing was ever stored on them.</summary>
    public const long UnfinishedEpoch = 0;

    /// <summary>The format that each drive has or will get, by position.</summary>
    public required IReadOnlyList<DriveFormat> Formats { get; init; }

    /// <summary>The step for each path, by position.</summary>
    public required IReadOnlyList<DriveStep> Steps { get; init; }

    /// <summary>True if no drive had finished formatting before this start.</summary>
    public required bool IsNew { get; init; }

    /// <summary>The drive that each replacement replaces, by position.</summary>
    public IReadOnlyList<DriveId?> Replaced { get; init; } = [];

    /// <summary>
    /// True if the node had more drives. Their positions are kept until the store is known not to need them.
    /// </summary>
    public bool LeavesOut => Formats[0].Drives.Count > Formats.Count;

    /// <summary>The formats without the drives that are left out, by position.</summary>
    public IReadOnlyList<DriveFormat> FormatsWithoutLeftOut =>
        [.. Formats.Select(format => format with { Drives = [.. Formats.Select(kept => kept.Drive)], Epoch = format.Epoch + 1 })];

    /// <exception cref="DriveIoException">The node must not start; the message says why and what to do.</exception>
    public static DriveSetPlan Decide(IReadOnlyList<DriveProbe> probes, RememberedDrives remembered, IEntropy entropy)
    {
        ArgumentNullException.ThrowIfNull(probes);
        ArgumentNullException.ThrowIfNull(remembered);
        ArgumentNullException.ThrowIfNull(entropy);
        if (remembered.FindWait(probes) is { } wait)
        {
            throw new DriveIoException(DriveFault.Offline, "The node has to wait for " + wait);
        }

        DriveFormat? known = new FormatSupport(probes, remembered).FindKnown();
        probes =
        [
            .. probes.Select(probe => LacksMount(probe, probes) ? AsUnmounted(probe) : remembered.Judge(probe, known?.Deployment)),
        ];
        if (known is null)
        {
            return DecideNew(probes, entropy);
        }

        RefuseOtherCount(probes, known);
        return known.Epoch == UnfinishedEpoch
            ? DecideUnfinished(probes, known)
            : DecideKnown(probes, known, entropy);
    }

    // Expect a mount point if all formatted drives are mount points or, when none is formatted, if any path is one.
    internal static bool LacksMount(DriveProbe probe, IReadOnlyList<DriveProbe> probes)
    {
        DriveProbe[] made = [.. probes.Where(other => other.Finding == DriveFinding.Formatted)];
        return probe is { Finding: DriveFinding.Empty, IsMountPoint: false }
            && (made.Length == 0 ? probes.Any(other => other.IsMountPoint) : made.All(other => other.IsMountPoint));
    }

    internal static DriveProbe AsUnmounted(DriveProbe probe) => probe with
    {
        Finding = DriveFinding.Unusable,
        Problem = "no file system is mounted there, although the other drives are mount points; mount the drive",
    };

    private static DriveSetPlan DecideNew(IReadOnlyList<DriveProbe> probes, IEntropy entropy)
    {
        RefuseUnusable(probes);
        DeploymentId deployment = DeploymentId.New(entropy);
        DriveId[] drives = [.. probes.Select(_ => DriveId.New(entropy))];
        return new DriveSetPlan
        {
            IsNew = true,
            Formats = [.. drives.Select(drive => Format(deployment, drive, drives, epoch: 1))],
            Steps = [.. probes.Select(_ => DriveStep.Format)],
            Replaced = [.. probes.Select(_ => (DriveId?)null)],
        };
    }

    // The first start was interrupted before all drives were formatted. The rest get the IDs that were planned for
    // them.
    private static DriveSetPlan DecideUnfinished(IReadOnlyList<DriveProbe> probes, DriveFormat known)
    {
        RefuseUnusable(probes);
        DriveId[] drives = [.. known.Drives];
        return new DriveSetPlan
        {
            IsNew = true,
            Formats = [.. drives.Select(drive => Format(known.Deployment, drive, drives, epoch: 1))],
            Steps = [.. probes.Select(probe => probe.Format is null ? DriveStep.Format : DriveStep.Open)],
            Replaced = [.. probes.Select(_ => (DriveId?)null)],
        };
    }

    // Nothing is stored yet, so it costs nothing to require that every drive is usable.
    private static void RefuseUnusable(IReadOnlyList<DriveProbe> probes)
    {
        if (probes.FirstOrDefault(probe => probe.Finding == DriveFinding.Unusable) is { } unusable)
        {
            throw new DriveIoException(
                DriveFault.Offline, $"The drive at {unusable.Path} cannot be used: {unusable.Problem}.");
        }
    }

    private static void RefuseOtherCount(IReadOnlyList<DriveProbe> probes, DriveFormat known)
    {
        int before = known.Drives.Count;
        if (probes.Count != before && known.Epoch == UnfinishedEpoch)
        {
            throw new DriveIoException(
                DriveFault.Offline,
                $"This node was created with {before} drives but was started with {probes.Count}. "
                + "The drives are not part of a store yet: specify the original drives, or empty their folders to start over.");
        }

        bool areMountPoints = probes.Take(before).All(probe => probe.IsMountPoint);
        foreach (DriveProbe added in probes.Skip(before))
        {
            bool isFit = added.Finding == DriveFinding.Empty
                || (added.Finding == DriveFinding.Missing && !areMountPoints);
            if (!isFit)
            {
                string why = added.Problem ?? (added.Finding == DriveFinding.Missing
                    ? "it does not exist"
                    : "it belongs to another deployment, or in another position in the list of drives");
                throw new DriveIoException(
                    DriveFault.Offline,
                    $"The drive at {added.Path} cannot be added: {why}. "
                    + "A new drive must be an empty folder or the mount point of an empty file system.");
            }
        }
    }

    private static DriveSetPlan DecideKnown(IReadOnlyList<DriveProbe> probes, DriveFormat known, IEntropy entropy)
    {
        int[] places = FindPlaces(probes, known);
        DriveId?[] replaced = new DriveId?[probes.Count];
        DriveId[] drives = [.. known.Drives, .. new DriveId[Math.Max(0, probes.Count - known.Drives.Count)]];
        bool[] isFresh = new bool[probes.Count];
        for (int i = 0; i < probes.Count; i++)
        {
            int place = places[i];
            bool isAdded = place >= known.Drives.Count;
            isFresh[i] = isAdded || (probes[i].Finding == DriveFinding.Empty && probes.Count >= known.Drives.Count);
            drives[place] = isFresh[i] ? DriveId.New(entropy) : known.Drives[place];
            replaced[i] = isFresh[i] && !isAdded ? known.Drives[place] : null;
        }

        long epoch = isFresh.Contains(true) ? known.Epoch + 1 : known.Epoch;
        return new DriveSetPlan
        {
            IsNew = false,
            Formats = [.. places.Select(place => Format(known.Deployment, drives[place], drives, epoch))],
            Steps = [.. probes.Select((probe, i) => StepFor(probe, isFresh[i]))],
            Replaced = replaced,
        };
    }

    // With fewer paths than drives, the drives that no path leads to count as left out, starting with the last.
    private static int[] FindPlaces(IReadOnlyList<DriveProbe> probes, DriveFormat known)
    {
        HashSet<DriveId> present = [.. probes.Select(probe => probe.Format?.Drive).OfType<DriveId>()];
        int count = Math.Max(probes.Count, known.Drives.Count);
        HashSet<int> leftOut =
        [
            .. Enumerable.Range(0, known.Drives.Count)
                .Where(place => !present.Contains(known.Drives[place]))
                .Reverse()
                .Take(count - probes.Count),
        ];
        return [.. Enumerable.Range(0, count).Where(place => !leftOut.Contains(place))];
    }

    private static DriveStep StepFor(DriveProbe probe, bool isFresh) =>
        isFresh ? DriveStep.FormatRecovering
        : probe.Finding == DriveFinding.Formatted ? DriveStep.Open
        : DriveStep.LeaveOut;

    private static DriveFormat Format(DeploymentId deployment, DriveId drive, DriveId[] drives, long epoch) =>
        new() { Deployment = deployment, Drive = drive, Drives = drives, Epoch = epoch };
}
