namespace Cairn.Objects.Backups;

/// <summary>The result of the latest attempt at one task of the store's backup schedule.</summary>
/// <param name="Started">When the attempt began.</param>
/// <param name="Ended">When the attempt ended.</param>
/// <param name="Node">The node that made the attempt.</param>
public sealed record BackupOutcome(DateTimeOffset Started, DateTimeOffset Ended, string Node)
{
    /// <summary>The cause and the remedy, or null if the attempt succeeded. It contains no secret and no object key.</summary>
    public string? Error { get; init; }

    /// <summary>When the latest successful attempt began, or null if none has succeeded.</summary>
    public DateTimeOffset? LastSuccess { get; init; }

    /// <summary>The number of versions that the attempt saved, verified or restored.</summary>
    public long VersionCount { get; init; }

    /// <summary>The bytes that the attempt saved, verified or restored. For pruning, the bytes that it moved to new packs.</summary>
    public long SizeBytes { get; init; }
}
