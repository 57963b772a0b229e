using System.Globalization;

namespace Cairn.Provisioning.Schema;

/// <summary>Reads and writes exact sizes, such as 4096, 4KiB or 64MiB. K, M, G and T alone are also binary units.</summary>
public static class SizeText
{
    private static readonly (string Suffix, long Bytes)[] Units =
    [
        ("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10),
        ("T", 1L << 40), ("G", 1L << 30), ("M", 1L << 20), ("K", 1L << 10), ("B", 1), ("", 1),
    ];

    public static bool TryParse(string text, out long bytes)
    {
        (string suffix, long unit) = Units.First(known => text.EndsWith(known.Suffix, StringComparison.OrdinalIgnoreCase));
        bool isNumber = long.TryParse(text[..^suffix.Length], NumberStyles.None, CultureInfo.InvariantCulture, out long number);
        bytes = number * unit;
        return isNumber && number <= long.MaxValue / unit;
    }

    /// <summary>Writes a limit in the largest unit that keeps it exact. Zero means no limit, and becomes null.</summary>
    public static string? FromLimit(long bytes)
    {
        (string suffix, long unit) = Units.First(known => bytes % known.Bytes == 0);
        return bytes == 0 ? null : $"{bytes / unit}{suffix}";
    }

    internal static long ToLimit(string? text) => text is not null && TryParse(text, out long bytes) ? bytes : 0;
}
