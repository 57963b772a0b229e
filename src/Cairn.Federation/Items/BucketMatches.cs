using System.Collections.Concurrent;
using Cairn.Primitives.Ids;

namespace Cairn.Federation.Items;

/// <summary>Remembers, for each other site, which buckets of this site are the same as that site's buckets of those names.</summary>
/// <remarks>
/// Invariant: objects enter only such a bucket, so a namesake never lends them its policy. A bucket that is created again has a new ID,
/// and matches nothing until the next exchange. Concurrency: any caller.
/// </remarks>
internal sealed class BucketMatches
{
    private readonly ConcurrentDictionary<ulong, Dictionary<string, BucketId>> _bySite = new();

    /// <returns>The ID 0, which no bucket has, if there is no match.</returns>
    public BucketId Find(ulong other, string bucket) => _bySite.GetValueOrDefault(other)?.GetValueOrDefault(bucket) ?? default;

    public void Replace(ulong other, Dictionary<string, BucketId> matches) => _bySite[other] = matches;
}
