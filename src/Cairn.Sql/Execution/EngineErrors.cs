using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.Sql.Safety;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Execution;

/// <summary>Classifies DuckDB's errors. Only <see cref="EngineLimits"/> also looks at their texts.</summary>
/// <remarks>
/// Purpose: the type and the subtype of an error decide where they can. DuckDB gives no subtype to most errors of the types Binder and
/// Conversion, so the fixed beginning of the message refines these. A test provokes each of them, so it notices a changed message.
/// </remarks>
internal static class EngineErrors
{
    private static readonly (string Kind, string Pattern, SqlCondition Condition)[] Refinements =
    [
        ("Binder", "(Table|Values list|Subquery) .* does not have a column named|Column .* does not exist on",
            SqlCondition.UndefinedColumn),
        ("Binder", "Referenced column .* not found|Column .* in (EXCLUDE|REPLACE) list not found",
            SqlCondition.UndefinedColumn),
        ("Binder", "Referenced table ", SqlCondition.UndefinedTable),
        ("Binder", "Ambiguous reference to column", SqlCondition.AmbiguousColumn),
        ("Binder", "Ambiguous reference to table", SqlCondition.DuplicateAlias),
        ("Binder", "Cannot compare values|No function matches", SqlCondition.UndefinedFunction),
        ("Binder", "Could not choose a best candidate", SqlCondition.AmbiguousFunction),
        ("Binder", "Cannot (mix|combine|deduce|create a list)|collations are only", SqlCondition.DatatypeMismatch),
        ("Binder", "column .* must appear in the GROUP BY|[A-Za-z ]+ cannot contain aggregates|aggregate function",
            SqlCondition.GroupingError),
        ("Binder", "[A-Za-z ]+ cannot contain window|window function", SqlCondition.WindowingError),
        ("Binder", "Subquery returns|Set operations can only", SqlCondition.SyntaxError),
        ("Binder", "(ORDER|GROUP BY) term out of range|table .* columns available",
            SqlCondition.InvalidColumnReference),
        ("Binder", "LIMIT/OFFSET cannot be negative", SqlCondition.InvalidRowCount),
        ("Catalog", @"\S+ is not an aggregate", SqlCondition.WrongObjectType),
        ("Conversion", "Unimplemented type for cast", SqlCondition.CannotCoerce),
        ("Conversion", "Type .* out of range|Casting value|Could not cast value|Failed to cast decimal",
            SqlCondition.NumericOutOfRange),
        ("Conversion", @"Could not convert string '\s*[-+]?[0-9]+\s*' to U?INT", SqlCondition.NumericOutOfRange),
        ("Conversion", @"Could not convert string ""\s*[-+]?[0-9.]+([eE][-+]?[0-9]+)?\s*"" to DECIMAL",
            SqlCondition.NumericOutOfRange),
        ("Conversion", "invalid (date|timestamp) field format|Could not convert string .* to INTERVAL",
            SqlCondition.InvalidDatetimeFormat),
        ("Conversion", @"time field value out of range: ""(?![0-9]+:)", SqlCondition.InvalidDatetimeFormat),
        ("Conversion", "(date|time|timestamp) field value out of range|Date (and time not in|out of)|Time out of",
            SqlCondition.DatetimeOverflow),
        ("Conversion", "Unknown TimeZone|extract specifier", SqlCondition.InvalidParameterValue),
        ("Conversion", "Could not convert string|Malformed JSON|Invalid (byte|hex)|Type VARCHAR",
            SqlCondition.InvalidText),
        ("Invalid Input", "More than one row returned", SqlCondition.CardinalityViolation),
        ("Invalid Input", "A(COS|SIN) is undefined|input value .* is out of range", SqlCondition.NumericOutOfRange),
        ("Invalid Input", "Could not parse string", SqlCondition.InvalidDatetimeFormat),
        ("Invalid Input", "Malformed JSON", SqlCondition.InvalidText),
        ("Invalid Input", @"missing [)\]]|unexpected \)|no argument for rep|bad repetition|invalid (escape|character class|perl)",
            SqlCondition.InvalidRegularExpression),
        ("Invalid Input", @"Expected [0-9]+ parameters|Values were not provided", SqlCondition.UndefinedParameter),
        ("Not implemented", "Unknown TimeZone", SqlCondition.InvalidParameterValue),
        ("Out of Range", "Cannot create a string of size", SqlCondition.LimitExceeded),
        ("Out of Range", "cannot take logarithm", SqlCondition.InvalidLogarithmArgument),
        ("Out of Range", "cannot take square root", SqlCondition.InvalidPowerArgument),
        ("Out of Range", "Date out of range|Timestamp out of range|Overflow in timestamp|Interval value",
            SqlCondition.DatetimeOverflow),
        ("Syntax", "Invalid escape string|Like pattern must not end", SqlCondition.InvalidEscapeSequence),
    ];

    private const string EarlyAlias = "^Column (\".*\") referenced that exists in the SELECT clause";

    /// <summary>The longest part of a message that is examined. A message can quote a value of any size.</summary>
    private const int MaxExaminedLength = 1_000;

    /// <param name="message">An error as JSON, or in the form "Kind Error: text".</param>
    public static WorkerAnswer Describe(string message)
    {
        JsonObject error = Parse(message);
        string kind = $"{error["exception_type"]}";
        string text = $"{error["exception_message"]}";
        if (kind == "Invalid Input" && SqlFailure.Decode(text) is { } raised)
        {
            return new WorkerAnswer { ErrorKind = WorkerAnswer.OwnError, Message = raised.Message, Condition = raised.Condition };
        }

        if (EngineLimits.Find(text[..Math.Min(text.Length, MaxExaminedLength)]) is { } limit)
        {
            return new() { ErrorKind = WorkerAnswer.OwnError, Message = limit, Condition = SqlCondition.NotSupported };
        }

        // DuckDB also says this of a missing column that is selected under its own name, as in "b AS b".
        Match early = Regex.Match(text[..Math.Min(text.Length, MaxExaminedLength)], EarlyAlias);
        if (kind == "Binder" && early.Success)
        {
            text = $"Referenced column {early.Groups[1].Value} not found in the FROM clause or among the earlier aliases.";
        }

        return new WorkerAnswer
        {
            ErrorKind = kind,
            Message = text,
            Condition = FindBySubtype(error) ?? FindByText(kind, text) ?? OfKind(kind),
            Position = int.TryParse($"{error["position"]}", CultureInfo.InvariantCulture, out int position) ? position : null,
        };
    }

    private static JsonObject Parse(string message)
    {
        try
        {
            return JsonNode.Parse(message[Math.Max(0, message.IndexOf('{'))..])!.AsObject();
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            return message.Split(" Error: ", 2) is [var kind, var text]
                ? new JsonObject { ["exception_type"] = kind, ["exception_message"] = text }
                : new JsonObject { ["exception_type"] = "SQL", ["exception_message"] = message };
        }
    }

    private static SqlCondition? FindBySubtype(JsonObject error) => ($"{error["error_subtype"]}", $"{error["type"]}") switch
    {
        ("COLUMN_NOT_FOUND", _) => SqlCondition.UndefinedColumn,
        ("NO_MATCHING_FUNCTION", _) => SqlCondition.UndefinedFunction,
        ("MISSING_ENTRY", "Table" or "View") => SqlCondition.UndefinedTable,
        ("MISSING_ENTRY", "Schema") => SqlCondition.UndefinedSchema,
        ("MISSING_ENTRY", "Type" or "Collation") => SqlCondition.UndefinedObject,
        ("MISSING_ENTRY", _) => SqlCondition.UndefinedFunction,
        _ => null,
    };

    private static SqlCondition? FindByText(string kind, string text)
    {
        ReadOnlySpan<char> start = text.AsSpan(0, Math.Min(text.Length, MaxExaminedLength));
        foreach ((string _, string pattern, SqlCondition condition) in Refinements.Where(rule => rule.Kind == kind))
        {
            if (Regex.IsMatch(start, $"^(?:{pattern})", RegexOptions.Singleline))
            {
                return condition;
            }
        }

        return null;
    }

    private static SqlCondition OfKind(string kind) => kind switch
    {
        "Parser" or "Syntax" => SqlCondition.SyntaxError,
        "Catalog" => SqlCondition.UndefinedObject,
        "Conversion" => SqlCondition.DataException,
        "Out of Range" or "Decimal" => SqlCondition.NumericOutOfRange,
        "Divide by Zero" => SqlCondition.DivisionByZero,
        "Invalid Input" => SqlCondition.InvalidParameterValue,
        "Mismatch Type" or "Invalid type" => SqlCondition.DatatypeMismatch,
        "Not implemented" or "Missing Extension" or "Extension Autoloading" or "Parameter Not Allowed" => SqlCondition.NotSupported,
        "Parameter Not Resolved" => SqlCondition.IndeterminateType,
        _ => SqlCondition.None,
    };
}
