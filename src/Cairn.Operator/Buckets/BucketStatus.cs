namespace Cairn.Operator.Buckets;

/// <summary>The status of a Bucket.</summary>
/// <param name="BucketName">The name in the store. It is set once the settings have been applied for the first time.</param>
/// <param name="Bound">Whether the resource still owns that bucket. Only then can it have keys.</param>
/// <param name="AppliedVersion">The versions of the spec and of its Secret that were last applied.</param>
internal sealed record BucketStatus(string? BucketName, bool Bound, string? AppliedVersion);
