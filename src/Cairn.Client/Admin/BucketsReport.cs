namespace Cairn.Client.Admin;

/// <summary>A page of the buckets that the caller may know of, by name.</summary>
/// <param name="IsKept">The store keeps the figures of all buckets. Otherwise only small ones have any.</param>
/// <param name="Buckets">At most 1,000.</param>
/// <param name="Next">For ?after=; null at the end.</param>
public sealed record BucketsReport(bool IsKept, IReadOnlyList<BucketReport> Buckets, string? Next = null);
