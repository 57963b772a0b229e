namespace Cairn.Backup.Format;

/// <summary>Every version of a key that the backup knows, the oldest first.</summary>
public sealed record KeyHistory(string Key, SavedVersion[] Versions)
{
    /// <summary>The order of S3's listings, which is that of the UTF-8 bytes.</summary>
    public static int Compare(string left, string right)
    {
        int same = left.AsSpan().CommonPrefixLength(right);
        return same == left.Length || same == right.Length ? left.Length - right.Length : Rank(left[same]) - Rank(right[same]);
    }

    // UTF-16 has surrogates below the last characters of the basic plane; UTF-8 has them above.
    private static int Rank(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;
}
