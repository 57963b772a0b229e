using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Engine;

/// <summary>Writes the SQL that enforces a table's rules on the rows of a change.</summary>
internal static class RowChecks
{
    private const int TermsPerGroup = 32;

    /// <summary>Wraps the job's query in a SELECT that fails on the first invalid value.</summary>
    public static string Select(ChangeJob job)
    {
        string[] cells = [.. job.Columns.Select(column => Check(column, job)), .. job.OtherColumns];
        return $"SELECT {SqlText.List(cells)} FROM (\n{job.Query.Statement.Sql}\n)";
    }

    /// <summary>Returns an expression for the bytes in the text and binary columns of a row.</summary>
    public static string SumSizes(IReadOnlyList<Column> columns)
    {
        IEnumerable<string> sizes = columns.Where(column => column.Type is "string" or "binary")
            .Select(column => $"coalesce({(column.Type == "string" ? "strlen" : "octet_length")}({SqlText.Name(column.Name)}), 0)");

        // The terms are grouped, because DuckDB limits the depth of an expression.
        return string.Join(" + ", sizes.Append("0").Chunk(TermsPerGroup).Select(group => $"({string.Join(" + ", group)})"));
    }

    private static string Check(Column column, ChangeJob job)
    {
        string name = SqlText.Name(column.Name), value = $"{name}::{SqlText.Type(column.Type)}";
        if (column == FixedColumns.Timestamp && job.Timestamp is { } time)
        {
            return $"make_timestamptz({TimeText.ToMicroseconds(time)}) AS {name}";
        }

        if (!column.IsRequired)
        {
            return $"{value} AS {name}";
        }

        List<string> cases = job.Kind == ChangeKind.Merge ? [$"WHEN NOT {ChangeJob.KeptColumn} THEN NULL"] : [];
        cases.Add(Refuse($"{value} IS NULL", $"The column {column.Name} cannot be null.", SqlCondition.NotNullViolation));
        if (column == FixedColumns.Timestamp)
        {
            cases.Add(Refuse(
                $"coalesce(year({value}), 0) NOT BETWEEN 1 AND 9999",
                "A timestamp must be within the years 1 to 9999.",
                SqlCondition.DatetimeOverflow));
        }
        else if (column.Id == FixedColumns.Id.Id && job.Kind != ChangeKind.Update)
        {
            if (job.Kind == ChangeKind.Merge)
            {
                // The remaining rules apply only to inserted rows.
                cases.Add($"WHEN {ScanSql.File} IS NOT NULL THEN {value}");
            }

            cases.Add(CheckSize(job.Columns));
            cases.AddRange(job.IdRules is { } rules ? CheckId($"{name}::VARCHAR", rules) : []);
        }

        return $"CASE {string.Join(' ', cases)} ELSE {value} END AS {name}";
    }

    private static string CheckSize(IReadOnlyList<Column> columns) => Refuse(
        $"{SumSizes(columns)} > {TableLimits.RowBytes}",
        $"A row must not exceed {TableLimits.RowBytes >> 20} MiB. Store large values as S3 objects.",
        SqlCondition.LimitExceeded);

    /// <summary>The same rules that RowIds applies to the rows of the log.</summary>
    private static IEnumerable<string> CheckId(string id, TableSettings rules)
    {
        int maxLength = rules.IdMaxLength > 0 ? rules.IdMaxLength : TableLimits.IdLength;
        yield return Refuse($"length({id}) NOT BETWEEN 1 AND {maxLength}", $"An ID must have 1 to {maxLength} characters.");
        yield return Refuse($@"regexp_matches({id}, '[\p{{Cc}}\x{{FFFD}}]')", "An ID must be text without control characters.");
        if (rules.IdAllowedCharacters is { Length: > 0 } allowed)
        {
            yield return Refuse(
                $"translate({id}, {SqlText.Text(allowed)}, '') <> ''", $"IDs in this table may contain only these characters: {allowed}");
        }

        if (rules.IdPattern is { Length: > 0 } pattern)
        {
            yield return Refuse(
                $"NOT regexp_matches({id}, {SqlText.Text(pattern)})", $"IDs in this table must match the pattern {pattern}");
        }
    }

    private static string Refuse(string test, string problem, SqlCondition condition = SqlCondition.CheckViolation) =>
        $"WHEN {test} THEN {SqlFailure.Raise(condition, problem)}";
}
