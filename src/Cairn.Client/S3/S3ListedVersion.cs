namespace Cairn.Client.S3;

/// <summary>A version or a delete marker as a listing shows it. Without versioning the id is the word null. The size is in bytes.</summary>
public sealed record S3ListedVersion(string Key, string Id, DateTimeOffset ModifiedAt, bool IsDeleteMarker, long Size, string ETag);
