using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Cairn.Sql.Text;
using Cairn.Tables;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Dialect.Values;

/// <summary>Reads one text with a template of to_date.</summary>
/// <remarks>
/// Purpose: PostgreSQL is lenient. Any separator matches any other, spaces around a field are skipped, the text can end
/// before or after the template, and a field that is zero counts as missing.
/// </remarks>
internal sealed class DateReader(string text)
{
    private const int MaxYear = 9_999;

    private readonly Dictionary<string, int> _fields = [];
    private int _offset;

    /// <summary>The spaces that were skipped. Each one stands in for a later character of the template.</summary>
    private int _skipped;

    private static DateTimeFormatInfo Names => InvariantCulture.DateTimeFormat;

    /// <summary>Returns DuckDB's text of the date.</summary>
    public string Read(string template)
    {
        int copied = 0;
        SkipSpaces();
        for (Match field = TimeTemplate.Field().Match(template); field.Success; field = field.NextMatch())
        {
            Skip(template[copied..field.Index], isQuoted: false);
            Skip(field.Groups["text"].Value, isQuoted: true);
            copied = field.Index + field.Length;
            if (field.Groups["key"].Success && _offset < text.Length)
            {
                SkipSpaces();
                ReadField(field, HasFixedWidth(field, template));
                _skipped = 0;
                SkipSpaces();
            }
        }

        return new CivilTime(ComputeDay(), 0).ToEngineText(hasTime: false);
    }

    private static bool IsSpace(int letter) => letter is ' ' or (>= '\t' and <= '\r');

    private static bool IsSeparator(int letter) =>
        IsSpace(letter) || (letter is > ' ' and <= '~' && !char.IsAsciiLetterOrDigit((char)letter));

    private static string KeyOf(Match field) => field.Groups["key"].Value.ToUpperInvariant();

    /// <summary>A number takes all digits that follow, unless the template continues with another number.</summary>
    private static bool HasFixedWidth(Match field, string template)
    {
        int end = field.Index + field.Length;
        Match next = field.NextMatch();
        bool isFollowed = next.Groups["key"].Success && next.Index == end
            ? KeyOf(next) is not ("MONTH" or "MON" or "DAY" or "DY" or "AM" or "PM")
            : template.AsSpan(end).TrimStart('"') is [>= '0' and <= '9', ..];
        return isFollowed && !field.Groups["fill"].Success && !field.Groups["suffix"].Success;
    }

    private static TableException OutOfRange() => TableException.Invalid(
        SqlCondition.DatetimeOverflow, "A field in the text of to_date is out of range. Check the template.");

    private static TableException Mismatch(string key) => TableException.Invalid(
        SqlCondition.InvalidDatetimeFormat, $"The text of to_date has no valid value for {key}. Check the template.");

    private void SkipSpaces()
    {
        for (; _offset < text.Length && IsSpace(text[_offset]); _offset++)
        {
            _skipped++;
        }
    }

    private void Skip(string literal, bool isQuoted)
    {
        foreach (Rune letter in literal.EnumerateRunes().TakeWhile(_ => _offset < text.Length))
        {
            if (!isQuoted && IsSeparator(letter.Value) ? IsSeparator(text[_offset]) : _skipped <= 0)
            {
                _offset += Rune.GetRuneAt(text, _offset).Utf16SequenceLength;
            }
            else
            {
                _skipped--;
            }
        }
    }

    private void ReadField(Match field, bool hasFixedWidth)
    {
        string key = KeyOf(field);
        int start = _offset;
        int Number(int width) => ReadNumber(key, hasFixedWidth ? width : null);

        // A short year means the year with these last digits that is nearest to 2020.
        int Complete(int year) => _offset - start >= 4 ? year : year + year switch
        {
            >= 70 and < 100 => 1900,
            < 520 => 2000,
            _ => 1000,
        };

        (string name, int value) = (key + field.Groups["suffix"].Value.ToUpperInvariant()) switch
        {
            "YYYY" or "YYY" or "YY" or "Y" => ("YYYY", Number(key.Length)),
            "MM" or "DD" or "DDTH" or "MI" or "SS" => (key, Number(2)),
            "HH24" or "HH12" or "HH" => ("HH", Number(2)),
            "MONTH" or "MON" => ("MM", ReadName(key, key == "MON" ? Names.AbbreviatedMonthNames : Names.MonthNames)),
            "DAY" or "DY" => ("D", ReadName(key, key == "DY" ? Names.AbbreviatedDayNames : Names.DayNames)),
            "AM" or "PM" => ("PM", ReadName(key, ["AM", "PM"]) - 1),
            _ => throw TableException.NotSupported(
                $"Cairn's to_date does not support the pattern {field.Value}. Use strptime."),
        };
        if (Get(name) != 0 && Get(name) != value)
        {
            throw Mismatch(key);
        }

        _fields[name] = key is "YYY" or "YY" or "Y" ? Complete(value) : value;
        if (key is "HH" or "HH12")
        {
            _fields.TryAdd("PM", 0);
        }

        _skipped = 0;
        Skip(field.Groups["suffix"].Value, isQuoted: true);
    }

    private int ReadName(string key, string[] names)
    {
        int index = Array.FindIndex(names, name =>
            name.Length > 0 && text.AsSpan(_offset).StartsWith(name, StringComparison.OrdinalIgnoreCase));
        if (index < 0)
        {
            throw Mismatch(key);
        }

        _offset += names[index].Length;
        return index + 1;
    }

    private int ReadNumber(string key, int? width)
    {
        ReadOnlySpan<char> rest = text.AsSpan(_offset, Math.Min(width ?? int.MaxValue, text.Length - _offset));
        int signs = rest is ['+' or '-', ..] ? 1 : 0;
        int length = rest.Length - rest[signs..].TrimStart("0123456789").Length;
        if (length == signs || length < width)
        {
            throw Mismatch(key);
        }

        if (!int.TryParse(rest[..length], InvariantCulture, out int number))
        {
            throw OutOfRange();
        }

        _offset += length;
        return number;
    }

    private int Get(string name) => _fields.GetValueOrDefault(name);

    private long ComputeDay()
    {
        if (_fields.ContainsKey("PM") && Get("HH") is < 1 or > 12)
        {
            throw Mismatch("HH12");
        }

        if (Get("MM") is < 0 or > 12 || Get("DD") is < 0 or > 31
            || Get("HH") is < 0 or > 23 || Get("MI") is < 0 or > 59 || Get("SS") is < 0 or > 59)
        {
            throw OutOfRange();
        }

        int year = Get("YYYY");
        if (year is < 0 or > MaxYear)
        {
            throw TableException.NotSupported($"Cairn's to_date supports only the years 1 to {MaxYear}. Use a cast.");
        }

        // Without a year, a day after the end of its month continues into the next month.
        int month = Math.Max(1, Get("MM"));
        int day = Math.Max(1, Get("DD"));
        long? found = year == 0 ? CivilTime.FindDay(0, month, 1) + day - 1 : CivilTime.FindDay(year, month, day);
        return found ?? throw OutOfRange();
    }
}
