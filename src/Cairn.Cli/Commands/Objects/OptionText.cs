using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Cli.Credentials;

namespace Cairn.Cli.Commands.Objects;

/// <summary>Reads the values of options in the forms that the AWS CLI accepts.</summary>
/// <remarks>Failure: a <see cref="UsageException"/> that names the option.</remarks>
internal static partial class OptionText
{
    private const string FileScheme = "file://";

    /// <summary>Returns the value, or the content of the file if the value is file://PATH.</summary>
    public static string Read(string option, string value)
    {
        if (value.StartsWith("fileb://", StringComparison.Ordinal))
        {
            throw new UsageException($"{option} takes text; write {FileScheme} instead of fileb://");
        }

        if (!value.StartsWith(FileScheme, StringComparison.Ordinal))
        {
            return value;
        }

        try
        {
            return File.ReadAllText(HomeFolder.Expand(value[FileScheme.Length..]));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"{option}: {value} cannot be read: {failure.Message}");
        }
    }

    /// <summary>
    /// Converts a date or a number of seconds since 1970 to an HTTP date. A date without a zone is in UTC.
    /// </summary>
    public static string ToHttpDate(string option, string value)
    {
        CultureInfo culture = CultureInfo.InvariantCulture;
        if (double.TryParse(value, NumberStyles.Float, culture, out double seconds))
        {
            if (seconds >= DateTimeOffset.MinValue.ToUnixTimeSeconds()
                && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds())
            {
                return DateTimeOffset.FromUnixTimeSeconds((long)Math.Floor(seconds)).ToString("R", culture);
            }
        }
        else if (Year().IsMatch(value))
        {
            // The AWS CLI ignores the day of the week, even if it is wrong.
            string text = Weekday().Replace(value.Trim(), "").Replace("UTC", "GMT", StringComparison.Ordinal);
            const DateTimeStyles Styles = DateTimeStyles.AssumeUniversal | DateTimeStyles.AllowWhiteSpaces;
            string[] otherFormats = ["yyyyMMdd'T'HHmmssK", "MMM d HH:mm:ss 'GMT' yyyy", "MMM d HH:mm:ss yyyy"];
            if (DateTimeOffset.TryParseExact(text, otherFormats, culture, Styles, out DateTimeOffset time)
                || DateTimeOffset.TryParse(text, culture, Styles, out time))
            {
                return time.ToString("R", culture);
            }
        }

        throw new UsageException($"{option}: expected a date such as 2030-01-31T12:00:00Z, or the seconds since 1970");
    }

    [GeneratedRegex("[0-9]{4}")]
    private static partial Regex Year();

    [GeneratedRegex("^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? *")]
    private static partial Regex Weekday();
}
