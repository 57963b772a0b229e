using System.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Messages;
using Cairn.Tables.Streaming;
using Cairn.Tables.Topics;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Tables whose source s reads a topic in memory into the table t.</summary>
internal sealed class SourceTables(SqlTables tables) : IAsyncDisposable
{
    public static readonly DateTimeOffset Sent = new(2024, 1, 1, 0, 0, 0, default);

    public SqlTables Sql => tables;

    /// <summary>Takes messages with ' for ". A key comes before a bar, and a message that ends with the bar is a tombstone.</summary>
    public void Produce(params IEnumerable<string> messages)
    {
        foreach (string[] parts in messages.Select(message => message.Replace('\'', '"').Split('|', 2)))
        {
            byte[]? key = parts.Length == 2 ? Encoding.UTF8.GetBytes(parts[0]) : null;
            tables.Topic.Produce(0, new TopicMessage(0, Sent, key, parts is [_, ""] ? null : Encoding.UTF8.GetBytes(parts[^1])));
        }
    }

    public Task<SourceReceipt> PutAsync(SourceMapping? mapping, bool isDryRun = false) =>
        tables.Service.Sources.PutAsync(new("s", "t", MemoryTopic.Address) { Mapping = mapping, IsDryRun = isDryRun }, default);

    public async Task<SourceStatus> ConsumeAsync(SourceMapping? mapping, params IEnumerable<string> messages)
    {
        Produce(messages);
        await PutAsync(mapping);
        return await WaitAsync();
    }

    public async Task<SourceStatus> WaitAsync()
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));
        while (true)
        {
            SourceStatus status = await tables.Service.Sources.DescribeAsync("s", timeout.Token);
            Assert.Null(status.Error);
            if (status.Lag == 0)
            {
                return status;
            }

            await Task.Delay(20, timeout.Token);
        }
    }

    public Task CreateExactAsync(string sql) => tables.Service.Queries.QueryAsync(
        new(sql, TableAccess.Full) { Dialect = new SqlDialect { IsPostgres = true, HasPostgresSemantics = true } }, default);

    /// <summary>Asserts the values of a result while the rows are in the log, and again when they are in files.</summary>
    public async Task AssertRowsAsync(string sql, string expected)
    {
        Assert.Equal(expected, await tables.ReadAsync(sql));
        await tables.Service.FlushAsync("t", default);
        Assert.Equal(expected, await tables.ReadAsync(sql));
    }

    public async Task<string[]> ReadReasonsAsync() =>
        (await tables.ReadAsync("SELECT kafka_offset || ': ' || reason || '~' AS r FROM t_rejected ORDER BY kafka_offset"))
        .Split('~', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    public async ValueTask DisposeAsync()
    {
        await tables.Service.DisposeAsync();
        await tables.DisposeAsync();
    }
}
