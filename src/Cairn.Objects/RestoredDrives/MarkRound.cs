using Cairn.Drives.Marks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.RestoredDrives;

/// <summary>The outcome of one exchange of marks.</summary>
/// <param name="Answered">The nodes that responded.</param>
/// <param name="Remembered">The marks that their drives remembered before the round.</param>
/// <param name="Witnessed">The drives that advanced their marks and remember each other's.</param>
internal sealed record MarkRound(HashSet<string> Answered, List<DriveMark> Remembered, HashSet<DriveId> Witnessed)
{
    /// <summary>The judged testimonies, if the round collected them.</summary>
    public Hearing? Hearing { get; init; }
}
