using Cairn.Tables.Schemas;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Writes the SQL that checks whether a cast keeps the value of a text from a CSV or JSON object.</summary>
/// <remarks>
/// Purpose: DuckDB's casts round numbers, and drop times of day, offsets and nanoseconds without an error.
/// A caller who declares a floating-point or timestamp type accepts the precision of that type.
/// </remarks>
internal static class ExactText
{
    /// <summary>A double keeps every number with this many significant digits.</summary>
    public const int DoubleDigits = 15;

    // Writers need up to this many digits to identify a double, and they differ in the last ones.
    private const int PrintedDigits = 17;

    // No double has more significant digits.
    private const int MaxDigits = 767;

    /// <summary>Returns an expression that is NULL if the text is invalid or would change.</summary>
    public static string TryCast(string text, string type, bool isDeclared)
    {
        string value = $"TRY_CAST({text} AS {type})";
        string? isKept = type switch
        {
            "DOUBLE" when !isDeclared => FitsDouble(text),
            "FLOAT" or "DOUBLE" => $@"isfinite({value}) OR NOT regexp_matches({text}, '\d')",
            "INTEGER" or "BIGINT" => FitsScale(text, value, 0),
            "DATE" => $@"NOT regexp_matches({text}, '\d[T ]+[0:.]*[1-9]')",
            "TIMESTAMP" => $@"NOT regexp_matches({text}, ':[\d.]+ *[-+][0:]*[1-9]')",
            "TIMESTAMP WITH TIME ZONE" when !isDeclared => $@"NOT regexp_matches({text}, '\.\d{{6}}0*[1-9]')",
            _ when ColumnTypes.FindDecimal(type.ToLowerInvariant()) is var (_, scale) => FitsScale(text, value, scale),
            _ => null,
        };
        return isKept is null ? value : $"CASE WHEN {isKept} THEN {value} END";
    }

    /// <summary>A cast that keeps the significant digits keeps the value, because it never moves the point.</summary>
    public static string HasSameDigits(string text, string number) =>
        $"{Digits(text)} = {Digits($"{number}::VARCHAR")}";

    /// <summary>Accepts a text that a writer may have produced from a double.</summary>
    /// <remarks>The first branch decides most values without a regular expression.</remarks>
    public static string FitsDouble(string text)
    {
        string value = $"TRY_CAST({text} AS DOUBLE)";
        string count = $"strlen({Digits(text)})";
        string printed = $"printf('%.*e', least({count}, {MaxDigits})::INTEGER - 1, {value})";
        return $"""
            CASE WHEN strlen({text}) <= CASE WHEN contains({text}, '.') THEN {PrintedDigits + 1} ELSE {DoubleDigits} END
                AND NOT contains(lower({text}), 'e') THEN true
            WHEN {value} = 0 OR NOT isfinite({value}) THEN {count} = 0
            WHEN regexp_matches({text}, '[.eE]') AND {count} <= {PrintedDigits} AND abs({value}) > 1e-307 THEN true
            ELSE {HasSameDigits(text, value)} OR {HasSameDigits(text, printed)} END
            """;
    }

    private static string FitsScale(string text, string value, int scale) =>
        $@"CASE WHEN regexp_matches({text}, '[eE]|\.[\d_]{{{scale + 1}}}') "
        + $"THEN {HasSameDigits(text, value)} ELSE true END";

    private static string Digits(string text) =>
        $@"regexp_extract(replace({text}, '.', ''), '^[^1-9eE]*([1-9](\d*[1-9])?)', 1)";
}
