using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>Matches the values of a statement to the columns of the table that it changes, and supplies the missing values.</summary>
/// <param name="state">The table.</param>
/// <param name="columns">Its columns, which may include some that exist only in its log.</param>
/// <param name="alias">The alias that the statement gives the table, as SQL text.</param>
/// <param name="parameters">The values of the statement's parameters, if they are known.</param>
internal sealed class TargetTable(TableState state, IReadOnlyList<Column> columns, string? alias, IReadOnlyList<JsonElement> parameters)
{
    private readonly bool _hasAmbiguousText = parameters.Any(ByteaText.IsAmbiguous);

    public IReadOnlyList<Column> Columns => columns;

    public TableSettings Settings => state.Settings;

    /// <summary>The entry of a FROM clause that provides the rows together with their places.</summary>
    public string From => $"{SqlText.QualifiedName(TableReference.TargetOf(state.Name).View)}{(alias is null ? "" : $" AS {alias}")}";

    /// <summary>The name that qualifies the columns of <see cref="From"/>.</summary>
    public string Qualifier => alias ?? SqlText.Name(state.Name.Table);

    /// <summary>Returns the column of each value in a new row.</summary>
    /// <param name="names">The statement's column list, or null if it has none.</param>
    /// <param name="valueCount">The number of values in the row.</param>
    public IReadOnlyList<Column> MatchInserted(IReadOnlyList<string>? names, int valueCount)
    {
        if (names is null && valueCount == columns.Count)
        {
            return columns;
        }

        string[] declared = state.Metadata.Properties.GetValueOrDefault(TableProperties.Declared)?.Split(' ') ?? [];
        Column[] matched = names is null
            ? [.. columns.Where(column => !FixedColumns.IsReserved(column.Name) || declared.Contains(column.Name))]
            : Match(names);
        return matched.Length == valueCount ? matched : throw TableException.Invalid(
            $"The number of values ({valueCount}) differs from the number of columns. List one column for each value, "
            + "as in INSERT INTO t (a, b) VALUES (1, 2).");
    }

    public IReadOnlyList<Column> MatchUpdated(IReadOnlyList<string> names) => Settings.HasUniqueIds && names.Contains(FixedColumns.Id.Name)
        ? throw TableException.Invalid("UPDATE cannot change IDs in a table with unique_id. Write a new row and delete the old one.")
        : Match(names);

    /// <summary>Returns an expression of the column's type. A missing value, like the keyword DEFAULT, yields the default.</summary>
    public string Cast(Column column, string? value)
    {
        bool isDefault = value is null || value.Equals("default", StringComparison.OrdinalIgnoreCase);
        string cast = $"CAST(({(isDefault ? DefaultOf(column) : value)}) AS {SqlText.Type(column.Type)})";
        if (isDefault || column.Type != "binary" || !_hasAmbiguousText)
        {
            return cast;
        }

        return $"CASE WHEN typeof(({value})) = 'VARCHAR' AND regexp_matches(({value})::VARCHAR, {SqlText.Text(ByteaText.Pattern)}) "
            + $@"THEN error('Text such as \x4142 is ambiguous in a binary column. Cast the parameter, or use unhex.') ELSE {cast} END";
    }

    private Column[] Match(IReadOnlyList<string> names)
    {
        if (names.CountBy(name => name).FirstOrDefault(pair => pair.Value > 1).Key is { } repeated)
        {
            throw TableException.Invalid($"The column {repeated} is specified more than once.");
        }

        return [.. names.Select(name => columns.FirstOrDefault(column => column.Name == name)
            ?? throw TableException.Invalid($"The table {state.Name} has no column \"{name}\". Add it with ALTER TABLE."))];
    }

    private string DefaultOf(Column column)
    {
        if (column.Id != FixedColumns.Id.Id)
        {
            return column == FixedColumns.Timestamp ? "now()" : "NULL";
        }

        return IdSql.FindGenerator(Settings, column.Type)
            ?? throw TableException.Invalid($"SQL cannot generate IDs for the table {state.Name}. Specify a value for the column id.");
    }
}
