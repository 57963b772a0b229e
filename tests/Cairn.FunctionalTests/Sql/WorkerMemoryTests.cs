using Cairn.Primitives.Memory;
using Cairn.Tables;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Real workers under the smallest budget. No cgroup enforces it here, so the tests do not see the kernel's view.</summary>
public sealed class WorkerMemoryTests : IAsyncDisposable
{
    private readonly MemoryBudget _budget = new(new(MemoryBudget.MinBytesWithTables, MemorySource.Setting), true, TimeProvider.System);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-memory-");
    private readonly SqlTables _tables;

    public WorkerMemoryTests() => _tables = new(
        new MemoryBucket(TimeProvider.System),
        options => options with { Budget = _budget, Folder = _folder.FullName, MemoryWait = TimeSpan.FromMilliseconds(20) });

    [Theory]
    [InlineData("select len(list(i)) from range(40000000) t(i)")]
    [InlineData("select length(repeat(i::text, 200000000)) from range(1) t(i)")]
    public async Task A_statement_that_outgrows_the_share_fails_alone_and_names_memory(string sql)
    {
        TableException stopped = await Assert.ThrowsAsync<TableException>(() => _tables.AskAsync(sql));
        Assert.Equal(TableError.Stopped, stopped.Error);
        Assert.Contains("more than 78 MiB of memory", stopped.Message, StringComparison.Ordinal);
        Assert.Equal("{'n':1}", await _tables.AskAsync("select 1 n"));
        Assert.Equal(0, _budget.Queries.UsedBytes);
    }

    [Fact]
    public async Task Files_whose_rows_outgrow_the_share_are_compacted()
    {
        await _tables.RunAsync("CREATE TABLE lines (line VARCHAR)");
        for (int file = 0; file < 16; file++)
        {
            await _tables.RunAsync(
                $"INSERT INTO lines (timestamp, line) SELECT to_timestamp(n), n || repeat('x', 1000) || {file} FROM range(8000) r(n)");
        }

        Assert.Equal(16, await _tables.Service.CompactAsync("lines", default));
        Assert.Equal("128000", await _tables.ReadAsync("SELECT count(*) FROM lines WHERE length(line) > 1000"));
    }

    [Fact]
    public async Task Files_whose_footers_outgrow_the_share_are_read()
    {
        IEnumerable<int> columns = Enumerable.Range(0, 300);
        await using SqlTables large = new(_tables.Bucket, options => options);
        await large.RunAsync(
            $"CREATE TABLE wide ({string.Join(", ", columns.Select(column => $"c{column} BIGINT"))})",
            $"INSERT INTO wide (timestamp, {string.Join(", ", columns.Select(column => $"c{column}"))}) "
            + $"SELECT to_timestamp(n * 86400), {string.Join(", ", columns.Select(_ => "n"))} FROM range(250) r(n)");
        Assert.Equal("250,249", await _tables.ReadAsync("SELECT count(*), max(c7 + 0) FROM wide"));
    }

    [Fact]
    public async Task A_statement_that_finds_no_memory_is_refused_as_busy()
    {
        using (_budget.Queries.TryReserve(1))
        {
            Assert.Equal(TableError.Busy, (await Assert.ThrowsAsync<TableException>(() => _tables.AskAsync("select 1 n"))).Error);
        }

        Assert.Equal("{'n':1}", await _tables.AskAsync("select 1 n"));
    }

    [Fact]
    public async Task A_large_result_is_refused_while_the_folder_is_short_of_space_and_a_small_one_is_not()
    {
        const string Large = "select repeat('x', 1000) as filler from range(2000)";
        long freeBytes = 0;
        await using SqlTables tables = new(
            new MemoryBucket(TimeProvider.System), options => options with { ReadSpace = () => (freeBytes, 1L << 30) });
        Assert.Contains("no space for the result", await tables.RefuseAsync(Large, TableError.Unavailable), StringComparison.Ordinal);
        Assert.Equal("{'n':1}", await tables.AskAsync("select 1 n"));
        freeBytes = 1L << 30;
        Assert.Contains("xxx", await tables.AskAsync(Large), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(128L << 20, 90, "limit of ephemeral-storage")]
    [InlineData(0L, 15, "15% of the machine's disk")]
    [InlineData(null, 0, "a larger file system")]
    public async Task A_spill_is_stopped_and_removed_when_space_ends(long? podLimit, long freePercent, string remedy)
    {
        const string Huge = "select max(n) from (select i - count(*) over () n from range(1000000000) t(i))";
        await using SqlTables tables = new(_tables.Bucket, options => options with
        {
            Budget = _budget,
            Folder = _folder.FullName,
            EphemeralLimitBytes = podLimit,
            ReadSpace = () => (freePercent << 30, 100L << 30),
        });
        Assert.Contains(remedy, await tables.RefuseAsync(Huge, TableError.Unavailable), StringComparison.Ordinal);
        Assert.Equal("{'n':1}", await tables.AskAsync("select 1 n"));
        Assert.InRange(_folder.EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length), 0, 1 << 20);
    }

    [Fact]
    public async Task An_idle_worker_ends_when_a_worker_of_another_size_needs_its_memory()
    {
        await using SqlTables mixed = new(
            _tables.Bucket, options => options with { Budget = _budget, Folder = _folder.FullName, MemoryBytes = 64 << 20 });
        await mixed.WriteAsync("rows", "a - {'n':1}");
        await mixed.AssertBeforeAndAfterFlushAsync("rows", "select n from rows", "{'n':1}");
        Assert.Single(Directory.GetDirectories("/proc"), IsWorker);
    }

    [Fact]
    public async Task Rows_of_a_table_that_is_too_wide_to_flush_are_refused()
    {
        string Row(int columns) => $"a - {{{string.Join(',', Enumerable.Range(0, columns).Select(i => $"'c{i}':'text'"))}}}";
        await _tables.WriteAsync("wide", Row(150));
        TableException refused = await Assert.ThrowsAsync<TableException>(() => _tables.WriteAsync("wide", Row(400)));
        Assert.Contains("more memory", refused.Message, StringComparison.Ordinal);
        await _tables.AssertBeforeAndAfterFlushAsync("wide", "select count(*) n from wide", "{'n':1}");
    }

    public async ValueTask DisposeAsync()
    {
        await _tables.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private bool IsWorker(string process) => SafetyTests.Read($"{process}/cmdline").Contains(_folder.Name, StringComparison.Ordinal);
}
