using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>
/// Warns a PostgreSQL client of the columns that CREATE TABLE adds unless cairn.postgres_semantics is on.
/// </summary>
internal static class AddedColumns
{
    /// <param name="table">The new table.</param>
    /// <param name="declared">The value of its property <see cref="TableProperties.Declared"/>.</param>
    /// <param name="request">The statement.</param>
    public static void WarnOfCreation(TableName table, string declared, QueryRequest request)
    {
        if (NeedsWarning(request) && Describe(declared) is { } added)
        {
            request.Warn($"Cairn adds {added} to the table {table}. "
                + "To create tables with only the declared columns, run SET cairn.postgres_semantics = on.");
        }
    }

    /// <summary>
    /// Only the tables that the statement itself names are mentioned, because a view has its own list of columns.
    /// </summary>
    public static void WarnOfStar(ResolvedQuery query, Statement written, QueryRequest request)
    {
        if (!NeedsWarning(request) || written.Columns is not null)
        {
            return;
        }

        foreach ((TableReference reference, TableView table) in query.Statement.Tables.Zip(query.Tables))
        {
            if (written.Tables.Any(named => named.View == reference.View)
                && table.State.Metadata.Properties.TryGetValue(TableProperties.Declared, out string? declared)
                && Describe(declared) is { } added)
            {
                request.Warn(
                    $"Cairn has added {added} to the table {table.State.Name}, which affects * and NATURAL JOIN. "
                    + "Name the columns, or create the table after SET cairn.postgres_semantics = on.");
            }
        }
    }

    private static bool NeedsWarning(QueryRequest request) =>
        request.Dialect is { IsPostgres: true, HasPostgresSemantics: false };

    private static string? Describe(string declared) =>
        new[] { FixedColumns.Id.Name, FixedColumns.Timestamp.Name }.Except(declared.Split(' ')).ToArray() switch
        {
            [] => null,
            [var only] => $"the column {only}",
            _ => "the columns id and timestamp",
        };
}
