using System.Text.Json;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Schemas;
using static System.Globalization.CultureInfo;
using static System.TimeSpan;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>Converts the cells of a column of the engine's JSON results to PostgreSQL's text format.</summary>
/// <param name="engineType">DuckDB's name of the column's type.</param>
/// <param name="offsetAt">Returns the seconds east of UTC at a time in microseconds since 1970. Null means UTC.</param>
internal sealed class TextValues(string engineType, Func<long, int>? offsetAt)
{
    private readonly int? _scale = ColumnTypes.FindDecimal(engineType.TrimEnd('[', ']').ToLowerInvariant())?.Scale;

    public PostgresType Type { get; } = PostgresType.Of(engineType);

    public static string FormatBytes(ReadOnlySpan<byte> bytes) => $"\\x{Convert.ToHexStringLower(bytes)}";

    /// <summary>Returns the offsets of a zone, or null for UTC. An unknown zone counts as UTC, which shows the same instants.</summary>
    public static Func<long, int>? FindOffsets(string zoneName)
    {
        if (TimeZones.FindOffset(zoneName) is { } offset)
        {
            return offset == Zero ? null : _ => (int)offset.TotalSeconds;
        }

        return ZoneHistory.Find(zoneName) is { } zone ? zone.GetOffset : null;
    }

    public string? Format(JsonElement cell)
    {
        if (cell.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        if (Type.Element is not { } element)
        {
            return Type.Name == "bytea" ? FormatBytes(cell.GetBytesFromBase64()) : Format(Type, TextOf(cell));
        }

        // A list of numbers such as NaN is not valid JSON, so it arrives as a string.
        IEnumerable<string?> items = cell.ValueKind == JsonValueKind.String
            ? ArrayText.Parse($"{{{cell.GetString()![1..^1]}}}")
            : cell.EnumerateArray().Select(item => item.ValueKind == JsonValueKind.Null ? null : TextOf(item));
        return ArrayText.Format(items.Select(item => item is null ? null : FormatElement(element, item)));
    }

    private string TextOf(JsonElement cell) =>
        cell.ValueKind == JsonValueKind.String && engineType != "JSON[]" ? cell.GetString()! : cell.GetRawText();

    /// <summary>DuckDB writes a byte that is not printable as \x and two digits.</summary>
    private static string FormatEscapedBytes(string text)
    {
        List<byte> bytes = [];
        for (int index = 0; index < text.Length; index += text[index] == '\\' ? 4 : 1)
        {
            bytes.Add(text[index] == '\\' ? Convert.FromHexString(text.AsSpan(index + 2, 2))[0] : (byte)text[index]);
        }

        return FormatBytes([.. bytes]);
    }

    /// <summary>In a timestamp, the engine writes 1 BC as the year 0, and 2 BC as the year -1.</summary>
    private static string NameEra(string text)
    {
        int end = text.IndexOf('-', 1);
        int year = int.Parse(text.AsSpan(0, end), InvariantCulture);
        return year > 0 ? text : string.Create(InvariantCulture, $"{1 - year:D4}{text[end..]} BC");
    }

    private string FormatElement(PostgresType type, string text) => type.Name switch
    {
        "bytea" => FormatEscapedBytes(text),
        // In a list, the engine writes a short decimal as it would write a double.
        "numeric" when _scale is { } scale && ExactNumber.Parse(text) is { } number => number.Round(scale).ToString(),
        _ => Format(type, text),
    };

    private string Format(PostgresType type, string text) => type.Name switch
    {
        "bool" => text[..1],
        "int2vector" => text[1..^1].Replace(" ", "").Replace(',', ' '),
        "float8" => FloatText.Format(double.Parse(text, InvariantCulture), isReal: false),
        "float4" => FloatText.Format(float.Parse(text, InvariantCulture), isReal: true),
        "date" or "timestamp" or "timestamptz" when text is not ("infinity" or "-infinity") => FormatTime(type, text),
        "interval" => Interval.Parse(text).ToPostgresText(),
        _ => text,
    };

    private string FormatTime(PostgresType type, string text)
    {
        Func<long, int>? zone = type.Name == "timestamptz" ? offsetAt : null;
        if (zone is null && text is [>= '1' and <= '9', _, _, _, '-', ..] && !text.Contains('('))
        {
            return text.Replace('T', ' ').Replace("Z", "+00");
        }

        CivilTime time = PostgresTimes.Parse(NameEra(text)).Time;
        if (type.Name != "timestamptz")
        {
            return time.ToPostgresText(hasTime: type.Name != "date");
        }

        int offset = zone?.Invoke((time.Day * MicrosecondsPerDay) + time.Microseconds) ?? 0;
        return time.Add(offset * MicrosecondsPerSecond).ToPostgresText(hasTime: true, PostgresTimes.FormatOffset(offset));
    }
}
