using System.CommandLine;
using System.Globalization;

namespace Cairn.Cli.Commands.Admin.Identities;

/// <summary>When a user or a key ends: a date, or a time from now.</summary>
internal static class ExpiryOption
{
    private const string Accepted = "a date such as 2030-12-31 or 2030-12-31T18:00Z, or a time from now such as 90d, 12h or 30m";

    public static Option<DateTimeOffset?> Build() => new("--expires")
    {
        HelpName = "when",
        Description = $"When it expires: {Accepted}.",
        CustomParser = result =>
        {
            if (TryParse(result.Tokens[0].Value, DateTimeOffset.UtcNow, out DateTimeOffset end))
            {
                return end;
            }

            result.AddError($"--expires: expected {Accepted}");
            return null;
        },
    };

    internal static bool TryParse(string text, DateTimeOffset now, out DateTimeOffset end)
    {
        double days = text.Length == 0 ? 0 : text[^1] switch
        {
            'd' => 1,
            'h' => 1.0 / 24,
            'm' => 1.0 / 1440,
            _ => 0,
        };
        if (days > 0 && int.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count * days < 36_500)
        {
            end = now.AddDays(count * days);
            return true;
        }

        return DateTimeOffset.TryParse(
            text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out end)
            && text.Contains('-', StringComparison.Ordinal);
    }
}
