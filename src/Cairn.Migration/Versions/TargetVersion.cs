namespace Cairn.Migration.Versions;

/// <summary>A version in the target. It has a mark only if a migration from the same source bucket wrote it.</summary>
internal sealed record TargetVersion(
    string Key, string Id, DateTimeOffset Modified, string ETag, VersionProperties Properties, CopyMark? Mark)
{
    /// <summary>The exact date that the migration gave this copy. Null if it is no copy, or the server is older than 0.5.0.</summary>
    public DateTimeOffset? Planned { get; init; }

    /// <summary>Whether a delete would reach other sites. A site also refuses to store a deleted version again for a while.</summary>
    public bool IsShared { get; init; }

    /// <summary>Whether the migration wrote the version and no client has changed it. No other version may be changed or deleted.</summary>
    public bool IsUntouchedCopy => Mark?.Properties == Properties.Digest;
}
