using Cairn.Migration.Sources;
using Cairn.Primitives.Codecs;

namespace Cairn.Migration.Buckets;

/// <summary>One key as both sides list it. A side that lacks the key has no versions.</summary>
internal sealed record KeyPair(SourceKey Source, SourceKey Target)
{
    public static IAsyncEnumerable<KeyPair> MergeAsync(
        IAsyncEnumerable<SourceKey> sourceKeys, IAsyncEnumerable<SourceKey> targetKeys, CancellationToken cancellationToken) =>
        ListingMerge.PairAsync(sourceKeys, key => key.Key, targetKeys, key => key.Key, cancellationToken)
            .Select(pair => new KeyPair(pair.Left ?? new SourceKey(pair.Right!.Key, []), pair.Right ?? new SourceKey(pair.Left!.Key, [])));
}
