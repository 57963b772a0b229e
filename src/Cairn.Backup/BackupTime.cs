using System.Globalization;
using System.Text.RegularExpressions;

namespace Cairn.Backup;

/// <summary>Times and durations as the commands of backups read and write them.</summary>
public static partial class BackupTime
{
    public static string Format(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "-";

    /// <summary>Reads a time with its zone. Without a zone a restore could be hours off.</summary>
    public static DateTimeOffset? TryParse(string text) =>
        ZonedTime().IsMatch(text) && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset time) ? time : null;

    public static TimeSpan? TryParseDuration(string text) =>
        text is [_, .., 's' or 'm' or 'h' or 'd']
        && ushort.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out ushort count)
            ? TimeSpan.FromSeconds(count * text[^1] switch { 's' => 1L, 'm' => 60, 'h' => 3600, _ => 86_400 })
            : null;

    [GeneratedRegex(@"\A\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)\z")]
    private static partial Regex ZonedTime();
}
