using Cairn.Objects.Buckets;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Listing;

/// <summary>A page of versions to list: key ascending, newest first.</summary>
public sealed record VersionQuery
{
    public required BucketRef Bucket { get; init; }

    public string Prefix { get; init; } = "";

    public string Delimiter { get; init; } = "";

    /// <summary>Only keys after it, or, with AfterVersion, also older versions of it.</summary>
    public string AfterKey { get; init; } = "";

    /// <summary>Only versions of AfterKey that are older than this one, then later keys.</summary>
    public VersionId? AfterVersion { get; init; }

    public int Limit { get; init; } = 1000;

    /// <summary>Also what an upload said about each version: its stored headers and tags.</summary>
    public bool WithMetadata { get; init; }

    /// <summary>
    /// The listing fails at a key whose last write is undecided, instead of showing what it may hold. It also fails
    /// if the only drive of the store may have lost a key with the prefix.
    /// </summary>
    public bool IsStrict { get; init; }
}
