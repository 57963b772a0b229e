using System.Text.RegularExpressions;
using Cairn.Tables.Values;
using static System.Globalization.CultureInfo;

namespace Cairn.Tables.Engine;

/// <summary>Reads the time zone of a session as PostgreSQL does.</summary>
/// <remarks>
/// A number or an interval counts east of Greenwich. A POSIX name such as UTC+3 or +03:00 counts west.
/// </remarks>
public static partial class TimeZones
{
    public const string Utc = "UTC";

    private static readonly TimeSpan MaxOffset = TimeSpan.FromHours(16);

    /// <summary>Returns the name that the session reports, or null if the value is not a time zone.</summary>
    public static string? Find(string value)
    {
        if (UtcName().IsMatch(value))
        {
            return value.Contains('/') ? $"Etc/{value[4..].ToUpperInvariant()}" : value.ToUpperInvariant();
        }

        if (Hours().Match(value) is { Success: true } hours)
        {
            return NameOf(TimeSpan.FromMinutes(Math.Round(double.Parse(hours.Groups[1].Value, InvariantCulture) * 60)));
        }

        if (Interval().Match(value) is { Success: true } interval)
        {
            return NameOf(ReadOffset(interval));
        }

        if (FindOffset(value) is not null)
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

    /// <summary>Returns the offset east of Greenwich for UTC or a POSIX name, and null for any other name.</summary>
    public static TimeSpan? FindOffset(string name)
    {
        if (UtcName().IsMatch(name))
        {
            return TimeSpan.Zero;
        }

        Match posix = PosixName().Match(name);
        return posix.Success && ReadOffset(posix) is var offset && offset.Duration() < MaxOffset ? -offset : null;
    }

    private static string? NameOf(TimeSpan offset)
    {
        string text = PostgresTimes.FormatOffset((int)offset.TotalSeconds);
        return offset.Duration() < MaxOffset ? $"<{text}>{(offset < TimeSpan.Zero ? '+' : '-')}{text[1..]}" : null;
    }

    private static TimeSpan ReadOffset(Match match)
    {
        int Read(string group) => int.Parse($"0{match.Groups[group].Value}", InvariantCulture);
        TimeSpan size = new(Read("hours"), Read("minutes"), 0);
        return match.Groups["sign"].Value == "-" ? -size : size;
    }

    [GeneratedRegex(@"^(etc/)?(utc|uct|gmt)\z", RegexOptions.IgnoreCase)]
    private static partial Regex UtcName();

    [GeneratedRegex(@"^(?:interval ')?([-+]?[0-9]{1,2}(\.[0-9]{1,4})?)(?: hours?'|' hour)?\z", RegexOptions.IgnoreCase)]
    private static partial Regex Hours();

    [GeneratedRegex(
        @"^interval '(?<sign>[-+]?)(?<hours>[0-9]{1,2}):(?<minutes>[0-5][0-9])(:00)?'( hour to minute)?\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex Interval();

    [GeneratedRegex(
        @"^(<[-+:0-9A-Za-z]*>|[A-Za-z]{3,})?(?<sign>[-+]?)(?<hours>[0-9]{1,2})(:(?<minutes>[0-5][0-9]))?\z")]
    private static partial Regex PosixName();

    [GeneratedRegex(@"^[A-Za-z][-+\w]*(/[-+\w]+){0,2}\z")]
    private static partial Regex IanaName();
}
