namespace Cairn.Primitives.Codecs;

/// <summary>The order of S3 listings, which is the order of the keys' UTF-8 bytes.</summary>
public static class Utf8Order
{
    public static int Compare(string left, string right)
    {
        int common = left.AsSpan().CommonPrefixLength(right);
        return common == left.Length || common == right.Length ? left.Length - right.Length : Rank(left[common]) - Rank(right[common]);
    }

    // Surrogates encode the highest code points, although they are not the highest UTF-16 code units.
    private static int Rank(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;
}
