using System.Globalization;

namespace Cairn.Tables.Backups;

/// <summary>Names of backups, and of the tags that keep their snapshots. Both hold the time in UTC, so they sort by it.</summary>
internal static class BackupName
{
    public const string Prefix = "backup_";

    private const string Ending = ".json";
    private const string TagPrefix = "cairn_";
    private const string TimeFormat = "yyyyMMdd_HHmmss_fff";

    // A backup tags its tables before it writes its file.
    private static readonly TimeSpan LongestBackup = TimeSpan.FromHours(6);

    public static string Of(DateTimeOffset time) => Prefix + time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + Ending;

    public static DateTimeOffset? FindTime(string name) => DateTimeOffset.TryParseExact(
        name, $"'{Prefix}'{TimeFormat}'{Ending}'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time
            : null;

    /// <summary>Whether a backup has this name, or this beginning of a name, such as that of its day.</summary>
    public static bool Matches(string name, string wanted) => Path.GetFileNameWithoutExtension(wanted) is var stem
        && (name == stem + Ending || name.StartsWith(stem + "_", StringComparison.Ordinal));

    public static string TagOf(string name) => TagPrefix + name[..^Ending.Length];

    public static bool IsTag(string tag) => tag.StartsWith(TagPrefix + Prefix, StringComparison.Ordinal);

    /// <summary>Whether this is the tag of a backup that has ended by now, one way or the other.</summary>
    public static bool IsSettledTag(string tag, DateTimeOffset now) =>
        tag.StartsWith(TagPrefix, StringComparison.Ordinal) && now - FindTime(tag[TagPrefix.Length..] + Ending) > LongestBackup;
}
