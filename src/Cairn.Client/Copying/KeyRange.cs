using Cairn.Primitives.Codecs;

namespace Cairn.Client.Copying;

/// <summary>Consecutive keys of a bucket, in the order of S3 listings.</summary>
/// <param name="First">The lowest key that belongs to the range.</param>
/// <param name="End">The lowest key after the range, or null if the range extends to the end of the bucket.</param>
public readonly record struct KeyRange(string First, string? End)
{
    /// <summary>The range of all keys.</summary>
    public static KeyRange All => new("", null);

    /// <summary>A prefix that all keys of the range have. It is empty if they have none in common.</summary>
    public string Prefix => First[..First.AsSpan().CommonPrefixLength(End)];

    /// <summary>Returns the part of a sorted listing that lies in the range, and does not read the listing beyond it.</summary>
    public IAsyncEnumerable<T> Cut<T>(IAsyncEnumerable<T> listing, Func<T, string> getKey)
    {
        (string first, string? end) = this;
        return listing.SkipWhile(entry => Utf8Order.Compare(getKey(entry), first) < 0)
            .TakeWhile(entry => end is null || Utf8Order.Compare(getKey(entry), end) < 0);
    }
}
