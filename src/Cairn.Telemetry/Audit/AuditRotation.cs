using System.Globalization;

namespace Cairn.Telemetry.Audit;

/// <summary>When a file of the audit log ends and the next one begins.</summary>
/// <param name="SizeBytes">The size that no file exceeds, unless a single batch of records does.</param>
/// <param name="Period">Files end with the hour or day, in UTC: a period of a day gives one file or more for each day.</param>
/// <param name="Files">How many finished files are kept.</param>
public sealed record AuditRotation(long SizeBytes, TimeSpan Period, int Files)
{
    /// <summary>Completes "accepted: ...".</summary>
    public const string Accepted =
        "file size (1 to 100000 MiB), rotation period (1 to 8760 h) and number of files to keep (1 to 1000), such as 100MiB,24h,10; or off";

    private const int MaxMebibytes = 100_000;
    private const int MaxHours = 365 * 24;
    private const int MaxFiles = 1_000;

    public static bool TryParse(string text, out AuditRotation? rotation)
    {
        ArgumentNullException.ThrowIfNull(text);
        rotation = null;
        string[] parts = text.Split(',', StringSplitOptions.TrimEntries);
        if (parts.Length != 3
            || !TryParse(parts[0], "MiB", MaxMebibytes, out int mebibytes)
            || !TryParse(parts[1], "h", MaxHours, out int hours)
            || !TryParse(parts[2], "", MaxFiles, out int files))
        {
            return false;
        }

        rotation = new AuditRotation((long)mebibytes << 20, TimeSpan.FromHours(hours), files);
        return true;
    }

    private static bool TryParse(string text, string unit, int largest, out int number)
    {
        number = 0;
        return text.EndsWith(unit, StringComparison.OrdinalIgnoreCase)
            && int.TryParse(text.AsSpan(0, text.Length - unit.Length), NumberStyles.None, CultureInfo.InvariantCulture, out number)
            && number >= 1
            && number <= largest;
    }
}
