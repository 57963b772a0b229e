using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Storage;
using Cairn.Tables.Transactions;
using Cairn.Tables.Writing;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>The tables bucket is restored while its nodes run, or is copied to another store.</summary>
[Trait("suite", "gate")]
public sealed class RestoredTableTests
{
    private readonly World _world = new(1);
    private readonly MemoryBucket _bucket;
    private readonly MemoryBucket _copy;

    public RestoredTableTests()
    {
        _bucket = new MemoryBucket(_world.Root.Time);
        _copy = new MemoryBucket(_world.Root.Time);
    }

    private SimTableNode Node => field ??= Start(_bucket);

    [Theory]
    [InlineData(true, true, "saved logged new")]
    [InlineData(false, true, "saved logged new")]
    [InlineData(true, false, "saved logged late new")]
    [InlineData(false, false, "saved logged mistake late new")]
    public void Rows_that_are_written_after_a_restore_can_be_read(bool flushes, bool removes, string rows) => _world.Run(async () =>
    {
        await WriteAsync(Node, "saved");
        await FlushAsync(Node);
        await WriteAsync(Node, "logged");
        await _bucket.MirrorAsync(_copy, removes: true);
        await WriteAsync(Node, "mistake");
        await (flushes ? FlushAsync(Node) : Task.CompletedTask);
        await WriteAsync(Node, "late");

        await _copy.MirrorAsync(_bucket, removes);
        await WriteAsync(Node, "new");
        await ExpectAlsoAfterFlushAsync(Node, _bucket, rows);
    });

    [Theory]
    [InlineData(null)]
    [InlineData("job")]
    public void Rows_go_to_the_table_that_a_restore_has_given_its_name_back(string? producer) => _world.Run(async () =>
    {
        await WriteAsync(Node, "saved");
        await _bucket.MirrorAsync(_copy, removes: true);
        await Node.RunAsync(tables => tables.Definitions.DropAsync("t", cascade: false, default));
        await WriteAsync(Node, "other");
        SimTableNode reader = Start(_bucket, "reader");
        await ExpectAsync(reader, "other");

        await _copy.MirrorAsync(_bucket, removes: false);
        await WriteAsync(Node, "new", producer is null ? null : new(producer, 1));
        await ExpectAsync(reader, "saved new");
        Node.Restart();
        await ExpectAsync(Node, "saved new");
    });

    [Fact]
    public void A_producer_sends_other_rows_under_a_number_that_a_restore_has_freed() => _world.Run(async () =>
    {
        await WriteAsync(Node, "saved", new("job", 1));
        await _bucket.MirrorAsync(_copy, removes: true);
        await WriteAsync(Node, "wrong", new("job", 2));
        await ExpectAsync(Node, "saved wrong");

        await _copy.MirrorAsync(_bucket, removes: true);
        await _world.DelayAsync(TimeSpan.FromSeconds(1));
        TableException skipped = await Assert.ThrowsAsync<TableException>(() => WriteAsync(Node, "early", new("job", 3)));
        Assert.Equal(TableError.Conflict, skipped.Error);
        await WriteAsync(Node, "right", new("job", 2));
        await ExpectAsync(Node, "saved right");
    });

    [Fact]
    public void A_producer_continues_behind_a_gap_and_fills_it_later() => _world.Run(async () =>
    {
        await WriteAsync(Node, "one", new("job", 1));
        await _bucket.MirrorAsync(_copy, removes: true);
        await WriteAsync(Node, "two", new("job", 2));
        await FlushAsync(Node);
        await WriteAsync(Node, "three", new("job", 3));

        await _copy.MirrorAsync(_bucket, removes: false);
        await WriteAsync(Node, "four", new("job", 4));
        await ExpectAlsoAfterFlushAsync(Node, _bucket, "one three four");
        foreach ((int index, string id) in "one two three four".Split(' ').Index())
        {
            Assert.Equal(id != "two", (await WriteAsync(Node, id, new("job", index + 1))).IsRepeat);
        }

        await ExpectAlsoAfterFlushAsync(Node, _bucket, "one two three four");
    });

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_transaction_that_is_open_during_a_restore_is_refused(bool commits, bool removes) => _world.Run(async () =>
    {
        await WriteAsync(Node, "saved");
        await FlushAsync(Node);
        await _bucket.MirrorAsync(_copy, removes: true);
        if (commits)
        {
            await WriteAsync(Node, "mistake");
            await FlushAsync(Node);
        }

        TableException refusal = await Assert.ThrowsAsync<TableException>(() => Node.RunAsync(async tables =>
        {
            await using TableSession session = tables.OpenSession();
            QueryRequest insert = new("INSERT INTO t FROM t", TableAccess.Full);
            (await session.ExecuteAsync(insert, default)).Dispose();
            await _copy.MirrorAsync(_bucket, removes);
            await session.CommitAsync(insert, default);
        }));
        Assert.Equal(SqlCondition.SerializationFailure, refusal.Condition);
        await ExpectAsync(Node, "saved");
    });

    [Fact]
    public void A_load_that_runs_during_a_restore_is_refused() => _world.Run(async () =>
    {
        await WriteAsync(Node, "saved");
        await _bucket.MirrorAsync(_copy, removes: true);
        TableException refusal =
            await Assert.ThrowsAsync<TableException>(() => Node.RunAsync(tables => tables.Loads.LoadAsync("t", [], ReadAsync(), default)));
        Assert.Equal(TableError.Conflict, refusal.Error);
        await ExpectAsync(Node, "saved");

        async IAsyncEnumerable<RowInput> ReadAsync()
        {
            yield return RowOf("loaded");
            await _copy.MirrorAsync(_bucket, removes: true);
        }
    });

    [Fact]
    public void A_copy_stays_unchanged_until_a_client_writes_to_it() => _world.Run(async () =>
    {
        SimTableNode target = Start(_copy);
        for (int row = 0; row < 9; row++)
        {
            await WriteAsync(Node, "flushed");
            await FlushAsync(Node);
        }

        await WriteAsync(Node, "logged");
        await _bucket.PutAsync(StoreKeys.Results + "page", new byte[1], PutCondition.None, default);
        await _bucket.MirrorAsync(_copy, removes: true);
        Node.Process.Kill();
        await ExpectRestAsync(target, _copy);
        target.Restart();
        await ExpectRestAsync(target, _copy);

        // A write to any table ends the rest of all, and a restart does not bring it back.
        await target.RunAsync(tables => tables.Definitions.CreateAsync("other", new(), [], false, default));
        target.Restart();
        await _world.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Empty(_copy.Keys(StoreKeys.Log));
        Assert.Equal(10, (await target.ReadAllAsync()).Count);
    });

    [Fact]
    public void The_first_store_rests_while_the_tables_are_copied_back() => _world.Run(async () =>
    {
        SimTableNode target = Start(_copy);
        await WriteAsync(Node, "first");
        await _bucket.MirrorAsync(_copy, removes: true);
        await WriteAsync(target, "second");
        await _copy.MirrorAsync(_bucket, removes: true);
        target.Process.Kill();
        await ExpectRestAsync(Node, _bucket);

        await WriteAsync(Node, "third");
        await ExpectAlsoAfterFlushAsync(Node, _bucket, "first second third");
    });

    [Fact]
    public void The_tables_of_an_earlier_release_do_not_rest() => _world.Run(async () =>
    {
        await WriteAsync(Node, "first");
        await _bucket.DeleteAsync(StoreKeys.Home, default);
        Node.Restart();
        await ExpectAlsoAfterFlushAsync(Node, _bucket, "first");
        Assert.Single(_bucket.Keys(StoreKeys.Home));
    });

    [Fact]
    public void A_repeatable_read_of_a_copy_flushes_only_when_it_writes() => _world.Run(async () =>
    {
        await WriteAsync(Node, "logged");
        await _bucket.MirrorAsync(_copy, removes: true);
        SimTableNode target = Start(_copy);
        await target.RunAsync(async tables =>
        {
            await using TableSession session = tables.OpenSession();
            session.PinsTables = true;
            Assert.Equal(1, await CountAsync(session));
            await WriteAsync(Node, "later");
            await _bucket.MirrorAsync(_copy, removes: true);
            Assert.Equal(1, await CountAsync(session));
            Assert.Equal(_bucket.Keys(StoreKeys.Tables), _copy.Keys(StoreKeys.Tables));

            TableException refusal = await Assert.ThrowsAsync<TableException>(
                () => session.ExecuteAsync(new("DELETE FROM t", TableAccess.Full), TestContext.Current.CancellationToken));
            Assert.Equal(SqlCondition.SerializationFailure, refusal.Condition);
            await session.EndAsync();
            session.PinsTables = true;
            Assert.Equal(2, await CountAsync(session));
            Assert.Empty(_copy.Keys(StoreKeys.Log));
        });

        static async Task<int> CountAsync(TableSession session) =>
            (await session.Queries.QueryAsync(new("SELECT * FROM t", TableAccess.Full), default)).Rows.Count;
    });

    [Fact]
    public void Flushed_objects_of_a_forgotten_node_do_not_count_in_a_mirror() => _world.Run(async () =>
    {
        SimTableNode idle = Start(_bucket, "idle");
        foreach (string id in (string[])["a", "b", "c", "d", "e"])
        {
            await WriteAsync(idle, id);
        }

        await _bucket.MirrorAsync(_copy, removes: false);
        await ForgetIdleLanesAsync(TimeSpan.FromHours(1));
        await _bucket.MirrorAsync(_copy, removes: false);
        SimTableNode target = Start(_copy);
        await ExpectAsync(target, "a b c d e x x x");

        // The lane continues behind its leftovers.
        await WriteAsync(idle, "f");
        await WriteAsync(idle, "g");
        await _bucket.MirrorAsync(_copy, removes: false);
        await WriteAsync(target, "h");
        await ExpectAlsoAfterFlushAsync(target, _copy, "a b c d e f g h x x x");
    });

    [Fact]
    public void Flushed_objects_of_a_forgotten_producer_neither_count_nor_block_its_name() => _world.Run(async () =>
    {
        foreach ((int index, string id) in "a b c d".Split(' ').Index())
        {
            await WriteAsync(Node, id, new("job", index + 1));
        }

        await _bucket.MirrorAsync(_copy, removes: false);
        await ForgetIdleLanesAsync(TimeSpan.FromDays(1));
        await WriteAsync(Node, "e", new("job", 1));
        await _bucket.MirrorAsync(_copy, removes: false);
        SimTableNode target = Start(_copy);
        await ExpectAsync(target, "a b c d e x x x");

        Assert.True((await WriteAsync(target, "e", new("job", 1))).IsRepeat);
        Assert.False((await WriteAsync(target, "f", new("job", 2))).IsRepeat);
        await ExpectAlsoAfterFlushAsync(target, _copy, "a b c d e f x x x");
    });

    [Fact]
    public void A_mirror_with_more_flushed_objects_than_a_log_may_have_accepts_rows() => _world.Run(async () =>
    {
        await WriteAsync(Node, "first");
        string key = Assert.Single(_bucket.Keys(StoreKeys.Log));
        await FlushAsync(Node);
        await _bucket.MirrorAsync(_copy, removes: false);
        for (int number = 0; number < TableLimits.LogObjects; number++)
        {
            await _copy.PutAsync($"{key[..^13]}-{number}/{0:D12}", new byte[1], PutCondition.None, default);
        }

        SimTableNode target = new(_world, new SimTableStore(_world, _copy, TableMutation.None), new TableOptions { NodeId = "node" });
        await _world.DelayAsync(TimeSpan.FromSeconds(30));
        while (_copy.Keys(StoreKeys.Log).Length >= TableLimits.LogObjects)
        {
            await WriteAsync(target, "new");
            await _world.DelayAsync(TimeSpan.FromSeconds(1));
        }
    });

    private static RowInput RowOf(string id) => new(id, null, "{\"value\":1}"u8.ToArray());

    private static Task<WriteReceipt> WriteAsync(SimTableNode node, string id, ProducerBatch? producer = null) =>
        node.RunAsync(tables => tables.Writes.WriteAsync("t", [RowOf(id)], producer, default));

    private static Task FlushAsync(SimTableNode node) => node.RunAsync(tables => tables.FlushAsync("t", default));

    private static async Task ExpectAsync(SimTableNode node, string ids) =>
        Assert.Equal(ids.Split(' ').Order(), (await node.ReadAllAsync()).Select(row => row.Id).Order());

    private SimTableNode Start(MemoryBucket bucket, string id = "node") => new(
        _world, bucket, new TableOptions { NodeId = id },
        adjust: parts => parts with { IdentifyBucketAsync = _ => Task.FromResult(bucket == _copy ? "copy" : "first") });

    /// <summary>Nobody asks for the flush.</summary>
    private async Task ExpectAlsoAfterFlushAsync(SimTableNode node, MemoryBucket bucket, string ids)
    {
        await ExpectAsync(node, ids);
        await _world.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Empty(bucket.Keys(StoreKeys.Log));
        await ExpectAsync(node, ids);
    }

    private async Task ExpectRestAsync(SimTableNode node, MemoryBucket bucket)
    {
        List<ListedObject> before = await bucket.ListAllAsync("", default);
        await node.ReadAllAsync();
        await _world.DelayAsync(TimeSpan.FromHours(2));
        Assert.Equal(before, await bucket.ListAllAsync("", default));
    }

    /// <summary>Writes and flushes three rows x, after which the table knows only the lane of their node.</summary>
    private async Task ForgetIdleLanesAsync(TimeSpan life)
    {
        foreach (TimeSpan pause in (TimeSpan[])[TimeSpan.Zero, TimeSpan.Zero, life])
        {
            await _world.DelayAsync(pause);
            await WriteAsync(Node, "x");
            await FlushAsync(Node);
        }

        string root = Assert.Single(_bucket.Keys(StoreKeys.Roots));
        string metadata = (string)JsonNode.Parse((await _bucket.ReadAsync(root, default))!.Content)!["metadata"]!;
        JsonNode properties = JsonNode.Parse((await _bucket.ReadAsync(metadata, default))!.Content)!["properties"]!;
        Assert.Single(JsonNode.Parse((string)properties[TableProperties.Folded]!)!.AsObject());
    }
}
