using System.Globalization;

namespace Cairn.Migration.Sources;

/// <summary>Interprets an ETag without its quotes.</summary>
internal static class ETagText
{
    public const int MaxParts = 10_000;

    /// <summary>Returns 0 unless the ETag is that of a multipart upload.</summary>
    public static int CountParts(string etag) =>
        etag.Split('-') is [_, var suffix] && int.TryParse(suffix, NumberStyles.None, CultureInfo.InvariantCulture, out int count)
        && count <= MaxParts
            ? count
            : 0;

    public static bool IsMd5(string etag) => etag.Length == 32 && etag.All(char.IsAsciiHexDigit);
}
