using System.Buffers;
using System.Globalization;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Client.Copying;

/// <summary>What a listing says about a version, and what the commands that copy may conclude from it.</summary>
/// <remarks>
/// A migrated or restored version has an old date, and a migrated one has the ID and the ETag that another store gave it. Therefore:
/// (1) a date never shows that a version is unchanged, and only the order of a listing shows which version of a key is later.
/// Between stores, a copy is later than its source only after a <see cref="HistoryGap"/>; (2) different ETags prove nothing, because
/// they also depend on parts and encryption; (3) no fact shows that the data can be read, because a record can outlive its shards
/// and its master key.
/// </remarks>
/// <param name="Modified">The date, as precise as the server lists it.</param>
/// <param name="Size">The size in bytes.</param>
/// <param name="ETag">The ETag, with or without quotes.</param>
public readonly record struct VersionFacts(DateTimeOffset Modified, long Size, string ETag)
{
    private const int HexLength = 2 * Md5.DigestSize;

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdefABCDEF");

    /// <summary>Whether the ETag has the form of a digest, so that other content would have another one.</summary>
    public bool HasDigest => CountParts(ETag.Trim('"')) is not null;

    /// <summary>Returns the number of parts that an ETag without quotes stands for. That of a single PUT counts as one.</summary>
    /// <returns>Null if the ETag is no digest, or is the row of zeros that some gateways return for every object.</returns>
    public static int? CountParts(string eTag)
    {
        ReadOnlySpan<char> hex = eTag.AsSpan(0, Math.Min(eTag.Length, HexLength));
        if (hex.Length < HexLength || hex.ContainsAnyExcept(HexDigits) || !hex.ContainsAnyExcept('0'))
        {
            return null;
        }

        return eTag.AsSpan(HexLength) switch
        {
            [] => 1,
            ['-', .. var count] when int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out int parts)
                && parts is > 0 and <= Transfer.MaxParts => parts,
            _ => null,
        };
    }

    /// <summary>Whether the contents are known to be equal. If not, only the bytes can tell.</summary>
    public bool ProvesSameContent(VersionFacts other) => HasDigest && HasSameSizeAndETag(other);

    /// <summary>Whether two versions with the same key and ID stem from the same write. Every write reuses the ID null.</summary>
    public bool IsSameWrite(VersionFacts other) => HasSameDate(other) && HasSameSizeAndETag(other);

    /// <summary>Whether the dates are equal. Some servers and older releases list a date without its milliseconds.</summary>
    public bool HasSameDate(VersionFacts other) => Modified == other.Modified
        || (Modified.ToUnixTimeSeconds() == other.Modified.ToUnixTimeSeconds()
            && (Modified.Millisecond == 0 || other.Modified.Millisecond == 0));

    private bool HasSameSizeAndETag(VersionFacts other) => Size == other.Size && ETag.Trim('"') == other.ETag.Trim('"');
}
