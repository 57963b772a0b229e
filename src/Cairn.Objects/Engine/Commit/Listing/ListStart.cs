namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Computes where a page of names begins, and which common prefix a name rolls up into.</summary>
internal static class ListStart
{
    /// <summary>
    /// Returns the first possible name after a key or a common prefix, or null if no name can follow.
    /// </summary>
    /// <param name="prefix">The prefix of the listing.</param>
    /// <param name="delimiter">The delimiter, or empty for none.</param>
    /// <param name="after">
    /// The name after which the page begins, or empty to start at the beginning. If it equals or lies inside a common
    /// prefix, that whole prefix is skipped.
    /// </param>
    public static byte[]? Behind(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> delimiter, ReadOnlySpan<byte> after)
    {
        if (after.IsEmpty)
        {
            return [];
        }

        int rolled = CommonPrefixSize(prefix, delimiter, after);
        byte[]? from = rolled > 0 ? RegisterNames.Behind(after[..rolled]) : RegisterNames.After(after);
        return from is not null && from.AsSpan().SequenceCompareTo(prefix) < 0 ? [] : from;
    }

    /// <summary>
    /// Returns the size in bytes of the common prefix that a name rolls up into, or 0 if there is none.
    /// </summary>
    public static int CommonPrefixSize(
        ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> delimiter, ReadOnlySpan<byte> name)
    {
        if (delimiter.IsEmpty || !name.StartsWith(prefix))
        {
            return 0;
        }

        int at = name[prefix.Length..].IndexOf(delimiter);
        return at < 0 ? 0 : prefix.Length + at + delimiter.Length;
    }
}
