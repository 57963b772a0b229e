using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>A write in the conflict log, with its bytes.</summary>
/// <param name="Bucket">Where it was written.</param>
/// <param name="Key">The object.</param>
/// <param name="Write">The write.</param>
/// <param name="Reason">Why it is not the object.</param>
/// <param name="Logged">When it was last put there.</param>
public sealed record ConflictEntry(string Bucket, string Key, SharedWrite Write, ConflictReason Reason, DateTimeOffset Logged)
{
    /// <summary>The ID that the bucket had when the write was logged, as text. Entries of releases before 0.5.0 have none.</summary>
    public string? BucketId { get; init; }

    /// <summary>Where ReplicaCatalog.ConflictBucket has it.</summary>
    public string KeptKey => $"{SiteRecords.ConflictPrefix}{Bucket}/{Key}";

    public VersionId KeptVersion => new(Write.Id.Birth);
}
