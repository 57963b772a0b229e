namespace Cairn.Migration.Sources;

/// <summary>The properties of a version that a listing does not show.</summary>
/// <param name="Headers">
/// The headers of a HeadObject response, with names in lower case. A migration uses content-type, content-encoding, content-language,
/// content-disposition, cache-control, expires, x-amz-website-redirect-location, x-amz-meta-*, x-amz-storage-class,
/// x-amz-server-side-encryption, x-amz-object-lock-* and x-amz-checksum-*, and ignores all others. A composite checksum ends in -N.
/// </param>
/// <param name="Tags">The tags, not encoded.</param>
public sealed record VersionDetails(IReadOnlyDictionary<string, string> Headers, IReadOnlyDictionary<string, string> Tags);
