using Cairn.Objects.Buckets;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Multipart;

/// <summary>Turns the parts of an upload into an object.</summary>
public sealed record CompleteRequest
{
    public required BucketRef Bucket { get; init; }

    public required string Key { get; init; }

    public required string UploadId { get; init; }

    public required IReadOnlyList<CompletedPart> Parts { get; init; }

    /// <summary>
    /// Date and ETag of a version that another store hands over; its id was said when the upload began. Null: as for any other.
    /// </summary>
    public VersionOrigin? Origin { get; init; }

    public WriteCondition? Condition { get; init; }

    /// <summary>x-amz-mp-object-size, in bytes.</summary>
    public long? ExpectedSize { get; init; }

    /// <summary>The whole object's checksum as the client computed it.</summary>
    public ObjectChecksum? ExpectedChecksum { get; init; }

    /// <summary>Called before the store answers InvalidPart, PartTooSmall or CompletionMismatch.</summary>
    public Action<CompletionFault>? Refused { get; init; }

    public WriteQuota Quota { get; init; }

    /// <summary>The upload, if the same request has already read it.</summary>
    public FoundUpload? Found { get; init; }
}
