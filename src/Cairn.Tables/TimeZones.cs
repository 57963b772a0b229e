using System.Text.RegularExpressions;
using static System.Globalization.CultureInfo;

namespace Cairn.Tables;

/// <summary>Finds the offset of a session's time zone.</summary>
/// <remarks>A POSIX name such as UTC+3 or +03:00 counts west of Greenwich.</remarks>
public static partial class TimeZones
{
    public const string Utc = "UTC";

    public static readonly TimeSpan MaxOffset = TimeSpan.FromHours(16);

    public static bool IsUtcName(string name) => UtcName().IsMatch(name);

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

    /// <summary>Reads the groups sign, hours and minutes of a match.</summary>
    public static TimeSpan ReadOffset(Match match)
    {
        int Read(string group) => int.Parse($"0{match.Groups[group].Value}", InvariantCulture);
        TimeSpan size = new(Read("hours"), Read("minutes"), 0);
        return match.Groups["sign"].Value == "-" ? -size : size;
    }

    [GeneratedRegex(@"^(etc/)?(utc|uct|gmt)\z", RegexOptions.IgnoreCase)]
    private static partial Regex UtcName();

    [GeneratedRegex(
        @"^(<[-+:0-9A-Za-z]*>|[A-Za-z]{3,})?(?<sign>[-+]?)(?<hours>[0-9]{1,2})(:(?<minutes>[0-5][0-9]))?\z")]
    private static partial Regex PosixName();
}
