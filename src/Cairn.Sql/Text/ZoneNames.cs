using System.Text.RegularExpressions;
using Cairn.Tables;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Text;

/// <summary>Reads the value of SET TIME ZONE as PostgreSQL does.</summary>
/// <remarks>A number or an interval counts east of Greenwich.</remarks>
public static partial class ZoneNames
{
    /// <summary>Returns the name that the session reports, or null if the value is not a time zone.</summary>
    public static string? Find(string value)
    {
        if (TimeZones.IsUtcName(value))
        {
            return value.Contains('/') ? $"Etc/{value[4..].ToUpperInvariant()}" : value.ToUpperInvariant();
        }

        if (Hours().Match(value) is { Success: true } hours)
        {
            return NameOf(TimeSpan.FromMinutes(Math.Round(double.Parse(hours.Groups[1].Value, InvariantCulture) * 60)));
        }

        if (Interval().Match(value) is { Success: true } interval)
        {
            return NameOf(TimeZones.ReadOffset(interval));
        }

        if (TimeZones.FindOffset(value) is not null)
        {
            return value.ToUpperInvariant();
        }

        if (!IanaName().IsMatch(value))
        {
            return null;
        }

        // The file of a zone is found only with the exact spelling.
        return TimeZoneInfo.TryFindSystemTimeZoneById(value, out TimeZoneInfo? zone)
            && char.IsAsciiLetterUpper(zone.Id[0])
            ? zone.Id
            : TimeZoneInfo.GetSystemTimeZones().Select(known => known.Id)
                .FirstOrDefault(name => name.Equals(value, StringComparison.OrdinalIgnoreCase));
    }

    private static string? NameOf(TimeSpan offset)
    {
        string text = PostgresTimes.FormatOffset((int)offset.TotalSeconds);
        return offset.Duration() < TimeZones.MaxOffset ? $"<{text}>{(offset < TimeSpan.Zero ? '+' : '-')}{text[1..]}" : null;
    }

    [GeneratedRegex(@"^(?:interval ')?([-+]?[0-9]{1,2}(\.[0-9]{1,4})?)(?: hours?'|' hour)?\z", RegexOptions.IgnoreCase)]
    private static partial Regex Hours();

    [GeneratedRegex(
        @"^interval '(?<sign>[-+]?)(?<hours>[0-9]{1,2}):(?<minutes>[0-5][0-9])(:00)?'( hour to minute)?\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex Interval();

    [GeneratedRegex(@"^[A-Za-z][-+\w]*(/[-+\w]+){0,2}\z")]
    private static partial Regex IanaName();
}
