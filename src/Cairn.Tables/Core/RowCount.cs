using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Core;

/// <summary>Counts rows in some of a table's files.</summary>
internal static class RowCount
{
    /// <param name="core">Has the engine.</param>
    /// <param name="table">The table.</param>
    /// <param name="rows">The SQL after FROM. It is not checked, so it must have no text of a user.</param>
    /// <param name="columns">The names of the columns that it reads.</param>
    /// <param name="files">The files that the table's name stands for.</param>
    /// <param name="cancellationToken">Stops the query.</param>
    public static async Task<long> ReadAsync(
        TableCore core, TableState table, string rows, IEnumerable<string> columns, ScanFile[] files,
        CancellationToken cancellationToken)
    {
        Statement statement = new(
            $"SELECT count(*) AS total FROM {rows}",
            [TableReference.Of(table.Name)],
            [.. columns.Select(name => name.ToLowerInvariant())],
            IsRepeatable: false);
        QueryJob job = new(statement, [new TableScan(table.Id, table.Metadata.Columns, files, [], false)], []);
        using QueryOutput output = await core.Parts.Engine.QueryAsync(job, cancellationToken);
        using JsonDocument row = await JsonDocument.ParseAsync(output.Content, cancellationToken: cancellationToken);
        return row.RootElement.GetProperty("total").GetInt64();
    }
}
