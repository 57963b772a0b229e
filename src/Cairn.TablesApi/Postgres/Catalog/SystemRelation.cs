namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>A table or view of pg_catalog.</summary>
/// <param name="Name">Its name without the schema.</param>
/// <param name="Columns">
/// The columns, separated by white space. Each is "name:type", "name" for a bigint, or "name=constant". A row supplies the values of the
/// first columns by position, and the remaining columns that are not constants are NULL.
/// </param>
/// <param name="Rows">Null if the relation is always empty.</param>
internal sealed record SystemRelation(string Name, string Columns, Func<CatalogSnapshot, IEnumerable<object?[]>>? Rows = null)
{
    /// <summary>Whether the rows are the same whichever tables exist, so that the tables need not be listed.</summary>
    public bool IsIndependent { get; init; }

    public static object?[] Row(params object?[] values) => values;

    /// <summary>Returns a subquery that reads the rows from a parameter, which holds a JSON array of arrays.</summary>
    public string Select(int parameter)
    {
        string columns = string.Join(", ", Columns.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(SelectColumn));
        return Rows is null
            ? $"(SELECT {columns} WHERE false)"
            : $"(SELECT {columns} FROM (SELECT unnest(from_json(CAST(${parameter} AS VARCHAR), '[[\"VARCHAR\"]]')) AS _row))";
    }

    private string SelectColumn(string column, int index)
    {
        if (column.Split('=') is [var name, var constant])
        {
            return $"{constant} AS {name}";
        }

        string[] parts = column.Split(':');
        return $"{(Rows is null ? "NULL" : $"_row[{index + 1}]")}::{parts.ElementAtOrDefault(1) ?? "bigint"} AS {parts[0]}";
    }
}
