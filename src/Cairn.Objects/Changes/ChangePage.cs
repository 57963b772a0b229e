namespace Cairn.Objects.Changes;

/// <summary>The changes of one segment of the change log.</summary>
/// <param name="Changes">Empty at the end of the log.</param>
/// <param name="Position">The position to advance to once the changes have been processed.</param>
public sealed record ChangePage(IReadOnlyList<ObjectChange> Changes, long Position)
{
    /// <summary>True if the log skipped segments between the reader's position and this page.</summary>
    /// <remarks>
    /// The follower's confirmed position was ahead of the reader. Either another reader confirmed those segments, or the log was full
    /// and dropped them. Only the second case changes <see cref="ChangeFollower.Since"/>.
    /// </remarks>
    public bool HasGap { get; init; }
}
