using System.IO.Compression;
using System.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>What a reader of the tables bucket learns from the results that are stored there.</summary>
public sealed class StoredResultTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Sql = "select 'secret' || i as secret_column from range(3) t(i) order by 1";
    private const string OlderCursor = @"^[0-9a-f-]{36}\.1\.0$";

    private static readonly QueryRequest First = new(Sql, TableAccess.Full) { Limit = 1 };

    private readonly MemoryBucket _bucket = new(TimeProvider.System);

    private TableServiceParts Parts =>
        new(_bucket, tables.Engine, new() { NodeId = "a" }, TimeProvider.System, tables, tables);

    [Fact]
    public async Task Pages_are_readable_on_any_node_but_only_with_the_cursor()
    {
        string cursor = (await QueryAsync(Parts, First)).NextCursor!;
        string key = Assert.Single(_bucket.Keys(StoreKeys.Results));
        Assert.DoesNotContain("secret", await ReadAsync(key));
        QueryPage second = await QueryAsync(Parts with { GetCacheSecret = () => [1] }, First with { Cursor = cursor });
        QueryPage third = await QueryAsync(Parts, First with { Cursor = second.NextCursor });
        Assert.Contains("secret2", Encoding.UTF8.GetString(Assert.Single(third.Rows).Span));

        await RefuseAsync($"{key.Split('/')[2]}.1.0");
        byte[] content = (await _bucket.ReadAsync(key, default))!.Content;
        content[^1] ^= 1;
        await RefuseAsync(cursor);
        await _bucket.PutAsync(key, content.AsMemory(..5), default, default);
        await RefuseAsync(cursor);
    }

    [Fact]
    public async Task Pages_keep_the_older_format_while_an_older_table_process_runs()
    {
        await _bucket.PutAsync(StoreKeys.Nodes + "b", "host:8081"u8.ToArray(), default, default);
        string cursor = (await QueryAsync(Parts, First)).NextCursor!;
        Assert.Matches(OlderCursor, cursor);
        Assert.Contains("secret1", await ReadAsync($"{StoreKeys.Results}{cursor[..36]}/1"));
        Assert.Single((await QueryAsync(Parts, First with { Cursor = cursor })).Rows);
    }

    [Theory]
    [InlineData("host:8081", false, true)]
    [InlineData("host:8081", true, false)]
    [InlineData("host:8081\n", false, false)]
    public async Task An_older_process_affects_only_the_callers_that_it_can_serve(
        string node, bool isUser, bool isOlder)
    {
        await _bucket.PutAsync(StoreKeys.Nodes + "b", Encoding.UTF8.GetBytes(node), default, default);
        TableAccess access = new("caller", (_, _, _) => true)
        {
            Buckets = isUser ? _ => Task.FromResult<ICallerBucket>(tables.Objects) : null,
        };
        string cursor = (await QueryAsync(Parts, First with { Access = access })).NextCursor!;
        Assert.Matches(isOlder ? OlderCursor : @"^[0-9a-f]{64}\.1\.0$", cursor);
    }

    [Fact]
    public async Task The_shared_cache_is_readable_only_with_the_secret_of_the_nodes()
    {
        TableServiceParts sharing = Parts with
        {
            Options = Parts.Options with { IsResultCacheShared = true },
            Time = new SlowQueries(),
            GetCacheSecret = () => [1],
        };
        QueryRequest whole = First with { Limit = 3 };
        Assert.False((await QueryAsync(sharing, whole)).IsCached);
        Assert.DoesNotContain("secret", await ReadAsync(Assert.Single(_bucket.Keys(StoreKeys.Results))));
        Assert.True((await QueryAsync(sharing, whole)).IsCached);
        Assert.False((await QueryAsync(sharing with { GetCacheSecret = () => [2] }, whole)).IsCached);
    }

    [Fact]
    public async Task A_cached_result_is_not_served_to_another_dialect()
    {
        await using TableService node = new(Parts with { Time = new SlowQueries() });
        QueryRequest native = new("select 1 / 2 as half", TableAccess.Full);
        await node.Queries.QueryAsync(native, default);
        Assert.True((await node.Queries.QueryAsync(native, default)).IsCached);

        QueryRequest postgres = native with { Dialect = new() { IsPostgres = true, HasPostgresSemantics = true } };
        QueryPage page = await node.Queries.QueryAsync(postgres, default);
        Assert.False(page.IsCached);
        Assert.DoesNotContain("0.5", Encoding.UTF8.GetString(Assert.Single(page.Rows).Span));
    }

    /// <summary>Each request goes to a new node.</summary>
    private static async Task<QueryPage> QueryAsync(TableServiceParts parts, QueryRequest request)
    {
        await using TableService node = new(parts);
        return await node.Queries.QueryAsync(request, default);
    }

    private async Task RefuseAsync(string cursor)
    {
        TableException refused =
            await Assert.ThrowsAsync<TableException>(() => QueryAsync(Parts, First with { Cursor = cursor }));
        Assert.Equal(TableError.Invalid, refused.Error);
    }

    private async Task<string> ReadAsync(string key)
    {
        byte[] content = (await _bucket.ReadAsync(key, default))!.Content;
        if (content is not [0x1F, 0x8B, 8, 0, ..])
        {
            return Encoding.Latin1.GetString(content);
        }

        using StreamReader text = new(new GZipStream(new MemoryStream(content), CompressionMode.Decompress));
        return await text.ReadToEndAsync();
    }

    /// <summary>Makes every query look slow enough to be shared.</summary>
    private sealed class SlowQueries : TimeProvider
    {
        private long _timestamp;

        public override long GetTimestamp() => Interlocked.Add(ref _timestamp, TimestampFrequency);
    }
}
