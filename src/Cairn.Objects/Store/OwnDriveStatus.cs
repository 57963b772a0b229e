using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Store;

/// <summary>What a node tells of one of its own drives.</summary>
/// <param name="Drive">The id of the drive.</param>
/// <param name="Path">Where the node looks for it.</param>
/// <param name="Problem">Why it is not open, as a sentence for users; null when it is.</param>
public sealed record OwnDriveStatus(string Drive, string Path, string? Problem)
{
    /// <summary>The command that the problem advises, if any.</summary>
    public Remedy? Remedy { get; init; }
}
