namespace Cairn.Migration.Runs;

/// <summary>The size of a source bucket, and the part of it that the target lacks. Delete markers count as versions.</summary>
public sealed record BucketPlan(string Name, long Versions, long Bytes, long VersionsToCopy, long BytesToCopy, long VersionsOnlyInTarget);
