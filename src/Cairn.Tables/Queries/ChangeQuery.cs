using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Queries;

/// <summary>A statement that changes rows, translated into a SELECT of those rows.</summary>
/// <remarks>Invariant: the whole SELECT is inspected and authorized afterwards, so safety does not depend on this translation.</remarks>
/// <param name="Kind">Determines the columns of the SELECT.</param>
/// <param name="Sql">The SELECT.</param>
internal sealed record ChangeQuery(ChangeKind Kind, string Sql)
{
    public const string Source = "\"cairn source\"";

    private const string Places = $"{ChangeJob.FileColumn}, {ChangeJob.PositionColumn}";
    private const string Row = "\"cairn.row\"";

    // Each clause becomes an expression for every column of the table.
    private const int MaxMergeClauses = 32;

    /// <summary>The statement as a MERGE, if it is one or has ON CONFLICT.</summary>
    public Command.Merge? Merge { get; private init; }

    public bool AddsRows { get; private init; }

    /// <summary>The statement specifies the ids of new rows.</summary>
    public bool SuppliesIds { get; private init; }

    /// <summary>The SELECT has no timestamp column, because all rows get the current time.</summary>
    public bool OmitsTimestamp { get; private init; }

    public static ChangeQuery Of(Command.Delete delete, TargetTable table, IReadOnlyList<CarriedColumn> carried)
    {
        string select = delete.Sources is null
            ? $"SELECT {(delete.Returning is null ? Places : "*")} FROM {table.From}"
            : SelectJoined(delete, table, [], carried);
        return new(ChangeKind.Delete, With(delete) + select + Where(delete.Condition));
    }

    public static ChangeQuery Of(Command.Update update, TargetTable table, IReadOnlyList<CarriedColumn> carried)
    {
        Dictionary<Column, string> cells = table.MatchUpdated(update.Columns).Zip(update.Values).ToDictionary(
            pair => pair.First, pair => $"{table.Cast(pair.First, pair.Second)} AS {SqlText.Name(pair.First.Name)}");
        string select = update.Sources is null
            ? $"SELECT * REPLACE ({SqlText.List(cells.Values)}) FROM {table.From}"
            : SelectJoined(update, table, cells, carried);
        return new(ChangeKind.Update, With(update) + select + Where(update.Condition));
    }

    /// <param name="insert">The statement.</param>
    /// <param name="table">Its table.</param>
    /// <param name="selected">The names of the columns of its query, or null if it has VALUES.</param>
    public static ChangeQuery Of(Command.Insert insert, TargetTable table, IReadOnlyList<string>? selected)
    {
        IReadOnlyList<Column> given = table.MatchInserted(insert.Columns, (selected ?? insert.Rows![0]).Count);

        // The name of an expression changes when the engine gives one of its constants or parameters an exact type.
        bool hasNames = selected?.Any(name => name.AsSpan().ContainsAny("$'(.") || name is [>= '0' and <= '9' or '-', ..]) == false;
        string[] names = [.. hasNames ? selected!.Select(SqlText.Name) : given.Select((_, index) => $"col{index}")];
        string alias = hasNames || selected is null ? Source : $"{Source}({SqlText.List(names)})";
        Dictionary<Column, string> values = given.Zip(names, (column, name) => (column, $"{Source}.{name}")).ToDictionary();
        bool omitsTimestamp = insert.OnConflict is null && !values.ContainsKey(FixedColumns.Timestamp);
        IEnumerable<string> cells = table.Columns
            .Where(column => !omitsTimestamp || column != FixedColumns.Timestamp)
            .Select(column => $"{table.Cast(column, values.GetValueOrDefault(column))} AS {SqlText.Name(column.Name)}");
        string rows = $"SELECT {SqlText.List(cells)} FROM ({insert.Query ?? ListValues(insert.Rows!, given, table)}) AS {alias}";
        ChangeQuery query = insert.OnConflict is null
            ? new(ChangeKind.Insert, With(insert) + rows)
            : Of(ToMerge(insert, rows, table) with { With = insert.With }, table);
        return query with { AddsRows = true, SuppliesIds = HasId(given), OmitsTimestamp = omitsTimestamp };
    }

    /// <summary>Each kind of match has its own join, so that its expressions see only the tables that they may refer to.</summary>
    public static ChangeQuery Of(Command.Merge merge, TargetTable table, string matchGuard = "")
    {
        if (merge.Clauses.Count > MaxMergeClauses)
        {
            throw TableException.LimitExceeded(
                $"A MERGE can have at most {MaxMergeClauses} WHEN clauses. Combine some of them with CASE.");
        }

        string source = $"{Source} AS {SqlText.Name(merge.SourceAlias)}";
        IEnumerable<string> branches = merge.Clauses.GroupBy(clause => clause.Match).Select(clauses =>
        {
            string from = clauses.Key switch
            {
                MergeMatch.Matched => $"{Places} FROM {table.From} JOIN {source}",
                MergeMatch.NotMatchedBySource => $"{Places} FROM {table.From} ANTI JOIN {source}",
                _ => $"NULL::INTEGER AS {ChangeJob.FileColumn}, NULL::BIGINT AS {ChangeJob.PositionColumn} "
                    + $"FROM {source} ANTI JOIN {table.From}",
            };
            IEnumerable<string> cases = clauses.Select(clause => $"WHEN ({clause.Condition ?? "true"}) THEN {PackRow(clause, table)}");
            string guard = clauses.Key == MergeMatch.Matched ? matchGuard : "";
            return $"SELECT CASE {guard} {string.Join(' ', cases)} END AS {Row}, {from} ON ({merge.Condition})";
        });
        string sql = $"{WithSource(merge)} SELECT unnest({Row}), {Places} "
            + $"FROM ({string.Join(" UNION ALL ", branches)}) WHERE {Row}.{ChangeJob.KeptColumn} IS NOT NULL";
        MergeClause[] inserts = [.. merge.Clauses.Where(clause => clause.Action == ChangeKind.Insert)];
        return new(ChangeKind.Merge, sql)
        {
            Merge = merge,
            AddsRows = inserts.Length > 0,
            SuppliesIds = inserts.Any(clause => HasId(table.MatchInserted(clause.Columns, clause.Values.Count))),
        };
    }

    /// <summary>Returns a WITH clause that defines <see cref="Source"/> after the statement's own names.</summary>
    public static string WithSource(Command.Merge merge) =>
        $"{(merge.With is null ? "WITH" : $"{merge.With},")} {Source} AS MATERIALIZED ({merge.Source})";

    private static string With(Command.Change change) => change.With is null ? "" : $"{change.With} ";

    /// <summary>As in PostgreSQL, a row that matches several source rows is changed once, by any one of them.</summary>
    private static string SelectJoined(
        Command.Change change, TargetTable table, Dictionary<Column, string> assigned,
        IReadOnlyList<CarriedColumn> carried)
    {
        // A source in another namespace can have the table's name.
        string own = change.Alias ?? SqlText.Table(change.Table);
        string places = $"{own}.{ChangeJob.FileColumn}, {own}.{ChangeJob.PositionColumn}";
        IReadOnlyList<Column> columns = change is Command.Delete { Returning: null } ? [] : table.Columns;
        string[] cells =
        [
            .. columns.Select(column => assigned.GetValueOrDefault(column) ?? $"{own}.{SqlText.Name(column.Name)}"),
            .. carried.Select((item, index) =>
                $"{SqlText.Name(item.Source)}.{SqlText.Name(item.Column.Name)} AS {CarriedColumn.NameAt(index)}"),
            places,
        ];

        // The table comes last, because DuckDB lets a subquery refer to the tables before it, and PostgreSQL does not.
        return $"SELECT DISTINCT ON ({places}) {SqlText.List(cells)} FROM {change.Sources}, {table.From}";
    }

    /// <summary>Returns a struct with the new values of a row and KeptColumn, which is null if the clause does nothing.</summary>
    private static string PackRow(MergeClause clause, TargetTable table)
    {
        IReadOnlyList<Column> given = clause.Action == ChangeKind.Insert
            ? table.MatchInserted(clause.Columns, clause.Values.Count)
            : table.MatchUpdated(clause.Columns!);
        Dictionary<Column, string> values = given.Zip(clause.Values).ToDictionary();
        IEnumerable<string> fields = table.Columns.Select(column => $"{SqlText.Name(column.Name)} := " + clause.Action switch
        {
            ChangeKind.Update when !values.ContainsKey(column) => $"{table.Qualifier}.{SqlText.Name(column.Name)}",
            ChangeKind.Update or ChangeKind.Insert => table.Cast(column, values.GetValueOrDefault(column)),
            _ => table.Cast(column, "NULL"),
        });
        string isKept = clause.Action switch
        {
            null => "NULL::BOOLEAN",
            ChangeKind.Delete => "false",
            _ => "true",
        };
        return $"struct_pack({SqlText.List(fields)}, {ChangeJob.KeptColumn} := {isKept})";
    }

    private static Command.Merge ToMerge(Command.Insert insert, string rows, TargetTable table)
    {
        if (!table.Settings.HasUniqueIds)
        {
            throw TableException.Invalid(
                insert.ConflictColumns is null ? SqlCondition.NotSupported : SqlCondition.InvalidColumnReference,
                $"ON CONFLICT needs a primary key, and the table {insert.Table} has none. Use MERGE instead.");
        }

        MergeClause add = new(MergeMatch.NotMatchedByTarget, null, ChangeKind.Insert)
        {
            Columns = null,
            Values = [.. table.Columns.Select(column => $"excluded.{SqlText.Name(column.Name)}")],
        };
        string[] key = [.. table.Key.Select(column => SqlText.Name(column.Name))];
        string condition = string.Join(" AND ", key.Select(name => $"{table.Qualifier}.{name} = excluded.{name}"));
        return insert.OnConflict is { Action: not null } update
            ? new(insert.Table, rows, "excluded", condition, [update, add])
            : new(insert.Table, $"SELECT DISTINCT ON ({SqlText.List(key)}) * FROM ({rows})", "excluded", condition, [add]);
    }

    /// <summary>Casts each value separately. DuckDB would otherwise first convert a column's values to one type, which can round.</summary>
    private static string ListValues(IReadOnlyList<IReadOnlyList<string>> rows, IReadOnlyList<Column> columns, TargetTable table) =>
        rows.All(row => row.Count == columns.Count)
            ? "VALUES " + SqlText.List(rows.Select(row => $"({SqlText.List(columns.Zip(row, table.Cast))})"))
            : throw TableException.Invalid(SqlCondition.SyntaxError, "All rows of VALUES must have the same number of values.");

    private static bool HasId(IReadOnlyList<Column> columns) => columns.Any(column => column.Id == FixedColumns.Id.Id);

    private static string Where(string? condition) => condition is null ? "" : $" WHERE ({condition})";
}
