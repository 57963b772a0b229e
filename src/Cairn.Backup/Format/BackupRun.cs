using System.Text.Json.Serialization;

namespace Cairn.Backup.Format;

/// <summary>The root of a bucket's backup. The newest run leads to the whole history. See docs/formats/backup.md.</summary>
/// <param name="Number">Counts from 1.</param>
/// <param name="Layers">The catalogue, oldest first.</param>
/// <param name="Settings">Oldest first.</param>
/// <param name="Unread">Keys with a version that could not be read. The next run tries them again.</param>
/// <param name="Summary">What the run did, for people.</param>
public sealed record BackupRun(long Number, CatalogueLayer[] Layers, SavedSettings[] Settings, string[] Unread, string Summary)
{
    public static readonly BackupRun None = new(0, [], [], [], "");

    /// <summary>When the last finished run began; null before the first one has finished.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Some keys have changes from after <see cref="Time"/>, and others not yet.</summary>
    public bool IsCheckpoint { get; init; }

    /// <summary>When the first finished run began.</summary>
    public DateTimeOffset? FirstTime { get; init; }

    /// <summary>What had left the bucket by then is no longer in the backup.</summary>
    public DateTimeOffset? PrunedUntil { get; init; }

    /// <summary>Tells a bucket from an earlier one of the same name.</summary>
    public DateTimeOffset? BucketCreated { get; init; }

    /// <summary>Finished runs that listed the bucket. Each takes a follower with a new name.</summary>
    public long ListingCount { get; init; }

    /// <summary>Null if the store offers no change log.</summary>
    public string? Follower { get; init; }

    /// <summary>The catalogue has all changes up to this position of the change log.</summary>
    public long Position { get; init; }

    /// <summary>In a whole-store backup, the deployment id of the store that wrote the run.</summary>
    public string? Store { get; init; }

    /// <summary>In a whole-store backup, the latest time in the catalog. A checkpoint advances it too.</summary>
    public DateTimeOffset? LatestChange { get; init; }

    /// <summary>
    /// If this is not null, the run file and the catalog are stored twice, and so is the content of the keys with these prefixes.
    /// A release that writes no copies drops this field, so the next run of a later release adds the missing ones.
    /// </summary>
    public string[]? Copied { get; init; }

    /// <summary>The copy that this run was read from, or null if its original file is intact.</summary>
    [JsonIgnore]
    internal string? SourceCopy { get; init; }

    /// <summary>Whether the content of a key is stored twice.</summary>
    public bool IsCopied(string key) => Copied?.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)) == true;
}
