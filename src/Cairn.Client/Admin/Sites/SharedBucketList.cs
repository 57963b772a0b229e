namespace Cairn.Client.Admin.Sites;

/// <summary>A page of the buckets of the caller's account.</summary>
/// <param name="Buckets">By name.</param>
/// <param name="Next">For the parameter after; null at the end.</param>
public sealed record SharedBucketList(IReadOnlyList<SharedBucket> Buckets, string? Next);
