using System.Globalization;
using Cairn.Provisioning.Schema;

namespace Cairn.Cli.Output;

/// <summary>Sizes as people write them: 4096, 4KiB, 64MiB. K, M, G and T alone are binary too.</summary>
public static class ByteSize
{
    public static bool TryParse(string text, out long bytes) => SizeText.TryParse(text, out bytes);

    public static string Format(double bytes) => bytes switch
    {
        >= 1L << 30 => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1L << 30):F2} GiB"),
        >= 1L << 20 => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1L << 20):F1} MiB"),
        >= 1L << 10 => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1L << 10):F1} KiB"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{bytes:F0} B"),
    };
}
