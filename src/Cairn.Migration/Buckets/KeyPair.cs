using System.Runtime.CompilerServices;
using Cairn.Migration.Sources;
using Cairn.Primitives.Codecs;

namespace Cairn.Migration.Buckets;

/// <summary>One key as both sides list it. A side that lacks the key has no versions.</summary>
internal sealed record KeyPair(SourceKey Source, SourceKey Target)
{
    /// <summary>Merges two sorted listings. A key that one side lists out of order appears in two pairs.</summary>
    public static async IAsyncEnumerable<KeyPair> MergeAsync(
        IAsyncEnumerable<SourceKey> sourceKeys,
        IAsyncEnumerable<SourceKey> targetKeys,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<SourceKey> source = sourceKeys.GetAsyncEnumerator(cancellationToken);
        await using IAsyncEnumerator<SourceKey> target = targetKeys.GetAsyncEnumerator(cancellationToken);
        bool hasSource = await source.MoveNextAsync();
        bool hasTarget = await target.MoveNextAsync();
        while (hasSource || hasTarget)
        {
            int order = !hasTarget ? -1 : !hasSource ? 1 : KeyOrder.Compare(source.Current.Key, target.Current.Key);
            yield return new KeyPair(
                order <= 0 ? source.Current : new SourceKey(target.Current.Key, []),
                order >= 0 ? target.Current : new SourceKey(source.Current.Key, []));
            hasSource = order <= 0 ? await source.MoveNextAsync() : hasSource;
            hasTarget = order >= 0 ? await target.MoveNextAsync() : hasTarget;
        }
    }
}
