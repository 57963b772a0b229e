using Cairn.Objects.Buckets;

namespace Cairn.Objects.Listing;

/// <summary>A page of current versions to list.</summary>
public sealed record ObjectQuery
{
    public required BucketRef Bucket { get; init; }

    public string Prefix { get; init; } = "";

    /// <summary>Empty: none. Any length.</summary>
    public string Delimiter { get; init; } = "";

    /// <summary>Only what comes after it in byte order: a key, or a common prefix (which is then skipped whole).</summary>
    public string After { get; init; } = "";

    /// <summary>After lies in a common prefix that no page has shown, so that prefix is not skipped.</summary>
    public bool IsInsidePrefix { get; init; }

    /// <summary>
    /// A page that is still passing over delete markers after this time ends there, even if it is short or empty.
    /// Null: it ends only when it is full or nothing follows.
    /// </summary>
    public TimeSpan? TimeLimit { get; init; }

    /// <summary>Most keys and common prefixes together; 0 answers an empty page that is not truncated.</summary>
    public int Limit { get; init; } = 1000;

    /// <summary>Also what an upload said about each object: its stored headers and tags.</summary>
    public bool WithMetadata { get; init; }

    /// <summary>
    /// The listing fails at a key whose last write is undecided, instead of showing what it may hold. It also fails
    /// if the only drive of the store may have lost a key with the prefix.
    /// </summary>
    public bool IsStrict { get; init; }
}
