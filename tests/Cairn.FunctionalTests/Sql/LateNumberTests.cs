using System.Text;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;
using Cairn.Tables.Transactions;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A row with a generated SERIAL number never replaces an inserted row, however late it reaches the log.</summary>
public sealed class LateNumberTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private readonly PostgresDialect _session = new(tables);

    private TableServiceParts Parts =>
        new(tables.Bucket, tables.Engine, new() { NodeId = "" }, TimeProvider.System, tables, tables);

    /// <summary>This node takes every ticket for expired, so it does not wait for a writer.</summary>
    private TableServiceParts Impatient => Parts with { Time = new ShiftedClock { Shift = TimeSpan.FromSeconds(20) } };

    [Theory]
    [InlineData("node", true)]
    [InlineData("node", false)]
    [InlineData("producer", true)]
    [InlineData("source", true)]
    public async Task A_stalled_write_is_void_and_can_be_repeated(string lane, bool commitsAtOnce)
    {
        string table = $"stalled_{lane}_{commitsAtOnce}";
        string log = StoreKeys.LogOf(await CreateAsync(table));
        int puts = 0;
        TableServiceParts stalling = Parts with
        {
            Store = new InterceptedBucket(tables.Bucket, key =>
                key.StartsWith(log, StringComparison.Ordinal) && ++puts == 2
                    ? InsertAsync(Impatient, table, "(2, -1)", commitsAtOnce)
                    : Task.CompletedTask),
        };
        await using TableService writer = new(stalling);
        Assert.True(await TryAsync(1));

        Assert.False(await TryAsync(2));
        Assert.Equal("1,1 2,-1", await tables.ReadAsync($"FROM {table} ORDER BY k"));

        Assert.True(await TryAsync(2));
        Assert.Equal("1,1 2,-1 3,2", await tables.ReadAsync($"FROM {table} ORDER BY k"));
        await new Flusher(new TableCore(Parts)).FlushAllAsync(TableName.Parse(table), default);
        Assert.Equal("1,1 2,-1 3,2", await tables.ReadAsync($"FROM {table} ORDER BY k"));

        Task<bool> TryAsync(int place) => lane == "source"
            ? TryConsumeAsync(writer, new TableCore(stalling), table, place)
            : TryWriteAsync(writer, table, lane, place);
    }

    [Fact]
    public async Task A_write_with_an_unknown_outcome_keeps_its_ticket_until_a_statement_has_made_it_void()
    {
        string id = await CreateAsync("doubtful");
        (string Key, ReadOnlyMemory<byte> Content) delayed = ("", default);
        InterceptedBucket failing = new(tables.Bucket, key => key.StartsWith(StoreKeys.LogOf(id), StringComparison.Ordinal)
            ? Task.FromException(new TableException(TableError.Unavailable, "The store did not respond."))
            : Task.CompletedTask)
        {
            OnPut = (key, content) => delayed = key.StartsWith(StoreKeys.LogOf(id), StringComparison.Ordinal) ? (key, content) : delayed,
        };
        await using (TableService writer = new(Parts with { Store = failing }))
        {
            Assert.False(await TryWriteAsync(writer, "doubtful", "node", 1));
        }

        string tickets = $"{StoreKeys.Turns}numbers/{id}/";
        await PendingNumbers.SweepTicketsAsync(Impatient, default);
        Assert.Single(await tables.Bucket.ListAllAsync(tickets, default));

        await InsertAsync(Impatient, "doubtful", "(1, -1)", commitsAtOnce: true);
        await tables.Bucket.PutAsync(delayed.Key, delayed.Content, PutCondition.None, default);
        Assert.Equal("1,-1", await tables.ReadAsync("FROM doubtful"));
        Assert.Empty(await tables.Bucket.ListAllAsync(tickets, default));
    }

    [Fact]
    public async Task Rows_that_wait_behind_a_stalled_write_get_new_numbers()
    {
        string id = await CreateAsync("queued");
        TaskCompletionSource stalled = new(), released = new();
        await using TableService writer = new(Parts with { Store = new InterceptedBucket(tables.Bucket, StallAsync) });
        Task<bool> first = TryWriteAsync(writer, "queued", "node", 1);
        await stalled.Task;
        Task<bool> second = TryWriteAsync(writer, "queued", "node", 2);
        await Waiting.UntilAsync(async () =>
            (await new TableCore(Parts).Roots.ReadAsync(id, default))!.Metadata.Columns[0].Rules.LastSerial == 2
                ? null
                : "The second row has no number.");

        await InsertAsync(Impatient, "queued", "(2, -1)", commitsAtOnce: true);
        released.SetResult();

        Assert.Equal((false, true), (await first, await second));
        Assert.Equal("2,-1 3,2", await tables.ReadAsync("FROM queued ORDER BY k"));

        Task StallAsync(string key) => key.StartsWith(StoreKeys.LogOf(id), StringComparison.Ordinal) && stalled.TrySetResult()
            ? released.Task
            : Task.CompletedTask;
    }

    [Fact]
    public async Task A_row_that_is_acknowledged_while_a_statement_voids_others_stays()
    {
        string id = await CreateAsync("overtaken");
        await _session.RunAsync("INSERT INTO overtaken VALUES (5, 0)");
        await tables.Bucket.PutAsync($"{StoreKeys.Turns}numbers/{id}/crashed", ReadOnlyMemory<byte>.Empty, PutCondition.None, default);
        TaskCompletionSource stalled = new(), released = new();
        await using TableService writer = new(Parts with { Store = new InterceptedBucket(tables.Bucket, StallAsync) });
        Task<bool> writing = TryWriteAsync(writer, "overtaken", "node", 1);
        await stalled.Task;

        // The statement's first commit raises the fence, and its second one would void the row.
        int commits = 0;
        InterceptedBucket overtaken = new(tables.Bucket, key =>
            key == StoreKeys.Roots + id && ++commits == 2 && released.TrySetResult() ? writing : Task.CompletedTask);
        await InsertAsync(Impatient with { Store = overtaken }, "overtaken", "(1, -1)", commitsAtOnce: true);

        Assert.True(await writing);
        Assert.Equal("1,-1 5,0 6,1", await tables.ReadAsync("FROM overtaken ORDER BY k"));

        Task StallAsync(string key) => key.StartsWith(StoreKeys.LogOf(id), StringComparison.Ordinal) && stalled.TrySetResult()
            ? released.Task
            : Task.CompletedTask;
    }

    private static RowInput Row(int place) => new(null, null, Encoding.UTF8.GetBytes($"{{\"n\":{place}}}"));

    private static async Task InsertAsync(TableServiceParts parts, string table, string values, bool commitsAtOnce)
    {
        await using TableService node = new(parts);
        await using TableSession session = node.OpenSession();
        QueryRequest insert = new($"INSERT INTO {table} VALUES {values}", TableAccess.Full)
        {
            Dialect = new() { IsPostgres = true, HasPostgresSemantics = true },
            CommitsAtOnce = commitsAtOnce,
        };
        (await session.ExecuteAsync(insert, default)).Dispose();
        await session.CommitAsync(insert, default);
    }

    private async Task<string> CreateAsync(string table)
    {
        await _session.RunAsync($"CREATE TABLE {table} (k serial PRIMARY KEY, n int)");
        return (await new TableCore(Parts).Names.ReadAsync(TableName.Parse(table), default)).Id;
    }

    /// <summary>Writes the row with this place in its stream, and returns whether the writer regards it as written.</summary>
    private static async Task<bool> TryWriteAsync(TableService node, string table, string lane, int place)
    {
        try
        {
            await node.Writes.WriteAsync(table, [Row(place)], lane == "producer" ? new("job", place) : null, default);
            return true;
        }
        catch (TableException failure) when (failure.Error == TableError.Unavailable)
        {
            return false;
        }
    }

    private static async Task<bool> TryConsumeAsync(TableService node, TableCore core, string table, int place)
    {
        TopicLanes lanes = new(core, new Flusher(core), (await core.Names.ReadAsync(TableName.Parse(table), default)).Id, "topic");
        await lanes.RegisterAsync("id", [0], default);
        LanePosition position = (await lanes.ReadForAppendAsync(default))[0];
        TableOutline outline = (await lanes.TryBeginAsync(position, default))!;
        await node.Writes.TryWriteWithAsync(
            outline, [Row(place)], new ColumnBudget(10),
            (batch, _) => lanes.TryPutAsync(outline, position, batch, position.Offset with { Next = place }, default), default);
        return (await lanes.ReadAsync(default))[0].Offset.Next == place;
    }
}
