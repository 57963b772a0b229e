using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Engine;
using DuckDB.NET.Data;

namespace Cairn.Sql.Execution;

/// <summary>Writes rows as JSON lines or CSV. DuckDB turns every value into text, so that no digit is lost on the way.</summary>
internal sealed partial class ResultWriter
{
    // Up to this length, a whole double is exact as a whole number too.
    private const int ExactWholeLength = 17;

    private static readonly SearchValues<char> QuotedCharacters = SearchValues.Create(",;\t\"\n\r");

    private readonly Stream _file;
    private readonly bool _isCsv;
    private readonly CellKind[] _kinds;
    private readonly byte[][] _starts;
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly Utf8JsonWriter _json;

    public ResultWriter(Stream file, IReadOnlyList<ResultColumn> columns, ResultFormat format)
    {
        (_file, _isCsv, _json) = (file, format == ResultFormat.Csv, new Utf8JsonWriter(_line, JsonText.Writing));
        (CellKind Kind, string Sql)[] cells = [.. columns.Select((column, index) => Choose(column.Type, $"#{index + 1}"))];
        _kinds = [.. cells.Select(cell => cell.Kind)];
        _starts = [.. columns.Select((column, index) => Encoding.UTF8.GetBytes(_isCsv
            ? (index == 0 ? "" : ",")
            : $"{(index == 0 ? '{' : ',')}\"{JsonEncodedText.Encode(column.Name, JsonText.Writing.Encoder)}\":"))];
        Expressions = SqlText.List(cells.Select(cell => cell.Sql));
        if (_isCsv)
        {
            file.Write(Encoding.UTF8.GetBytes(string.Join(',', columns.Select(column => CsvText(column.Name))) + "\n"));
        }
    }

    /// <summary>The select list that gives the texts.</summary>
    public string Expressions { get; }

    public void Write(DuckDBDataReader row)
    {
        _line.ResetWrittenCount();
        for (int index = 0; index < _kinds.Length; index++)
        {
            _line.Write(_starts[index]);
            (string? text, bool isText) = row.IsDBNull(index) ? (null, false) : Finish(row.GetString(index), _kinds[index]);
            if (isText && !_isCsv)
            {
                _json.Reset();
                _json.WriteStringValue(text);
                _json.Flush();
            }
            else
            {
                Encoding.UTF8.GetBytes(text is null ? (_isCsv ? "" : "null") : _isCsv ? CsvText(text) : text, _line);
            }
        }

        _line.Write(_isCsv ? "\n"u8 : "}\n"u8);
        _file.Write(_line.WrittenSpan);
    }

    /// <summary>Returns the SELECT to write as Parquet. DuckDB would store an integer of 128 bits as a double.</summary>
    public static string SelectForParquet(string select, IReadOnlyList<ResultColumn> columns)
    {
        string casts = SqlText.List(columns.Where(column => column.Type is "HUGEINT" or "UHUGEINT")
            .Select(column => $"{SqlText.Name(column.Name)}::DECIMAL(38,0) AS {SqlText.Name(column.Name)}"));
        return casts.Length == 0 ? select : $"SELECT * REPLACE ({casts}) FROM ({select})";
    }

    /// <summary>Returns the SQL that turns a value of this type into text, and the kind of that text.</summary>
    public static (CellKind Kind, string Sql) Choose(string type, string value)
    {
        string Time(string? timestamp = null, string fraction = "%f") => $"CASE WHEN isfinite({value}) "
            + $"THEN strftime({timestamp ?? $"make_timestamp(epoch_us({value}))"}, '%Y-%m-%dT%H:%M:%S.{fraction}') "
            + $"ELSE {value}::VARCHAR END";
        return type switch
        {
            // The function to_json would parse the value again, and round its numbers.
            "JSON" => (CellKind.Json, $"{value}::VARCHAR"),
            _ when NestedType().IsMatch(type) => (CellKind.Json, $"to_json({value})::VARCHAR"),
            _ when PlainType().IsMatch(type) => (CellKind.Plain, $"{value}::VARCHAR"),
            "DOUBLE" or "FLOAT" => (CellKind.Floating, $"{value}::VARCHAR"),
            "TIMESTAMP WITH TIME ZONE" => (CellKind.UtcTime, Time()),
            "TIMESTAMP" or "TIMESTAMP_S" or "TIMESTAMP_MS" => (CellKind.LocalTime, Time()),
            "TIMESTAMP_NS" => (CellKind.LocalTime, Time(value, "%n")),
            "BLOB" => (CellKind.Text, $"to_base64({value})"),
            _ => (CellKind.Text, $"{value}::VARCHAR"),
        };
    }

    /// <summary>JSON has no NaN and no infinity, so these become texts.</summary>
    private (string Text, bool IsText) Finish(string text, CellKind kind) => (kind, text) switch
    {
        (CellKind.Plain, ['.', ..]) => ($"0{text}", false),
        (CellKind.Plain, ['-', '.', ..]) => ($"-0{text[1..]}", false),
        (CellKind.Floating, "nan" or "-nan") => ("NaN", true),
        (CellKind.Floating, "inf" or "-inf") => ($"{text[..^3]}Infinity", true),
        (CellKind.Floating, [.., '.', '0']) when text.Length <= ExactWholeLength => (text[..^2], false),
        (CellKind.Plain or CellKind.Floating, _) => (text, false),
        (CellKind.UtcTime or CellKind.LocalTime, [.., not 'y']) =>
            (text.TrimEnd('0').TrimEnd('.') + (kind == CellKind.UtcTime ? "Z" : ""), true),
        // The space tells the JSON value null from SQL's NULL, for readers that keep the two apart.
        (CellKind.Json, _) when !_isCsv && text.AsSpan().Trim() is "null" => ("null ", false),
        (CellKind.Json, _) when IsJson(text) => (text.Replace('\n', ' ').Replace('\r', ' '), false),
        _ => (text, true),
    };

    private static bool IsJson(string text)
    {
        try
        {
            JsonDocument.Parse(text).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>An apostrophe keeps a spreadsheet from running a text as a formula. An empty text has quotes, and null has none.</summary>
    /// <remarks>A spreadsheet may also trim a cell, or split it at a semicolon or a tab, before it looks for a formula.</remarks>
    private static string CsvText(string text)
    {
        bool isFormula = text is ['+' or '-' or '@' or '\t' or '\r', ..] || text.AsSpan().TrimStart() is ['=', ..];
        if (isFormula && !double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _))
        {
            text = $"'{text}";
        }

        return text.Length == 0 || text.AsSpan().ContainsAny(QuotedCharacters) ? SqlText.Name(text) : text;
    }

    [GeneratedRegex(@"^VARIANT$|^(STRUCT|MAP|UNION)\(|\]$")]
    private static partial Regex NestedType();

    [GeneratedRegex(@"^(BOOLEAN|U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)|BIGNUM|DECIMAL\(.*\))$")]
    private static partial Regex PlainType();
}
