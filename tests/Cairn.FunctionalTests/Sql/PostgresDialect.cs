using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Runs statements as a session of the PostgreSQL port does, and collects their warnings.</summary>
internal sealed class PostgresDialect(SqlTables tables, bool hasSemantics = true)
{
    public HashSet<string> Warnings { get; } = [];

    public async Task RunAsync(params string[] statements)
    {
        foreach (string sql in statements)
        {
            await ReadAsync(sql);
        }
    }

    /// <summary>Returns the values, with commas between them and a space between rows. Null is empty.</summary>
    public async Task<string> ReadAsync(string sql)
    {
        QueryRequest request = new(sql, TableAccess.Full)
        {
            Dialect = new SqlDialect { IsPostgres = true, HasPostgresSemantics = hasSemantics },
            Warn = warning => Warnings.Add(warning),
        };
        QueryPage page = await tables.Service.Queries.QueryAsync(request, default);
        return string.Join(' ', page.Rows.Select(row =>
            string.Join(',', JsonElement.Parse(row.Span).EnumerateObject().Select(cell => cell.Value))));
    }

    public async Task RefuseAsync(string sql, SqlCondition condition)
    {
        TableException refused = await Assert.ThrowsAsync<TableException>(() => ReadAsync(sql));
        Assert.True(refused.Condition == condition, $"{refused.Condition}: {refused.Message}");
    }

    public async Task<string[]> ListColumnsAsync(string table) =>
        [.. (await tables.Service.Definitions.DescribeAsync(table, default)).Columns.Select(column => column.Name)];
}
