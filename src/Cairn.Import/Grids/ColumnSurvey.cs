using System.Globalization;
using Cairn.Tables.Schemas;

namespace Cairn.Import.Grids;

/// <summary>Looks at all cells of a column, and then says what they are and how they are read.</summary>
internal sealed class ColumnSurvey(int index, string name, string? wanted)
{
    private const int LongDigits = 18;
    private const int DoubleDigits = 15;

    private readonly Reading _truths = new();
    private long _values;
    private (long Line, string Text)? _null;
    private (long Line, string Text)? _otherUnit;
    private (long Line, string Text)? _shortYear;
    private (long Line, string Text)? _dotted;
    private string? _unit;
    private (long Line, string Text)? _code;
    private (long Line, string Text)? _possibleCode;
    private long? _emptyLine;
    private long? _trimmedLine;
    private bool _hasOnlyDigits = true;
    private bool _hasFraction;
    private bool _hasTime;
    private bool _lacksZone;
    private bool _hasNanoseconds;
    private bool _isRounded;
    private int _digits;

    public string Name => name;

    public Reading Numbers { get; } = new();

    public Reading Times { get; } = new();

    /// <summary>The declared type, or the one that holds all values. Null while the column has no value.</summary>
    public string? Type => wanted ?? (_values == 0 && _null is null ? null
        : _code is not null ? "string"
        : IsMostly(_truths) ? "boolean"
        : IsMostly(Times) ? (_hasTime ? "timestamptz" : "date")
        : !IsMostly(Numbers) || (_digits > LongDigits && !_hasFraction) ? "string"
        : _digits > DoubleDigits && !_hasFraction ? "long" : "double");

    public bool IsTime => Type is "date" or "timestamp" or "timestamptz";

    public bool IsNumber => Type is "int" or "long" or "float" or "double" || ColumnTypes.FindDecimal(Type ?? "") is not null;

    public void Add(GridRow row)
    {
        Cell cell = row[index];
        string text = cell.Text.Trim();
        _trimmedLine ??= cell.IsTrimmed ? row.Line : null;
        _hasOnlyDigits &= text.Length > 0 && !text.AsSpan().ContainsAnyExceptInRange('0', '9');
        if (wanted == "string" || cell.IsEmpty || CellValues.IsNull(text))
        {
            _emptyLine ??= row.Line;
            _null ??= cell.IsEmpty ? null : (row.Line, text);
            return;
        }

        _values++;
        _code ??= cell.Origin == CellOrigin.Text || CellValues.IsCode(text) ? (row.Line, text) : null;
        _truths.Add(row.Line, text, CellValues.ReadTruth(text), CellValues.ReadTruth(text));
        (string Json, string Unit)? point = CellValues.ReadNumber(text, false);
        (string Json, string Unit)? comma = cell.Origin == CellOrigin.Exact ? point : CellValues.ReadNumber(text, true);
        Numbers.Add(row.Line, text, comma, point);
        CellTime? dayFirst = (point ?? comma) is null ? CellValues.ReadTime(text, true) : null;
        CellTime? monthFirst = (point ?? comma) is null ? CellValues.ReadTime(text, false) : null;
        Times.Add(row.Line, text, dayFirst, monthFirst);
        if ((point ?? comma) is var (json, unit))
        {
            _possibleCode ??= CellValues.MayBeCode(text) ? (row.Line, text) : null;
            _otherUnit ??= (_unit ??= unit) == unit ? null : (row.Line, text);
            _hasFraction |= json.AsSpan().ContainsAny(".e");
            _isRounded = _isRounded || PrecisionNotes.IsRounded(json, wanted == "float" ? "float" : "double");
            _digits = Math.Max(_digits, json.TrimStart('-').Length);
        }
        else if ((dayFirst ?? monthFirst) is { } time)
        {
            (_hasTime, _lacksZone) = (_hasTime || time.HasTime, _lacksZone || time is { HasTime: true, Offset: null });
            _hasNanoseconds |= PrecisionNotes.HasNanoseconds(text);
            _dotted ??= text.IndexOf('.') is 1 or 2 ? (row.Line, text) : null;
            _shortYear ??= time.HasShortYear ? (row.Line, text) : null;
        }
    }

    /// <summary>Refuses the column, or returns what turns its cell of a row into text: for numbers and truth values, JSON.</summary>
    /// <param name="options">What the user has said.</param>
    /// <param name="hasDecimalComma">What the rest of the file suggests.</param>
    /// <param name="isDayFirst">The same.</param>
    /// <param name="notes">Gets what was assumed.</param>
    public Func<GridRow, string?> Decide(ImportOptions options, bool? hasDecimalComma, bool? isDayFirst, List<string> notes)
    {
        (Reading? reading, string kind) = IsNumber ? (Numbers, "number") : IsTime
            ? (Times, "date") : (Type == "boolean" ? _truths : null, "boolean");
        if (reading is null)
        {
            NoteText(notes, options);
            return row => row[index].Text.Length == 0 || (row[index].IsEmpty && name == options.IdColumn) ? null : row[index].Text;
        }

        if ((reading.Misfit ?? (IsNumber ? _otherUnit : null)) is var (line, text))
        {
            throw Problem.At(line, $"{Problem.Show(text)} in the column {name} is not a {kind} like the other values. Fix it, or "
                + (name == options.TimestampColumn
                    ? "set the option timestamp_column to none."
                    : $"set the option types to {name}:string."));
        }

        if (IsTime && options.IsDayFirst is null && _shortYear is var (place, date) && !date.Contains('.') && !char.IsLetter(date[3]))
        {
            throw Problem.At(
                place, $"the year in {Problem.Show(date)} could come first or last. If it comes last, set the option dates to dmy or mdy.");
        }

        if (IsTime && options.IsDayFirst == false && _dotted is var (dottedLine, dotted))
        {
            throw Problem.At(dottedLine, $"{Problem.Show(dotted)} is a date with dots, so its day comes first. "
                + "Set the option dates to dmy, or omit that option.");
        }

        Note(notes, options);
        bool isFirst = IsNumber ? Numbers.Decide(name, options.HasDecimalComma, hasDecimalComma, "the option decimal to comma or point")
            : IsTime && Times.Decide(name, options.IsDayFirst, isDayFirst, "the option dates to dmy or mdy");
        Func<Cell, string, long, string> read = IsNumber ? (cell, value, _) =>
            CellValues.ReadNumber(value, isFirst && cell.Origin != CellOrigin.Exact)!.Value.Json
            : IsTime ? TimeReader(isFirst, options.TimeZone)
            : (_, value, _) => CellValues.ReadTruth(value) == true ? "true" : "false";
        return row =>
            row[index].Text.Trim() is { Length: > 0 } value && !CellValues.IsNull(value) ? read(row[index], value, row.Line) : null;
    }

    /// <summary>A column that is half text is text. One with less has mistakes, which must not turn its numbers into text.</summary>
    private bool IsMostly(Reading reading) => reading.Fitting * 2 > _values;

    private Func<Cell, string, long, string> TimeReader(bool isDayFirst, TimeZoneInfo? zone)
    {
        string type = Type!;
        return (_, value, line) => CellValues.ReadTime(value, isDayFirst)!.Value switch
        {
            { Local.TimeOfDay.Ticks: 0 } time when type == "date" => time.Local.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
            var time => time.In(type == "timestamptz" ? zone : null)?.ToString("O", CultureInfo.InvariantCulture)
                ?? throw Problem.At(line, $"a clock change in {zone!.Id} skips or repeats {Problem.Show(value)}. Add a UTC offset."),
        };
    }

    private void NoteText(List<string> notes, ImportOptions options)
    {
        if (_trimmedLine is { } line)
        {
            notes.Add($"In the column {name}, spaces around values were removed (first on line {line}). Quote values to keep the spaces.");
        }

        if (name == options.IdColumn && _hasOnlyDigits)
        {
            notes.Add(ImportOptions.DescribeNumericIds(name));
        }
    }

    private void Note(List<string> notes, ImportOptions options)
    {
        string?[] assumed =
        [
            _null is var (line, text) ? $"values such as {Problem.Show(text)} on line {line} were read as null" : null,
            !IsNumber || _unit is null or "" ? null : _unit == "%" ? "percentages were divided by 100" : $"the symbol {_unit} was removed",
            IsNumber && _code is var (codeLine, code) ? $"values such as {Problem.Show(code)} on line {codeLine} became numbers" : null,
            IsNumber && wanted is null && _possibleCode is var (likeLine, like)
                ? $"values such as {Problem.Show(like)} on line {likeLine} became numbers; "
                    + $"to keep them as text, set the option types to {name}:string"
                : null,
            name == options.TimestampColumn && _emptyLine is { } empty
                ? $"empty values (first on line {empty}) were set to the time of the load"
                : null,
            IsTime && _shortYear is not null ? "two-digit years were read as 1969 to 2068" : null,
            Type == "timestamptz" && _lacksZone && options.TimeZone is null
                ? "times without a time zone were read as UTC; to use another zone, set the option time_zone"
                : null,
        ];
        notes.AddRange(assumed.OfType<string>().Select(sentence => $"In the column {name}, {sentence}."));
        if (_isRounded && Type is "float" or "double")
        {
            notes.Add(PrecisionNotes.DescribeRounding(name, Type));
        }

        if (_hasNanoseconds && IsTime)
        {
            notes.Add(PrecisionNotes.DescribeCutTimes(name));
        }
    }
}
