using Cairn.Primitives.Memory;
using Cairn.Sql.Files;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

public sealed class FileCacheTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task A_file_that_an_engine_replaces_under_its_name_gives_the_new_rows()
    {
        string location = $"{(await tables.Other.CreateAsync("nightly"))["metadata"]!["location"]}";

        // The first two files have the same size.
        foreach (string number in (string[])["1", "2", "300"])
        {
            byte[] content = ProjectionTests.Write($"SELECT {number}::BIGINT n, '{number}' other", ", FIELD_IDS {n: 1, other: 2}");
            DataFile file = new($"{location}/data/latest.parquet", Rows: 1, content.Length) { Partition = new(0, []) };
            await tables.Bucket.PutAsync(file.Key, content, PutCondition.None, default);
            await tables.Other.OverwriteAsync("nightly", file);
            Assert.Equal(number, await tables.ReadAsync("SELECT n FROM nightly"));
        }
    }

    [Fact]
    public async Task Of_many_files_only_the_row_groups_that_match_are_fetched()
    {
        // Three row groups, of which only the last and smallest meets the condition.
        byte[] content = await ExportAsync("SELECT i n, md5(i::TEXT) || md5((-i)::TEXT) noise FROM range(250000) t(i)");
        ScanFile[] files = [.. Enumerable.Range(0, 18).Select(n => new ScanFile(new($"s3://tables/{n}", 250_000, content.Length), []))];
        await Task.WhenAll(files.Select(rows => tables.Bucket.PutAsync(rows.File.Key, content, PutCondition.None, default)));
        Statement statement = await tables.Engine.InspectAsync(
            "SELECT count(*) c, sum(n - 249990) s, sum(length(noise)) l FROM t WHERE n >= 249990", default);
        TableScan scan = new("t", [new Column(3, "n", "long"), new Column(4, "noise", "string")], files, [], false)
        {
            Conditions = statement.Tables[0].Conditions,
        };

        long before = tables.Bucket.CopiedBytes;
        using QueryOutput output = await tables.Engine.QueryAsync(new QueryJob(statement, [scan], []), default);
        Assert.Equal("""{"c":180,"s":810,"l":11520}""", await new StreamReader(output.Content).ReadLineAsync());
        Assert.InRange(tables.Bucket.CopiedBytes - before, 1, content.Length);
    }

    [Fact]
    public async Task A_file_that_was_written_here_knows_the_length_of_its_footer_without_the_store()
    {
        byte[] content = await ExportAsync("SELECT 1 n");
        using ScratchFolder folder = new(Path.GetTempPath());
        FileCache cache = new(folder, tables.Bucket, 1 << 20, MemoryBudget.CreateAmple(TimeProvider.System));
        (DataFile file, string path) = (new("s3://tables/not-in-the-store", 1, content.Length), folder.NewCachePath());
        await File.WriteAllBytesAsync(path, content);
        cache.Adopt(file, path);

        TableFile cached = cache.Use(file);
        await cached.PrepareAsync(default);
        Assert.Equal(BitConverter.ToInt32(content.AsSpan(^8)) + 8, cached.Footer.SizeBytes);
    }

    [Fact]
    public async Task The_cache_takes_the_oldest_copies_away_from_a_statement_that_reads_more_than_it_holds()
    {
        byte[] content = new byte[16 << 20];
        await tables.Bucket.PutAsync("huge", content, PutCondition.None, default);
        using ScratchFolder folder = new(Path.GetTempPath());
        FileCache cache = new(folder, tables.Bucket, 1 << 20, MemoryBudget.CreateAmple(TimeProvider.System));
        using FileLease lease = new(cache);
        for (int n = 1; n <= 16; n++)
        {
            TableFile file = lease.Take(new DataFile("s3://tables/huge", 1, content.Length) { SnapshotId = n });
            cache.MakeRoom(file, content.Length, statementBytes: 0);
            await file.FetchAsync([new(0, content.Length)], default);
            Assert.InRange(ScratchFolder.Measure(folder.CachePath), content.Length, 176 << 20);
        }

        lease.Dispose();
        Assert.Empty(Directory.GetFiles(folder.CachePath));
    }

    [Fact]
    public async Task Compacted_files_leave_the_cache_and_a_removed_file_is_fetched_again()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("cairn-compacted-");
        await using (SqlTables node = new(tables.Bucket, options => options with { Folder = folder.FullName }))
        {
            for (int n = 1; n <= 8; n++)
            {
                await node.WriteAsync("small", $"{n} 2024-01-01T00:00:00Z {{'n':{n}}}");
                await node.Service.FlushAsync("small", default);
            }

            await node.Service.CompactAsync("small", default);
            Assert.Single(folder.GetFiles("*.parquet", SearchOption.AllDirectories)).Delete();
            Assert.Equal("{'s':36}", await node.AskAsync("SELECT sum(n) s FROM small"));
        }

        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Compaction_reports_a_lost_file_and_finishes_the_other_days(int lostDay)
    {
        string table = $"lost{lostDay}";
        string? lost = null;
        for (int n = 0; n < 16; n++)
        {
            string[] before = ListFiles();
            await tables.WriteAsync(table, $"{n} 2024-01-0{1 + (n / 8)}T00:00:00Z {{'n':{n}}}");
            await tables.Service.FlushAsync(table, default);
            lost = n / 8 == lostDay ? ListFiles().Except(before).Single() : lost;
        }

        await tables.Bucket.DeleteAsync(lost!, default);
        await using SqlTables uncached = new(tables.Bucket, options => options);

        await Assert.ThrowsAsync<TableException>(() => uncached.Service.CompactAsync(table, default));

        Assert.Equal(9, (await uncached.Service.Definitions.DescribeAsync(table, default)).Statistics.Files);

        string[] ListFiles() => [.. tables.Bucket.Keys("").Where(key => Path.GetExtension(key) == ".parquet")];
    }

    private async Task<byte[]> ExportAsync(string sql)
    {
        using QueryOutput output = await tables.Service.Queries.ExportAsync(new(sql, TableAccess.Full), ResultFormat.Parquet, default);
        byte[] content = new byte[output.Content.Length];
        await output.Content.ReadExactlyAsync(content);
        return content;
    }
}
