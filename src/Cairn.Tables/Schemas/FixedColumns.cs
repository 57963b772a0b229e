namespace Cairn.Tables.Schemas;

/// <summary>The columns that Cairn itself gives a table, unless the table is exact.</summary>
public static class FixedColumns
{
    /// <summary>The name of the column for values that do not fit their own: a JSON object. It is added with the first of them.</summary>
    public const string Rest = "_rest";

    public static Column Id { get; } = new(1, "id", "string", IsRequired: true);

    public static Column Timestamp { get; } = new(2, "timestamp", "timestamptz", IsRequired: true);

    /// <summary>False for the columns of an exact table, which never uses the field IDs of id and timestamp.</summary>
    public static bool AreIn(IEnumerable<Column> columns) => columns.Contains(Timestamp);

    /// <summary>Whether a payload cannot have a column of this name. DuckDB gives the last three a meaning of its own.</summary>
    public static bool IsReserved(string name) =>
        name is "id" or "timestamp" or Rest or "file_index" or "file_row_number" or "__duckdb_field_id";
}
