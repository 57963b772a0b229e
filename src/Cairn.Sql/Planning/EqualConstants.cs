using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Sql.Text;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;

namespace Cairn.Sql.Planning;

/// <summary>Finds statements that may have constants which compare as equal but give different results.</summary>
/// <remarks>
/// Purpose: once DuckDB has folded 1 month and 30 days, or 0.0 and -0.0, into constants, it merges projections,
/// aggregates, windows and conditions that differ in nothing else. A false alarm only costs time.
/// </remarks>
internal static class EqualConstants
{
    private const QueryTraits AnyField = QueryTraits.Months | QueryTraits.Days | QueryTraits.Time;

    // A longer text is neither an interval nor a zero.
    private const int MaxLength = 200;

    public static bool MayOccur(QueryTraits traits, IReadOnlyList<JsonElement> parameters)
    {
        foreach (JsonElement value in parameters)
        {
            string? text = value.ValueKind is JsonValueKind.String or JsonValueKind.Number ? $"{value}" : null;
            traits |= text is null ? default : Read(text);
            traits |= traits.HasFlag(QueryTraits.ScaledByParameter) && ParseNumber(text) % 1 is > 0 or < 0 ? AnyField : default;
        }

        // Two intervals can be equal and yet differ only if they use different fields.
        return BitOperations.PopCount((uint)(traits & AnyField)) > 1 || traits.HasFlag(QueryTraits.NegativeZero);
    }

    /// <summary>Casts the floating-point zeros, because DuckDB merges aggregates with equal literals even without its optimizer.</summary>
    public static ParsedSql SeparateZeros(ParsedSql sql)
    {
        SqlNode[] zeros = [.. sql.Tokens.Where(token => token.IsNumber && token.Word.Contains('e') && ParseNumber(token.Text) == 0)];
        SqlEdits edits = new();
        foreach (SqlNode zero in zeros.Length > 1 ? zeros : [])
        {
            edits.Replace(zero.Start, zero.End, " CAST('0' AS DOUBLE) ");
        }

        return edits.ApplyTo(sql);
    }

    /// <summary>Returns the traits of a node that reads no column, without those of its children.</summary>
    public static QueryTraits Classify(JsonObject item, string type) => type switch
    {
        "VALUE_CONSTANT" when TypeOf(item) is "VARCHAR" or "DOUBLE" => Read(item["value"].Field("value")),
        "OPERATOR_CAST" when TypeOf(item) == "INTERVAL" => item["child"].Field("class") switch
        {
            "CONSTANT" when item["child"]!["value"].Field("value") is { Length: > 0 } text =>
                FindFields(text) ?? AnyField,
            "FUNCTION" => FindAppendedUnit(item["child"]!) ?? AnyField,
            _ => QueryTraits.None,
        },
        "FUNCTION" when MayMixFields(item) => AnyField,
        "FUNCTION" when FindFactor(item) is { } factor => ClassifyFactor(factor),
        "FUNCTION" when TruncatesUnsignedLiteral(item) => QueryTraits.None,
        "FUNCTION" => ClassifyCall(item.Field("function_name"), [.. item["children"]!.AsArray().Select(TypeOf)]),
        _ => QueryTraits.None,
    };

    private static QueryTraits ClassifyCall(string name, string[] types) => name switch
    {
        "to_months" or "to_quarters" or "to_years" or "to_decades" or "to_centuries" or "to_millennia" =>
            QueryTraits.Months,
        "to_days" or "to_weeks" => QueryTraits.Days,
        "to_hours" or "to_minutes" or "to_seconds" or "to_milliseconds" or "to_microseconds" => QueryTraits.Time,
        "make_interval" or "age" or "justify_days" or "justify_hours" or "justify_interval" => AnyField,
        "-" or "*" or "/" or "ceil" or "ceiling" or "round" or "trunc"
            when types.Any(type => type is "DOUBLE" or "FLOAT") => QueryTraits.NegativeZero,
        _ => QueryTraits.None,
    };

    /// <summary>DuckDB's parser writes this for the number in INTERVAL 7 DAY.</summary>
    private static bool TruncatesUnsignedLiteral(JsonObject call) =>
        call.Field("function_name") == "trunc" && call["children"] is JsonArray and [{ } cast]
        && cast["child"].Field("class") == "CONSTANT" && cast["child"]!["value"].Field("value") is [>= '0' and <= '9', ..];

    /// <summary>The difference of two times has days and hours, and a fraction of an interval has smaller units.</summary>
    private static bool MayMixFields(JsonObject call) => call["children"] is JsonArray and [{ } left, { } right]
        && call.Field("function_name") switch
        {
            "-" or "subtract" => MayBeTime(left) && MayBeTime(right),
            "/" or "//" or "divide" => IsInterval(left),
            _ => false,
        };

    /// <summary>Returns the number by which a call multiplies an interval, or null for any other call.</summary>
    private static JsonNode? FindFactor(JsonObject call) =>
        call.Field("function_name") is "*" or "multiply" && call["children"] is JsonArray and [{ } left, { } right]
            ? (IsInterval(left) ? right : IsInterval(right) ? left : null)
            : null;

    /// <summary>Only a whole number leaves an interval in its units.</summary>
    private static QueryTraits ClassifyFactor(JsonNode? factor) => factor.Field("class") switch
    {
        "CONSTANT" or "CAST" when TypeOf(factor) is "INTEGER" or [.., 'I', 'N', 'T'] => QueryTraits.None,
        "CAST" => ClassifyFactor(factor!["child"]),
        "PARAMETER" => QueryTraits.ScaledByParameter,
        "FUNCTION" when factor.Field("function_name") is "+" or "-" or "*" =>
            factor!["children"]!.AsArray().Aggregate(QueryTraits.None, (traits, child) => traits | ClassifyFactor(child)),
        _ => AnyField,
    };

    private static bool MayBeTime(JsonNode? node) => node.Field("class") switch
    {
        "CAST" => TypeOf(node) is "DATE" or "VARCHAR" or ['T', 'I', 'M', 'E', ..],
        "CONSTANT" => TypeOf(node) == "VARCHAR" && Read(node!["value"].Field("value")) == QueryTraits.None,
        "FUNCTION" when node.Field("is_operator") == "true" => node!["children"]!.AsArray().Any(MayBeTime),
        _ => !IsInterval(node),
    };

    private static bool IsInterval(JsonNode? node) => TypeOf(node) == "INTERVAL"
        || node.Field("function_name") is ['t', 'o', '_', .., 's'] or "to_millennia"
        || (node.Field("is_operator") == "true" && node!["children"]!.AsArray().Any(IsInterval));

    /// <summary>Recognizes $1 || ' days'. Any further units in the left value count when that value is read.</summary>
    private static QueryTraits? FindAppendedUnit(JsonNode call) =>
        call.Field("function_name") == "||" && call["children"] is JsonArray and [{ } amount, { } suffix]
        && (amount.Field("class") == "CAST" ? amount["child"] : amount).Field("class") is "PARAMETER" or "CONSTANT"
        && suffix["value"].Field("value").Trim() is { Length: > 0 } unit && unit.All(char.IsAsciiLetter)
            ? FindFields($"1 {unit}")
            : null;

    /// <summary>The tree has the types only of casts and of literals.</summary>
    private static string TypeOf(JsonNode? node) => (node!["cast_type"] ?? node["value"]?["type"]).Field("id");

    private static double? ParseNumber(string? text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : null;

    private static QueryTraits Read(string text)
    {
        if (ParseNumber(text) is { } number)
        {
            return number == 0 && double.IsNegative(number) ? QueryTraits.NegativeZero : QueryTraits.None;
        }

        // A date can also be read as an interval of years, months and seconds.
        if (text is [_, _, _, _, '-', _, _, '-', ..])
        {
            return QueryTraits.None;
        }

        bool mayLackUnit = text is [.., >= '0' and <= '9'] && text.Length <= MaxLength && text.Contains(' ');
        return FindFields(text) ?? (mayLackUnit ? FindFields($"{text} decades") : null) ?? QueryTraits.None;
    }

    private static QueryTraits? FindFields(string text)
    {
        try
        {
            return text.Length <= MaxLength && Interval.Find(text) is var (months, days, time)
                ? (months == 0 ? default : QueryTraits.Months) | (days == 0 ? default : QueryTraits.Days)
                    | (time == 0 ? default : QueryTraits.Time)
                : null;
        }
        catch (OverflowException)
        {
            return null;
        }
    }
}
