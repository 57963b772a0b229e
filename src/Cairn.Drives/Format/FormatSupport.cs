namespace Cairn.Drives.Format;

/// <summary>Weighs the formats of a node's drives against each other.</summary>
/// <remarks>
/// Purpose: formats of one epoch list the same drives unless one is damaged, and those of older releases have no checksum.
/// Rules: the first of these that differs decides. (1) The number of present drives that the format lists. (2) The
/// number of its drives that the node remembers. (3) Whether it has a checksum. (4) The number of drives that have it.
/// The checksum comes third, because a damaged format gets one while nothing contradicts it.
/// </remarks>
/// <param name="probes">What the node's paths hold.</param>
/// <param name="remembered">The node's record of its drives.</param>
internal sealed class FormatSupport(IReadOnlyList<DriveProbe> probes, RememberedDrives remembered)
{
    /// <summary>Returns the best format of the highest epoch in the most common deployment, or null if there is none.</summary>
    public DriveFormat? FindKnown() => probes
        .Select(probe => probe.Format)
        .OfType<DriveFormat>()
        .GroupBy(format => format.Deployment)
        .MaxBy(same => (same.Count(), same.Max(CountRemembered), same.Max(format => format.Epoch), same.Any(IsChecked)))?
        .MaxBy(format => (format.Epoch, Weigh(format)));

    /// <summary>Whether two formats contradict each other, and the first has more support.</summary>
    public bool Overrules(DriveFormat format, DriveFormat other) =>
        (format.Deployment != other.Deployment || format.Epoch == other.Epoch) && Weigh(format).CompareTo(Weigh(other)) > 0;

    private (int Present, int Remembered, bool IsChecked, int Holders) Weigh(DriveFormat format) => (
        probes.Count(probe => probe.Format is { } found && format.Drives.Contains(found.Drive)), // (1)
        CountRemembered(format), // (2)
        IsChecked(format), // (3)
        FindHolders(format).Count()); // (4)

    private int CountRemembered(DriveFormat format) => probes
        .Select(probe => remembered.ByPath.GetValueOrDefault(probe.Path))
        .Count(drive => drive is not null && drive.Deployment == format.Deployment && format.Drives.Contains(drive.Drive));

    private bool IsChecked(DriveFormat format) => FindHolders(format).Any(probe => probe.IsFormatChecked);

    private IEnumerable<DriveProbe> FindHolders(DriveFormat format) => probes.Where(probe =>
        probe.Format is { } found && found.Deployment == format.Deployment && found.Drives.SequenceEqual(format.Drives));
}
