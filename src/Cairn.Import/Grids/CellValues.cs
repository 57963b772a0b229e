using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Tables.Schemas;

namespace Cairn.Import.Grids;

/// <summary>Reads numbers, dates and truth values as people write them.</summary>
internal static partial class CellValues
{
    // Two-digit years up to this one are of the 21st century, as POSIX has it.
    private const int LastShortYear = 68;

    private static readonly string[] Months =
        ["january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december"];

    public static bool LooksLikeValue(string text) => text.Length > 0
        && (ReadNumber(text, false) is not null || ReadNumber(text, true) is not null || ReadTime(text, true) is not null
            || ReadTime(text, false) is not null);

    /// <summary>Words that stand for no value in a column of numbers or dates.</summary>
    public static string[] NullWords { get; } = ["NA", "N/A", "#N/A", "NULL", "NONE", "NAN", "\\N", "-", "–", "—"];

    public static bool IsNull(string text) => text is { Length: <= 4 } and [not (>= '0' and <= '9'), ..]
        && NullWords.Contains(text.ToUpperInvariant());

    /// <summary>Digits with a zero or a plus before them are a postal code or a telephone number.</summary>
    public static bool IsCode(string text) => Code().IsMatch(text);

    /// <summary>A number that could also be an IP address, such as 10.100.200.100, or a part number, such as 12E3.</summary>
    public static bool MayBeCode(string text) => PossibleCode().IsMatch(text);

    public static bool? ReadTruth(string text) => text.Length > 9 ? null : text.ToUpperInvariant() switch
    {
        "TRUE" or "WAHR" or "VRAI" or "VERDADERO" => true,
        "FALSE" or "FALSCH" or "FAUX" or "FALSO" => false,
        _ => null,
    };

    /// <returns>The number as JSON, and the currency or percent sign beside it.</returns>
    public static (string Json, string Unit)? ReadNumber(string text, bool hasDecimalComma)
    {
        if (text is [>= '1' and <= '9', ..] && !text.AsSpan().ContainsAnyExceptInRange('0', '9'))
        {
            return (text, "");
        }

        Match number = Number().Match(text);
        Match digits = number.Success ? (hasDecimalComma ? CommaDigits() : PointDigits()).Match(number.Groups["digits"].Value) : number;
        int signs = digits.Success ? number.Groups["minus"].Captures.Count : 0;
        if (!digits.Success || signs > 1 || number.Groups["unit"].Captures.Count > 1 || text.StartsWith('(') != text.EndsWith(')'))
        {
            return null;
        }

        string whole = string.Concat(digits.Groups["whole"].Value.Where(char.IsAsciiDigit)).TrimStart('0').PadLeft(1, '0');
        string fraction = digits.Groups["fraction"].Value.TrimEnd('0'), unit = number.Groups["unit"].Value;
        int exponent = (number.Groups["exponent"].Success ? Whole(number, "exponent") : 0) - (unit == "%" ? 2 : 0);
        return ($"{(signs == 1 ? "-" : "")}{whole}{(fraction.Length > 0 ? "." : "")}{fraction}{(exponent == 0 ? "" : $"e{exponent}")}",
            unit);
    }

    /// <summary>A date with or without a time. The order matters only for dates such as 01/02/2024; 01.02.2024 has its day first.</summary>
    public static CellTime? ReadTime(string text, bool isDayFirst)
    {
        if (Time().Match(text) is not { Success: true } time)
        {
            return null;
        }

        bool isOpen = time.Groups["first"].Success, dayFirst = isDayFirst || time.Groups["dots"].Success;
        string name = time.Groups["name"].Value;
        int day = Whole(time, isOpen ? (dayFirst ? "first" : "second") : "day"), year = Whole(time, "year");
        int month = name.Length > 0 ? Array.FindIndex(Months, full => full.StartsWith(name, StringComparison.OrdinalIgnoreCase)) + 1
            : Whole(time, isOpen ? (dayFirst ? "second" : "first") : "month");
        bool isShort = time.Groups["year"].Length == 2;
        year += !isShort ? 0 : year <= LastShortYear ? 2000 : 1900;
        int hour = Whole(time, "hour");
        hour = !time.Groups["half"].Success ? hour : hour is 0 or > 12
            ? -1 : (hour % 12) + (time.Groups["half"].Value is "p" or "P" ? 12 : 0);
        int offset = (time.Groups["sign"].Value == "-" ? -1 : 1) * ((Whole(time, "hours") * 60) + Whole(time, "minutes"));
        return Math.Abs(offset) <= 14 * 60 && year is > 1 and < 9999 && DateTime.TryParseExact(
            $"{year:D4}-{month}-{day} {hour}:{Whole(time, "minute")}:{Whole(time, "seconds")}.{time.Groups["fraction"].Value}",
            "yyyy-M-d H:m:s.FFFFFF", CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTime local)
                ? new CellTime(
                    local, time.Groups["hour"].Success, time.Groups["zone"].Success ? TimeSpan.FromMinutes(offset) : null, isShort)
                : TimeText.TryParse(text, out DateTimeOffset unusual) && time.Groups["zone"].Success && year is > 1 and < 9999
                    ? new CellTime(DateTime.SpecifyKind(unusual.UtcDateTime, DateTimeKind.Unspecified), true, TimeSpan.Zero, false)
                    : null;
    }

    private static int Whole(Match match, string group) =>
        match.Groups[group] is { Success: true } found ? int.Parse(found.ValueSpan, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(@"^(0[0-9]+|\+[0-9]{7,})\z")]
    private static partial Regex Code();

    [GeneratedRegex(@"^([0-9]+[eE][0-9]+|[0-9]{1,3}(\.[0-2][0-9]{2}){3})\z")]
    private static partial Regex PossibleCode();

    [GeneratedRegex(
        """
        ^(?<minus>\()? (\+|(?<minus>[-−–]))? ((?<unit>[$€£¥₹])\s?(?<minus>[-−])?)? (?<digits>[0-9.,]([0-9.,'’\s]{0,400}[0-9.,])?)
        ([eE](?<exponent>[-+]?[0-9]{1,3}))? (?<minus>-)? (\s?(?<unit>[$€£¥₹%]))? \)?\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Number();

    [GeneratedRegex(
        @"^(?=\.?[0-9])(?<whole>[0-9]*|[1-9][0-9]{0,2}([,'’\s][0-9]{3})+|[1-9][0-9]?(,[0-9]{2})+,[0-9]{3})(\.(?<fraction>[0-9]*))?\z")]
    private static partial Regex PointDigits();

    [GeneratedRegex(@"^(?=,?[0-9])(?<whole>[0-9]*|[1-9][0-9]{0,2}([.'’\s][0-9]{3})+)(,(?<fraction>[0-9]+))?\z")]
    private static partial Regex CommaDigits();

    [GeneratedRegex(
        """
        ^( (?<year>[0-9]{4}) [-/.] (?<month>[0-9]{1,2}) [-/.] (?<day>[0-9]{1,2})
         | (?<first>[0-9]{1,2}) [-/] (?<second>[0-9]{1,2}) [-/] (?<year>[0-9]{4}|[0-9]{2})
         | (?<first>[0-9]{1,2}) (?<dots>\.) (?<second>[0-9]{1,2}) \. (?<year>[0-9]{4})
         | (?<first>[0-9]{2}) (?<dots>\.) (?<second>[0-9]{2}) \. (?<year>[0-9]{2})
         | (?<day>[0-9]{1,2}) [-\s] (?<name>[a-z]{3,9}) \.? [-\s] (?<year>[0-9]{4}|[0-9]{2})
         | (?<name>[a-z]{3,9}) \.? \s (?<day>[0-9]{1,2}) ,? \s (?<year>[0-9]{4}) )
        ( (T|,?\s+) (?<hour>[0-9]{1,2}) : (?<minute>[0-9]{2}) (: (?<seconds>[0-9]{2}) ([.,] (?<fraction>[0-9]{1,6}) [0-9]*)?)?
          (\s? (?<half>[ap]) m)? (\s? (?<zone>Z|UTC|GMT|(?<sign>[-+]) (?<hours>[0-9]{2}) (:? (?<minutes>[0-5][0-9]))?))? )?\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Time();
}
