using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Definitions;

/// <summary>Chooses the column by which the rows of an exact table expire.</summary>
/// <remarks>Invariant: the choice is stored as a field ID, so adding or renaming columns never changes it.</remarks>
internal static class RetentionColumns
{
    /// <summary>Returns the settings with the field ID of the column, if they need one.</summary>
    public static TableSettings Bind(TableSettings settings, IReadOnlyList<Column> columns)
    {
        string? name = settings.RetentionColumn;
        if (FixedColumns.AreIn(columns))
        {
            if (name is not null)
            {
                throw TableException.Invalid(
                    "Only an exact table has a retention_column. The rows of this table expire by their timestamp.");
            }

            return settings;
        }

        if (name is null && (settings.RetentionDays == 0 || settings.RetentionFieldId is not null))
        {
            return settings;
        }

        Column[] candidates = [.. columns.Where(column => column.Type is "date" or "timestamp" or "timestamptz"
            && (name is null || ColumnName.Fold(name) == ColumnName.Fold(column.Name)))];
        if (candidates is not [var only])
        {
            throw TableException.Invalid(
                SqlCondition.InvalidParameterValue,
                "Set retention_column to the DATE, TIMESTAMP or TIMESTAMPTZ column by which rows expire.");
        }

        return settings with { RetentionFieldId = only.Id };
    }

    public static Column? Find(TableSettings settings, IEnumerable<Column> columns) =>
        columns.FirstOrDefault(column => column.Id == settings.RetentionFieldId);

    public static void DemandKept(TableState table, IEnumerable<Column> next)
    {
        if (table.Settings.RetentionDays > 0 && Find(table.Settings, table.Metadata.Columns) is { } column
            && Find(table.Settings, next) is null)
        {
            throw TableException.NotSupported(
                $"Rows expire by the column {column.Name}. Change retention_column or set retention_days to 0 first.");
        }
    }

    public static Task RequireVersionAsync(
        TableCore core, TableSettings settings, CancellationToken cancellationToken) =>
        settings.RetentionFieldId is null
            ? Task.CompletedTask
            : core.Parts.RequireFullExactTablesAsync("the retention of an exact table", cancellationToken);
}
