using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Writes;

/// <summary>A server-side copy. The source was opened (and its conditions evaluated) by the caller.</summary>
public sealed record CopyRequest
{
    public required BucketRef SourceBucket { get; init; }

    public required string SourceKey { get; init; }

    /// <summary>Null: the current version.</summary>
    public VersionId? SourceVersion { get; init; }

    /// <summary>The source as the same request has opened it, so that its record is not read again. The caller still owns it.</summary>
    public ObjectReader? FoundSource { get; init; }

    /// <summary>The client's key for a source that is encrypted with one.</summary>
    public CustomerKey? SourceCustomerKey { get; init; }

    /// <summary>
    /// Destination; its Metadata and Tags count only where the directives say replace, but for the redirect location,
    /// which is never the source's.
    /// </summary>
    public required PutRequest Destination { get; init; }

    public bool ReplaceMetadata { get; init; }

    public bool ReplaceTags { get; init; }

    /// <summary>A checksum algorithm to compute for the copy; null keeps the source's.</summary>
    public ChecksumAlgorithm? Checksum { get; init; }

    /// <summary>The version the caller evaluated its conditions on: another one in its place is a Conflict.</summary>
    public string? ExpectedSourceETag { get; init; }
}
