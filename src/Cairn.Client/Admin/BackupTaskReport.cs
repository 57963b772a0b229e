namespace Cairn.Client.Admin;

/// <summary>The latest attempt at one task of the scheduled backup.</summary>
/// <param name="Name">run, verification, sampleRestore or pruning.</param>
/// <param name="Started">When the attempt began.</param>
/// <param name="Ended">When the attempt ended.</param>
/// <param name="Node">The node that made the attempt.</param>
/// <param name="VersionCount">The number of versions that it saved, verified or restored.</param>
/// <param name="SizeBytes">The bytes that it saved, verified or restored. For pruning, the bytes that it rewrote.</param>
public sealed record BackupTaskReport(
    string Name, DateTimeOffset Started, DateTimeOffset Ended, string Node, long VersionCount, long SizeBytes)
{
    /// <summary>Why the attempt failed; null if it succeeded.</summary>
    public string? Error { get; init; }

    /// <summary>When the latest successful attempt began; null if none has succeeded.</summary>
    public DateTimeOffset? LastSuccess { get; init; }
}
