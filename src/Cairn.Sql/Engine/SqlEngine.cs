using Cairn.Primitives.Resources;
using Cairn.Sql.Execution;
using Cairn.Sql.Files;
using Cairn.Sql.ObjectQueries;
using Cairn.Sql.Parquet;
using Cairn.Sql.Pool;
using Cairn.Sql.Safety;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Sql.Engine;

/// <summary>
/// Runs SQL with DuckDB in worker processes, which have neither credentials nor a network and get the bytes of files from here.
/// </summary>
/// <remarks>
/// Purpose: DuckDB treats SQL as code, and one internal error stops a whole instance. Neither may reach the process that owns drives.
/// Nothing is started or written before the first statement.
/// </remarks>
public sealed class SqlEngine : ISqlEngine, IAsyncDisposable
{
    private const int Writers = 2;
    private const int ChangeTimeouts = 10;
    private const long MaxUnpackedBytes = 12L << 30;

    /// <summary>A result of up to this size may use the reserve of free space, so that tables stay readable.</summary>
    private const long SmallResultBytes = 1 << 20;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMinutes(30);

    private readonly SqlEngineOptions _options;
    private readonly ITableStore _store;
    private readonly ScratchFolder _folder;
    private readonly ScratchSpace _space;
    private readonly FileCache _cache;
    private readonly QueryRunner _queries;
    private readonly IdleWorkers _workers;
    private readonly WorkerPool _readers;
    private readonly WorkerPool _writers;

    public SqlEngine(SqlEngineOptions options, ITableStore store, CsvDetector detectCsv)
    {
        (_options, _store) = (options, store);
        string parent = options.Folder ?? Path.GetTempPath();
        _folder = new ScratchFolder(parent);
        _space = new ScratchSpace(() => ReadSpace(parent), TimeProvider.System)
        {
            Pod = options.EphemeralLimitBytes is { } limit ? new EphemeralStorage(limit) : null,
        };
        _cache = new FileCache(_folder, store, options.CacheBytes, options.Budget) { Space = _space };
        _workers = new IdleWorkers(options, _folder, _cache);
        _readers = new WorkerPool(_workers, Plan(options.MemoryBytes), options.Workers, options.MemoryWait);
        _writers = new WorkerPool(_workers, Plan(Math.Max(options.MemoryBytes, TableLimits.WriterBytes)), Writers, WriteTimeout);
        _queries = new QueryRunner(_cache, new ObjectViews(_cache, detectCsv, options.Budget), _readers);

        WorkerLimits Plan(long wantedBytes) => WorkerLimits.Plan(wantedBytes, _workers.Share.CapacityBytes, options.Workers + Writers);
    }

    /// <summary>The memory that a flush or a compaction gets.</summary>
    public long WriterBytes => _writers.Limits.StatementBytes;

    public Task<Statement> InspectAsync(ParsedSql sql, CancellationToken cancellationToken) => OnLocalFilesAsync(() =>
        _readers.RunAsync(
            _options.QueryTimeout, (worker, stop) => Inspection.RunAsync(sql, worker.ReadTextAsync, stop), cancellationToken));

    public Task<IReadOnlyList<string>> NameAsync(
        IReadOnlyList<string> expressions, CancellationToken cancellationToken) => OnLocalFilesAsync(() =>
        _readers.RunAsync(
            _options.QueryTimeout,
            (worker, stop) => worker.ReadTextAsync(Inspection.SelectNames(expressions), stop),
            cancellationToken));

    public Task<QueryOutput> QueryAsync(QueryJob job, CancellationToken cancellationToken) =>
        OnLocalFilesAsync(() => _queries.RunAsync(job, _options.QueryTimeout, isPlanned: true, async (worker, bound, stop) =>
        {
            bool isPlain = !job.Statement.IsExplain && job.Parameters.Count == 0;
            long spareBytes = Math.Max(SmallResultBytes, _space.ReadSpareBytes());
            WorkerRequest request = new(job.Statement.IsExplain ? WorkerAction.Explain : WorkerAction.Query, bound.Statement.Sql)
            {
                Columns = isPlain && worker.Views.Described is var (sql, columns) && sql == bound.Statement.Sql
                    ? columns
                    : null,
                Parameters = bound.Parameters,
                Format = job.Format,
                IsSorted = job.Statement.IsSorted,
                MaxRows = job.MaxRows,
                MaxBytes = Math.Min(job.MaxBytes, spareBytes),
            };
            QueryOutput output = await worker.ReadResultAsync(request, stop);
            if (output.IsCut && spareBytes < job.MaxBytes && output.Content.Length > spareBytes)
            {
                output.Dispose();
                _cache.FreeSpace(2 * spareBytes);
                throw _space.Refuse("the result");
            }

            worker.Views.Described = isPlain ? (bound.Statement.Sql, output.Columns) : null;
            WarnOfRepeatedNames(bound);
            return output with { Columns = bound.Statement.Describe(output.Columns) };
        }, cancellationToken));

    public Task<QueryJob> PruneAsync(QueryJob job, CancellationToken cancellationToken) =>
        OnLocalFilesAsync(() => _queries.PruneAsync(job, _options.QueryTimeout, cancellationToken));

    public Task<QueryShape> DescribeAsync(QueryJob job, CancellationToken cancellationToken) => OnLocalFilesAsync(() => _queries.RunAsync(
        job with
        {
            Scans = [.. job.Scans.Select(scan => scan with { Files = [], Log = [] })],
            Objects = [.. job.Objects.Select(scan => scan with { Reference = scan.Reference with { MaxRows = 0 } })],
        },
        _options.QueryTimeout,
        isPlanned: false,
        async (worker, bound, stop) =>
        {
            QueryShape shape = await QueryRunner.ReadShapeAsync(worker, bound, stop);
            return shape with { Columns =
                job.Statement.IsExplain ? [WorkerSession.PlanColumn] : bound.Statement.Describe(shape.Columns) };
        },
        cancellationToken));

    public Task<IReadOnlyList<DataFile>> WriteAsync(WriteJob job, CancellationToken cancellationToken) => OnLocalFilesAsync(async () =>
    {
        using FileLease files = new(_cache);
        await files.PrepareAsync([job.Rows], cancellationToken);
        Task<IReadOnlyList<DataFile>> RunAsync(RewritePlan? plan) => UseWriterAsync(
            files,
            (worker, stop) => new FileWriter(worker, _cache, _store, job.Target) { Plan = plan }.WriteAsync(job, files, stop),
            cancellationToken);
        IReadOnlyList<DataFile> written;
        try
        {
            written = await RunAsync(plan: null);
        }
        catch (TableException failure) when (failure.Condition == SqlCondition.OutOfMemory && job.IsRewrite)
        {
            // A few rows may be far larger than the average.
            written = await RunAsync(RewritePlan.Frugal);
        }

        // Files that were compacted would fill the cache, although only queries of the past read them again.
        files.Dispose();
        _cache.Forget(job.Rows.Files.Select(rows => rows.File));
        return written;
    });

    public Task<IReadOnlyList<DataFile>> DeleteAsync(DeleteJob job, CancellationToken cancellationToken) => OnLocalFilesAsync(async () =>
    {
        using FileLease files = new(_cache);
        await files.PrepareAsync(job.Keys is { } keys ? [job.From, keys] : [job.From], cancellationToken);
        return await UseWriterAsync(
            files, (worker, stop) => new FileWriter(worker, _cache, _store, job.Target).DeleteAsync(job, files, stop), cancellationToken);
    });

    public Task<Stream> ListKeysAsync(TableScan rows, CancellationToken cancellationToken) => OnLocalFilesAsync(async () =>
    {
        TableScan all = rows with { Files = [.. rows.Files.Select(scan => new ScanFile(scan.File, []))] };
        using FileLease files = new(_cache);
        await files.PrepareAsync([all], cancellationToken);

        // A query waits for the keys of the log, so they must not queue behind a compaction. A flush sets no HasUniqueIds.
        (WorkerPool pool, TimeSpan limit) =
            all is { Files: [], HasUniqueIds: true } ? (_readers, _options.QueryTimeout) : (_writers, WriteTimeout);
        return await pool.RunAsync(limit, (worker, stop) => KeyListing.RunAsync(worker, all, files, stop), cancellationToken);
    });

    public Task<byte[]> ReadCachedAsync(
        ListedObject stored, IReadOnlyList<ByteRange> ranges, long blockBytes, CancellationToken cancellationToken) =>
        OnLocalFilesAsync(async () =>
        {
            using FileLease files = new(_cache);
            return await files.ReadAsync(stored, ranges, blockBytes, cancellationToken);
        });

    public async Task<Stream> CreateScratchAsync() => new BufferedStream(await OpenTemporaryAsync(), 64 << 10);

    public Task<ChangeResult> ChangeAsync(ChangeJob job, CancellationToken cancellationToken) => OnLocalFilesAsync(async () =>
    {
        using ReturnedRows? returned = job.Returning is null ? null : new(job, _folder.NewTemporaryPath());
        ChangeResult result = await _queries.RunAsync(
            job.Query with { IsWritten = true },
            _options.QueryTimeout * ChangeTimeouts,
            isPlanned: false,
            (worker, bound, stop) =>
                new FileWriter(worker, _cache, _store, job.Target) { Returned = returned }.ChangeAsync(job with { Query = bound }, stop),
            cancellationToken);
        if (returned is not null)
        {
            await returned.SendAsync(this, cancellationToken);
        }

        return result;
    });

    public Task<ParquetUpload> DescribeParquetAsync(string path, CancellationToken cancellationToken) => OnLocalFilesAsync(async () =>
    {
        (List<RowSpan> pieces, IReadOnlyList<ParquetColumn> columns) = UploadFooter.Read(path, WriterBytes);
        WorkerRequest request = new(WorkerAction.Describe, $"SELECT * FROM {ScanSql.Read([path])}");
        WorkerAnswer shape = await _writers.RunAsync(WriteTimeout, (worker, stop) => worker.CallAsync(request, stop), cancellationToken);
        ParquetUpload file = new(path, shape.Columns, pieces)
        {
            CutColumns = [.. Enumerable.Range(0, columns.Count).Where(index => columns[index].LosesNanoseconds)],
        };
        string[] titles = [.. columns.Select(column => column.Field.Name)];
        return titles.DistinctBy(ColumnName.Fold).Count() < titles.Length ? file with { Titles = titles } : file;
    });

    public Task<QueryOutput> ReadParquetAsync(ParquetUpload file, long rows, CancellationToken cancellationToken)
    {
        string names = SqlText.List(file.Columns.Select(column => SqlText.Name(column.Name)));
        string select = $"SELECT * FROM {ScanSql.Read([file.Path])} AS source({names}){(rows < file.Rows ? $" LIMIT {rows}" : "")}";
        WorkerRequest request = new(WorkerAction.Query, select) { MaxBytes = MaxUnpackedBytes };
        return OnLocalFilesAsync(() =>
            _readers.RunAsync(WriteTimeout, (worker, stop) => worker.ReadResultAsync(request, stop), cancellationToken));
    }

    /// <summary>A new file in the engine's folder, without a buffer. It is deleted when it is closed.</summary>
    public Task<FileStream> OpenTemporaryAsync() => OnLocalFilesAsync(() => Task.FromResult(new FileStream(
        _folder.NewTemporaryPath(), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Read, 0,
        FileOptions.DeleteOnClose)));

    /// <summary>Call this before appending to a temporary file. It removes cached files if that is necessary.</summary>
    /// <exception cref="TableException">Unavailable: the bytes would use the reserve of free space.</exception>
    public void DemandSpace(long sizeBytes)
    {
        if (_space.ReadSpareBytes() >= sizeBytes)
        {
            return;
        }

        _cache.FreeSpace(sizeBytes);
        if (_space.ReadSpareBytes() < sizeBytes)
        {
            throw _space.Refuse("the file");
        }
    }

    public ResourceShortage? FindShortage() => _space.FindShortage();

    public async ValueTask DisposeAsync()
    {
        await _readers.DisposeAsync();
        await _writers.DisposeAsync();
        await _workers.DisposeAsync();
        _folder.Dispose();
    }

    private Task<T> UseWriterAsync<T>(FileLease files, Func<WorkerProcess, CancellationToken, Task<T>> work, CancellationToken token) =>
        _writers.RunAsync(
            WriteTimeout,
            async (worker, stop) =>
            {
                await worker.OpenAsync(files, stop);
                return await work(worker, stop);
            },
            token);

    private (long FreeBytes, long TotalBytes) ReadSpace(string parent)
    {
        (long FreeBytes, long TotalBytes) disk = _options.ReadSpace?.Invoke() ?? ScratchSpace.Read(parent);
        return _space.Pod?.Narrow(disk, _cache.Measure() + _folder.MeasureUncached()) ?? disk;
    }

    private static void WarnOfRepeatedNames(QueryJob job)
    {
        if (job.Statement is { Dialect.HasPostgresSemantics: false, Translated: { } columns }
            && columns.DistinctBy(column => column.Label, StringComparer.OrdinalIgnoreCase).Count() < columns.Count)
        {
            job.Warn(SqlDialect.DescribeDifference(
                "A repeated column name gets a suffix, as in id_1. Give each column its own alias"));
        }
    }

    private static async Task<T> OnLocalFilesAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or System.ComponentModel.Win32Exception)
        {
            throw new TableException(TableError.Unavailable, $"SQL cannot use its directory or start a worker: {failure.Message}", failure);
        }
    }
}
