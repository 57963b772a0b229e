using System.Globalization;
using Cairn.Objects.Locks;

namespace Cairn.S3.Settings;

/// <summary>Retention and legal hold as S3 writes them.</summary>
internal static class LockText
{
    /// <summary>Where the day of an ISO date ends.</summary>
    private const int TimeMark = 10;

    public static string Format(RetentionMode mode) => mode == RetentionMode.Compliance ? "COMPLIANCE" : "GOVERNANCE";

    public static string Format(DateTimeOffset until) =>
        until.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public static string FormatHold(bool isHeld) => isHeld ? "ON" : "OFF";

    public static RetentionMode? FindMode(string? text) => text switch
    {
        "GOVERNANCE" => RetentionMode.Governance,
        "COMPLIANCE" => RetentionMode.Compliance,
        _ => null,
    };

    public static bool? FindHold(string? text) => text switch
    {
        "ON" => true,
        "OFF" => false,
        _ => null,
    };

    /// <summary>Reads an ISO 8601 date with any fraction of a second: clients write from none to nine digits.</summary>
    public static bool TryParseDate(string text, out DateTimeOffset until)
    {
        until = default;
        return text.Length > TimeMark
            && text[TimeMark] == 'T'
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out until);
    }
}
