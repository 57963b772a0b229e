namespace Cairn.Backup.Format;

/// <summary>A version or a delete marker, and the time in which the bucket had it with these headers.</summary>
/// <param name="Id">The version id in the store.</param>
/// <param name="Modified">When it was written. Orders the versions of a key.</param>
/// <param name="IsDeleteMarker">Then it has no content.</param>
/// <param name="Size">In bytes.</param>
/// <param name="ETag">In the store, with quotes.</param>
/// <param name="From">When it was written, or got these tags and locks.</param>
/// <param name="Headers">What a PUT needs to make it again.</param>
/// <param name="Blocks">The content, in order.</param>
/// <param name="Until">When it was removed, replaced or amended; null while the bucket has it.</param>
/// <param name="Problem">Why its content could not be read; null if it was.</param>
public sealed record SavedVersion(
    string Id,
    DateTimeOffset Modified,
    bool IsDeleteMarker,
    long Size,
    string ETag,
    DateTimeOffset From,
    Dictionary<string, string> Headers,
    BlockAddress[] Blocks,
    DateTimeOffset? Until = null,
    string? Problem = null)
{
    /// <summary>No change has dated the removal, so <see cref="Until"/> is the start of the run that noticed it.</summary>
    public bool IsUntilEstimated { get; init; }

    /// <summary>The algorithm of the version's checksum and, for a composite one, the sizes of its parts.</summary>
    public string? Checksum { get; init; }

    /// <summary>Whether the bucket had it at a time; null means at the last run.</summary>
    public bool IsThereAt(DateTimeOffset? time) => time is null ? Until is null : From <= time && !(Until <= time);

    public bool HasHeaders(Dictionary<string, string> headers) => Headers.Count == headers.Count && !Headers.Except(headers).Any();
}
