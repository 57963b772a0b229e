using System.Runtime.CompilerServices;
using Cairn.Primitives.Codecs;

namespace Cairn.Cli.Remote;

/// <summary>Pairs the entries of two sorted listings by name, in constant memory.</summary>
/// <remarks>Failure: a listing that is out of order causes an InvalidDataException, because its entries would seem to be missing.</remarks>
internal static class ListingMerge
{
    /// <returns>One pair for each name. The side that does not have the name is null.</returns>
    public static async IAsyncEnumerable<(T? Left, T? Right)> PairAsync<T>(
        IAsyncEnumerable<T> leftListing,
        IAsyncEnumerable<T> rightListing,
        Func<T, string> getName,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class
    {
        await using IAsyncEnumerator<T> lefts = leftListing.GetAsyncEnumerator(cancellationToken);
        await using IAsyncEnumerator<T> rights = rightListing.GetAsyncEnumerator(cancellationToken);
        T? left = await ReadNextAsync(lefts, null);
        T? right = await ReadNextAsync(rights, null);
        while (left is not null || right is not null)
        {
            int order = right is null ? -1 : left is null ? 1 : KeyOrder.Compare(getName(left), getName(right));
            yield return (order <= 0 ? left : null, order >= 0 ? right : null);
            left = order <= 0 ? await ReadNextAsync(lefts, left) : left;
            right = order >= 0 ? await ReadNextAsync(rights, right) : right;
        }

        async ValueTask<T?> ReadNextAsync(IAsyncEnumerator<T> listing, T? previous) =>
            !await listing.MoveNextAsync() ? null
            : previous is null || KeyOrder.Compare(getName(previous), getName(listing.Current)) < 0 ? listing.Current
            : throw new InvalidDataException(
                $"the server lists {getName(listing.Current)} after {getName(previous)}, but only sorted listings can be compared");
    }
}
