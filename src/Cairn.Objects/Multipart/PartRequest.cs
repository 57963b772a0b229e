using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Multipart;

/// <summary>The part of an upload that a body becomes.</summary>
/// <param name="Bucket">Of the upload.</param>
/// <param name="Key">Of the object to be.</param>
/// <param name="UploadId">Of the upload.</param>
/// <param name="Number">1..10,000, checked by the caller.</param>
public sealed record PartRequest(BucketRef Bucket, string Key, string UploadId, int Number)
{
    /// <summary>The client's key for an upload that is encrypted with one.</summary>
    public CustomerKey? CustomerKey { get; init; }

    public WriteQuota Quota { get; init; }

    /// <summary>The upload, if the same request has already read it.</summary>
    public FoundUpload? Found { get; init; }
}
