using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Workers;

/// <summary>Finds statements that may have constants which compare as equal but give different results.</summary>
/// <remarks>
/// Purpose: once DuckDB has folded 1 month and 30 days, or 0.0 and -0.0, into constants, it merges projections,
/// aggregates, windows and conditions that differ in nothing else. Only the words of the statement are examined, so an
/// interval that is the difference of two constant timestamps goes unnoticed. A false alarm only costs time.
/// </remarks>
internal static partial class EqualConstants
{
    /// <summary>DuckDB's names for the folding of constants and for the merging of expressions.</summary>
    public const string Optimizers = "expression_rewriter,common_subexpressions";

    // A longer parameter is neither an interval nor a zero.
    private const int MaxParameterLength = 200;

    // The end of an amount that is not zero, or the beginning of a function such as to_days.
    private const string BeforeUnit = @"(?:[1-9][0.]*'?\s*|\)\s*|\bto_)";

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    public static bool MayOccur(QueryJob job)
    {
        string[] texts =
        [
            job.Statement.Sql,
            .. job.Statement.Views.Where(view => !view.View.StartsWith('@')).Select(view => view.Sql),
            .. job.Parameters.Where(value => value.ValueKind is JsonValueKind.String or JsonValueKind.Number)
                .Select(value => value.ToString())
                .Where(text => text.Length <= MaxParameterLength),
        ];

        // Two intervals can be equal and yet differ only if they use different fields.
        Regex[] fields = [Months(), Days(), Time()];
        return fields.Count(field => texts.Any(field.IsMatch)) > 1
            || texts.Any(AnyField().IsMatch)
            || texts.Any(NegativeZero().IsMatch);
    }

    [GeneratedRegex(BeforeUnit + @"(?:y|yrs?|c|decs?|mils?|(?:mon|year|quarter|decade|centur|millenni)\w*)\b", Options)]
    private static partial Regex Months();

    [GeneratedRegex(BeforeUnit + @"(?:d|w|days?|weeks?)\b", Options)]
    private static partial Regex Days();

    [GeneratedRegex(
        BeforeUnit + @"(?:h|m|s|hrs?|[mu]s|(?:hour|min|[mu]?sec|millis|micros)\w*)\b"
        + @"|(?:^|'|[a-z]\s)[-+]?\d+:\d\d|\binterval\s*'[-+]?[\d.]+'(?!\s*(?:day|week|month|year))",
        Options)]
    private static partial Regex Time();

    /// <summary>These functions, ISO 8601 and the form '1-2' for years and months name no unit.</summary>
    [GeneratedRegex(@"\b(?:make_interval|justify_\w+|age)\s*\(|(?:^|')PT?-?\d[\d.]*[YMWDHS]|'-?\d+-\d+[ ']", Options)]
    private static partial Regex AnyField();

    [GeneratedRegex(@"(?<!\w)-0+(?:\.0*)?(?:e[-+]?\d+)?(?![\w.:])", Options)]
    private static partial Regex NegativeZero();
}
