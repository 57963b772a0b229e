using Cairn.Objects.Encryption;
using Cairn.Primitives.Checksums;

namespace Cairn.Objects.Multipart;

/// <summary>An unfinished upload.</summary>
/// <param name="Key">The object it will become.</param>
/// <param name="UploadId">Opaque, URL-safe.</param>
/// <param name="Initiated">When it began.</param>
/// <param name="StorageClass">STANDARD, REDUCED_REDUNDANCY or a label.</param>
/// <param name="Checksum">Algorithm announced at creation.</param>
/// <param name="ChecksumType">Type announced or implied at creation.</param>
public sealed record UploadDescription(
    string Key,
    string UploadId,
    DateTimeOffset Initiated,
    string StorageClass,
    ChecksumAlgorithm? Checksum,
    ChecksumType? ChecksumType)
{
    /// <summary>How the object will be encrypted; null: not at all. Listings leave it out.</summary>
    public ObjectEncryption? Encryption { get; init; }

    /// <summary>As in ObjectDescription.Owner.</summary>
    public string? Owner { get; init; }

    /// <summary>The ARN of whoever started the upload; null for the root of the bucket's account, and for anonymous users.</summary>
    public string? Initiator { get; init; }

    /// <summary>Whether a migration started the upload.</summary>
    public bool IsMigration { get; init; }
}
