using Cairn.FunctionalTests.Sql;
using Cairn.Objects.Changes;
using Cairn.Objects.Inventory;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Inventory;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Inventory;
using Cairn.Tables.Queries;
using Cairn.Tables.Service;
using Cairn.TablesApi.Inventory;
using Xunit;

namespace Cairn.FunctionalTests.Inventory;

/// <summary>Commits changes directly, to reach merges, expiry and the rare behavior of the change log without waiting.</summary>
public sealed class InventoryWriterTests(SqlTables tables) : IClassFixture<SqlTables>, IAsyncDisposable
{
    private readonly InventoryModel _model = new(Guid.NewGuid().ToString(), "first", ExpiryDays: 7, DateTimeOffset.UtcNow);

    /// <summary>With this little memory, a merge writes one file for about 60 rows.</summary>
    private TableService Service { get; } = new(
        new(tables.Bucket, tables.Engine, new() { NodeId = "test" }, TimeProvider.System, tables, tables) { WriterBytes = 64 << 10 });

    public ValueTask DisposeAsync() => Service.DisposeAsync();

    [Fact]
    public async Task Flushes_and_compactions_keep_the_newest_row_of_each_version_and_delete_their_input()
    {
        InventoryWriter writer = Service.CreateInventoryWriter(_model.Id);
        SortedDictionary<string, int> sizes = new(StringComparer.Ordinal);
        Random random = new(1);
        int number = 0;
        for (int flush = 0; flush < 5; flush++)
        {
            for (int count = 0; count < 32; count++)
            {
                string key = $"k{random.Next(40)}";
                bool isRemoval = sizes.Remove(key) && random.Next(2) == 0;
                ObjectChange change = Change(key, ++number) with { IsRemoval = isRemoval };
                await CommitAsync(writer, (change, isRemoval ? null : Observe(change, sizes[key] = number)));
            }

            await MergeUntilAsync(writer, root => root is { Inventory: [.., { IsLog: false }], Journal: [.., { IsLog: false }] }
                && root is { Inventory.Count: < 4, Journal.Count: < 4 });
            Assert.Equal(
                sizes.Select(pair => $"{pair.Key},{pair.Value}"),
                await ReadAsync("SELECT key, size FROM bucket_inventory('b') ORDER BY key"));
        }

        Assert.Equal([$"{number}"], await ReadAsync("SELECT count(*) FROM bucket_journal('b')"));
        InventoryRoot last = await Service.Inventories.ReadRootAsync(_model.Id, default);
        Assert.Equal(2, last.Inventory[0].Files.Count);
        Assert.Equal(last.Inventory.Concat(last.Journal).Sum(run => run.Files.Count) + 1, (await ListFilesAsync()).Length);
    }

    [Fact]
    public async Task Repeated_changes_appear_once_and_superseded_ones_are_marked()
    {
        InventoryWriter writer = Service.CreateInventoryWriter(_model.Id);
        ObjectChange first = Change("k", 1), second = Change("k", 2), finished = Change("k", 3), tagged = Change("k", 4);
        ObjectChange healed = second with { Ballot = second.Ballot.Next };
        await CommitAsync(writer, (second, Observe(second, 20)), (first, Observe(second, 20)));

        // Another node finishes the write, and then an amendment. Each gets a new ballot and is reported as a put.
        await CommitAsync(writer, (healed, Observe(second, 20) with { Ballot = finished.Ballot }));
        await CommitAsync(writer, (finished, Observe(second, 20) with { Ballot = finished.Ballot }));
        await CommitAsync(writer, (tagged, Observe(second, 20) with { Ballot = tagged.Ballot, Digest = 1 }));
        await CommitAsync(writer, (Change("k", 5) with { IsRemoval = true }, null), (Change("k", 6) with { IsRemoval = true }, null));
        await CommitAsync(writer, (second, null), (second, null));
        Assert.Equal(
            ["CREATE,,true", "CREATE,20,false", "UPDATE_METADATA,20,false", "DELETE,,false"],
            await ReadAsync("SELECT record_type, size, is_merged FROM bucket_journal('b') ORDER BY sequence_number"));
        Assert.Empty(await ReadAsync("SELECT key FROM bucket_inventory('b')"));
    }

    [Fact]
    public async Task A_change_that_may_be_a_rewrite_is_merged_into_the_next_record()
    {
        InventoryWriter writer = Service.CreateInventoryWriter(_model.Id);
        (ObjectChange, ObservedVersion?) Gone(string key, int second) => (Change(key, second), null);
        (ObjectChange, ObservedVersion?) Seen(string key, int second, int born, int stored, long digest = 0) =>
            (Change(key, second), Observe(Change(key, born), born) with { Ballot = Change(key, stored).Ballot, Digest = digest });

        // The version is replaced or deleted. A write after a deletion cannot be a rewrite.
        await CommitAsync(writer, Seen("a", 1, 1, 1), Gone("a", 2), Seen("a", 3, 4, 4), Seen("a", 4, 4, 4));
        await CommitAsync(writer, Seen("b", 1, 1, 1), Gone("b", 2), (Change("b", 3) with { IsRemoval = true }, null), Gone("b", 4));

        // The note of a rewrite arrives late, with and without a note of the write itself.
        await CommitAsync(writer, Seen("c", 1, 1, 1), Seen("c", 3, 1, 3), Gone("c", 2), Seen("d", 3, 1, 3), Gone("d", 2));

        // A change of tags is reported only by two rewrites.
        await CommitAsync(writer, Seen("e", 1, 1, 1), Seen("e", 2, 1, 3, digest: 1), Seen("e", 3, 1, 3, digest: 1));
        Assert.Equal(["9"], await ReadAsync("SELECT count(*) FROM bucket_journal('b')"));
        Assert.Equal(
            [
                "a,CREATE,1,false", "a,CREATE,4,true", "b,CREATE,1,false", "b,DELETE,,true", "b,CREATE,,true", "c,CREATE,1,false",
                "d,CREATE,,true", "e,CREATE,1,false", "e,UPDATE_METADATA,1,true",
            ],
            await ReadAsync("SELECT key, record_type, size, is_merged FROM bucket_journal('b') ORDER BY key, sequence_number"));
    }

    [Fact]
    public async Task Expired_records_are_hidden_and_then_deleted()
    {
        InventoryWriter writer = Service.CreateInventoryWriter(_model.Id);
        await CommitAsync(writer, (Change("old", -9 * 86_400), null), (Change("new", -6 * 86_400), null));
        Assert.Equal(["new"], await ReadAsync("SELECT key FROM bucket_journal('b')"));
        await MergeUntilAsync(writer, root => root.Journal is [{ Files: [{ Rows: 1 }] }]);
        Assert.Equal(["new"], await ReadAsync("SELECT key FROM bucket_journal('b')"));
    }

    [Fact]
    public async Task A_stalled_writer_commits_neither_its_rows_nor_files_that_were_swept()
    {
        InventoryWriter stalled = Service.CreateInventoryWriter(_model.Id), other = Service.CreateInventoryWriter(_model.Id);
        InventoryBatch late = await BeginAsync(other);
        InventoryRows.Add(late, Change("late", 0), null);
        await CommitAsync(stalled, (Change("old", -9 * 86_400), null), (Change("new", 0), null));
        Assert.False(await other.TryCommitAsync(late, expiryDays: null, default));

        await InventoryNode.WaitAsync(() => Task.FromResult(stalled.HasResult));
        Assert.True(await other.TryCommitAsync(await BeginAsync(other), expiryDays: null, default));
        string[] files = await ListFilesAsync();
        Assert.Equal(3, files.Length);
        Assert.Contains(Assert.Single((await BeginAsync(stalled)).Next.Journal).Files[0].Key, files);
        Assert.Equal(["new"], await ReadAsync("SELECT key FROM bucket_journal('b')"));
    }

    [Theory]
    [InlineData(0, false, "CREATE")]
    [InlineData(1, false, "CREATE GAP")]
    [InlineData(0, true, "GAP")]
    public async Task A_restored_root_that_cannot_catch_up_is_rebuilt(long confirmed, bool lacksFiles, string records)
    {
        await CommitAsync(Service.CreateInventoryWriter(_model.Id), (Change("k", 1), Observe(Change("k", 1), 1)));
        foreach (string key in (await ListFilesAsync()).Where(key => lacksFiles && !key.EndsWith("/root", StringComparison.Ordinal)))
        {
            await tables.Bucket.DeleteAsync(key, default);
        }

        InventoryWriter writer = Service.CreateInventoryWriter(_model.Id);
        InventoryRoot root = await Service.Inventories.ReadRootAsync(_model.Id, default);
        InventoryBatch batch = await writer.BeginAsync(root, _model, confirmed, isStarted: true, default);
        Assert.Equal(records != "CREATE", batch.Next.Backfill is not null);
        Assert.True(await writer.TryCommitAsync(batch, expiryDays: null, default));
        Assert.Equal(records.Split(' '), await ReadAsync("SELECT record_type FROM bucket_journal('b') ORDER BY record_type"));
    }

    [Fact]
    public async Task An_incomplete_inventory_is_refused()
    {
        InventoryWriter writer = Service.CreateInventoryWriter(_model.Id);
        Assert.True(await writer.TryCommitAsync(await BeginAsync(writer), expiryDays: null, default));
        Assert.Equal(TableError.Conflict, (await Assert.ThrowsAsync<TableException>(() => ReadAsync("FROM bucket_inventory('b')"))).Error);
    }

    private static ObservedVersion Observe(ObjectChange change, long size)
    {
        ObjectDescription version = new() { Key = change.Key, Version = change.Version, LastModified = change.Time, Size = size };
        return new ObservedVersion(version, change.Ballot, change.Ballot, Digest: 0);
    }

    private ObjectChange Change(string key, int second) => new()
    {
        Bucket = default,
        Key = key,
        Version = VersionId.Null,
        Ballot = Ballot.At(_model.Since.AddSeconds(second)),
        IsRemoval = false,
        IsDeleteMarker = false,
    };

    private async Task<string[]> ListFilesAsync()
    {
        List<string> keys = [];
        string folder = $"_cairn/inventories/{_model.Id}/";
        while (await tables.Bucket.ListAsync(folder, keys.LastOrDefault(""), default) is { Objects: [_, ..] } page)
        {
            keys.AddRange(page.Objects.Select(item => item.Key));
        }

        return [.. keys];
    }

    private async Task<InventoryBatch> BeginAsync(InventoryWriter writer) =>
        await writer.BeginAsync(await Service.Inventories.ReadRootAsync(_model.Id, default), _model, 0, isStarted: false, default);

    private async Task CommitAsync(InventoryWriter writer, params (ObjectChange Change, ObservedVersion? Present)[] changes)
    {
        InventoryBatch batch = await BeginAsync(writer);
        batch.Next = batch.Next with { Backfill = null };
        Array.ForEach(changes, item => InventoryRows.Add(batch, item.Change, item.Present));
        Assert.True(await writer.TryCommitAsync(batch, _model.ExpiryDays, default));
        Assert.True(writer.Error is null, writer.Error);
    }

    private Task MergeUntilAsync(InventoryWriter writer, Func<InventoryRoot, bool> isDone) => InventoryNode.WaitAsync(async () =>
    {
        await CommitAsync(writer);
        return isDone(await Service.Inventories.ReadRootAsync(_model.Id, default));
    });

    private async Task<string[]> ReadAsync(string sql)
    {
        VersionedKeys all = new(new KeySet([], HasOthers: true), new KeySet([], HasOthers: true));
        TableAccess access = new("root", static (_, _, _) => true)
        {
            Inventories = (_, _, _) => Task.FromResult(new InventoryAccess(all, all, all, HasAcls: false, _model)),
        };
        using QueryOutput output = await Service.Queries.ExportAsync(new QueryRequest(sql, access), ResultFormat.Csv, default);
        using StreamReader reader = new(output.Content);
        return (await reader.ReadToEndAsync()).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries)[1..];
    }
}
