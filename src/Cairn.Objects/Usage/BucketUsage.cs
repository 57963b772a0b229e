using Cairn.Objects.Buckets;

namespace Cairn.Objects.Usage;

/// <summary>The last known figures of a bucket.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Totals">Null: it has not been counted yet.</param>
/// <param name="Sizes">Bytes at the end of each day (UTC) for up to 30 days, oldest first, and then now; empty where not kept.</param>
public sealed record BucketUsage(BucketDescription Bucket, UsageTotals? Totals, IReadOnlyList<long> Sizes);
