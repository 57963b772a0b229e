using System.Runtime.CompilerServices;

namespace Cairn.Primitives.Codecs;

/// <summary>Pairs the entries of two listings by key, in constant memory. Both must be in the order of S3 listings.</summary>
/// <remarks>
/// Failure: a listing that is out of order or repeats a key causes an <see cref="InvalidDataException"/>, because its entries would
/// seem to be missing. Pairs before that point have already been returned, so read all pairs once before you delete anything.
/// </remarks>
public static class ListingMerge
{
    /// <returns>One pair for each key. The side that does not have the key is null.</returns>
    public static async IAsyncEnumerable<(TLeft? Left, TRight? Right)> PairAsync<TLeft, TRight>(
        IAsyncEnumerable<TLeft> leftListing,
        Func<TLeft, string> getLeftKey,
        IAsyncEnumerable<TRight> rightListing,
        Func<TRight, string> getRightKey,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where TLeft : class
        where TRight : class
    {
        await using IAsyncEnumerator<TLeft> lefts = leftListing.GetAsyncEnumerator(cancellationToken);
        await using IAsyncEnumerator<TRight> rights = rightListing.GetAsyncEnumerator(cancellationToken);
        TLeft? left = await ReadNextAsync(lefts, getLeftKey, previous: null);
        TRight? right = await ReadNextAsync(rights, getRightKey, previous: null);
        while (left is not null || right is not null)
        {
            int order = right is null ? -1 : left is null ? 1 : Utf8Order.Compare(getLeftKey(left), getRightKey(right));
            yield return (order <= 0 ? left : null, order >= 0 ? right : null);
            if (order <= 0)
            {
                left = await ReadNextAsync(lefts, getLeftKey, left);
            }

            if (order >= 0)
            {
                right = await ReadNextAsync(rights, getRightKey, right);
            }
        }
    }

    /// <summary>Collects the consecutive entries of each key, such as the versions in a listing of versions.</summary>
    public static async IAsyncEnumerable<List<T>> GroupAsync<T>(
        IAsyncEnumerable<T> listing, Func<T, string> getKey, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<T> group = [];
        await foreach (T entry in listing.WithCancellation(cancellationToken))
        {
            if (group.Count > 0 && getKey(group[0]) != getKey(entry))
            {
                yield return group;
                group = [];
            }

            group.Add(entry);
        }

        if (group.Count > 0)
        {
            yield return group;
        }
    }

    private static async ValueTask<T?> ReadNextAsync<T>(IAsyncEnumerator<T> listing, Func<T, string> getKey, T? previous)
        where T : class
    {
        if (!await listing.MoveNextAsync())
        {
            return null;
        }

        if (previous is not null && Utf8Order.Compare(getKey(previous), getKey(listing.Current)) >= 0)
        {
            throw new InvalidDataException(
                $"The server lists {getKey(listing.Current)} after {getKey(previous)}, but only sorted listings can be compared. "
                + "Use 'cairn cp --recursive' with this server.");
        }

        return listing.Current;
    }
}
