using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Primitives.Codecs;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.Tables.Syntax;
using static System.Globalization.CultureInfo;

namespace Cairn.Tables.Queries;

/// <summary>Passes each number parameter that is not a BIGINT as text, with a cast to a type that keeps all its digits.</summary>
/// <remarks>
/// Purpose: DuckDB's driver would bind such a number as a double, and would round it where the statement compares it with an integer.
/// Neither DOUBLE nor DECIMAL suits every statement, because DuckDB's conversions between them can change the last digits.
/// </remarks>
internal static class ExactNumbers
{
    // DuckDB converts a decimal to the nearest double only if a double holds both its digits and its power of ten exactly.
    private const int SafeDigits = 15;
    private const double MinSafe = 1e-7;
    private const double MaxSafe = 1e15;

    public static QueryJob Bind(QueryJob job)
    {
        if (!job.Parameters.Any(NeedsType))
        {
            return job;
        }

        string sql = StatementParser.NumberParameters(job.Statement.Sql);
        Match[] tokens = [.. SqlTokens.Split(sql)];
        HashSet<string> types = ListTypes(job);
        JsonElement[] values = [.. job.Parameters];
        StringBuilder typed = new();
        int copied = 0;
        foreach ((int index, Match token) in tokens.Index())
        {
            if (token.Value is not ['$', .. var digits] || !int.TryParse(digits, InvariantCulture, out int number)
                || !NeedsType(job.Parameters.ElementAtOrDefault(number - 1)))
            {
                continue;
            }

            string text = job.Parameters[number - 1].GetRawText();
            values[number - 1] = JsonSerializer.SerializeToElement(text);
            if (!IsCast(tokens, index))
            {
                string type = ChooseType(text, types) ?? throw TableException.Invalid(
                    $"The number in {token} could lose digits. Choose its type with a cast, such as {token}::DOUBLE or "
                    + $"{token}::DECIMAL(38,18).");
                typed.Append(sql, copied, token.Index - copied).Append(InvariantCulture, $"CAST({token} AS {type})");
                copied = token.Index + token.Length;
            }
        }

        return job with { Statement = job.Statement with { Sql = typed.Append(sql.AsSpan(copied)).ToString() }, Parameters = values };
    }

    private static bool NeedsType(JsonElement value) => value.ValueKind == JsonValueKind.Number && !value.TryGetInt64(out _);

    /// <summary>Returns the types that the statement names, directly or through a column, without their precision.</summary>
    private static HashSet<string> ListTypes(QueryJob job)
    {
        if (job.Objects.Count > 0)
        {
            // The columns of objects are not known before they are fetched.
            return ["decimal", "double"];
        }

        HashSet<string> words = job.Statement.Views.Select(view => view.Sql).Append(job.Statement.Sql).SelectMany(SqlTokens.Split)
            .Select(token => token.Value.Trim('"'))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        IEnumerable<Column> named = job.Scans.SelectMany(scan => scan.Columns).Where(column => words.Contains(column.Name));
        HashSet<string> types = [.. named.Select(column => column.Type.Split('(')[0])];
        if (words.Overlaps(["decimal", "numeric"]))
        {
            types.Add("decimal");
        }

        if (words.Overlaps(["double", "float8"]))
        {
            types.Add("double");
        }

        return types;
    }

    /// <summary>Recognizes $1::type and CAST($1 AS type), the latter also with parentheses around the parameter.</summary>
    private static bool IsCast(Match[] tokens, int index)
    {
        string? At(int offset) => tokens.ElementAtOrDefault(index + offset)?.Value.ToLowerInvariant();
        int distance = 1;
        while (At(-distance) == "(" && At(distance) == ")")
        {
            distance++;
        }

        return At(1) == "::" || (At(-distance - 1), At(-distance), At(distance)) is ("cast" or "try_cast", "(", "as");
    }

    /// <summary>Returns null if no type is certain to keep the value.</summary>
    private static string? ChooseType(string number, HashSet<string> types)
    {
        // Clients print a double either in its shortest form or with 17 digits.
        double nearest = double.Parse(number, InvariantCulture);
        string digits = DigitsOf(number);
        if (digits != DigitsOf(nearest.ToString(InvariantCulture)) && digits != DigitsOf(nearest.ToString("G17", InvariantCulture)))
        {
            return SqlTypes.FindForNumber(number);
        }

        if (!types.Contains("decimal"))
        {
            return "DOUBLE";
        }

        bool suitsBoth = digits.Length <= SafeDigits && Math.Abs(nearest) is 0 or (>= MinSafe and <= MaxSafe);
        return suitsBoth || !types.Contains("double") ? SqlTypes.FindForNumber(number) : null;
    }

    private static string DigitsOf(string number) => string.Concat(number.Split('e', 'E')[0].Where(char.IsAsciiDigit)).Trim('0');
}
