namespace Cairn.Tables.Schemas;

/// <summary>
/// Finds the columns that identify a row in a table with unique IDs: its primary key, or else the built-in id.
/// </summary>
public static class KeyColumns
{
    /// <summary>
    /// PostgreSQL has the same limit. Data files record the bounds of this many columns, which SERIAL relies on.
    /// </summary>
    public const int MaxCount = 32;

    public static bool Includes(Column column) =>
        column.Id == FixedColumns.Id.Id || column.Rules.KeyPosition is not null;

    public static Column[] Of(IEnumerable<Column> columns) =>
        [.. columns.Where(Includes).OrderBy(column => column.Rules.KeyPosition)];
}
