using System.Globalization;
using System.Text;
using Cairn.Sql.Execution;
using Cairn.Sql.Files;
using Cairn.Sql.Parquet;
using Cairn.Sql.Pool;
using Cairn.Sql.Scans;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using static System.TimeSpan;

namespace Cairn.Sql.Engine;

/// <summary>Has a worker write the data files and delete files of one job, and uploads them.</summary>
internal sealed class FileWriter(WorkerProcess worker, FileCache cache, ITableStore store, FileTarget target)
{
    private const string Rows = $"{WorkerProgram.OwnSchema}.rows";
    private const string Hits = $"{WorkerProgram.OwnSchema}.hits";

    // A row group is held in memory until it is full, so wide tables get shorter ones.
    private const int GroupRows = 122_880;
    private const int GroupCells = 4_000_000;
    private const int VectorRows = 2_048;

    // DuckDB reserves the room for the dictionary of each text column in advance.
    private const int DictionaryBytes = 1 << 20;
    private const int AllDictionaryBytes = 32 << 20;

    // The limit of a single PUT in S3.
    private const long MaxFileBytes = 5L << 30;

    private static readonly Column[] DeleteColumns =
        [new(DataFile.PathFieldId, "file_path", "string"), new(DataFile.PathFieldId - 1, "pos", "long")];

    private static readonly Partition Unpartitioned = new(0, []) { IsGlobal = true };

    private readonly List<DataFile> _written = [];
    private Partition? _partition = target.Partition;
    private bool _hasTables;

    // Generated ids ascend with time. If the rows are not reordered, the bounds of a row group serve as well as a bloom filter.
    private bool _hasAscendingIds;

    /// <summary>Receives the rows of a change that has a RETURNING clause.</summary>
    public ReturnedRows? Returned { get; init; }

    /// <summary>The plan of a rewrite. If this is null, the writer measures the rows.</summary>
    public RewritePlan? Plan { get; set; }

    public Task<IReadOnlyList<DataFile>> WriteAsync(WriteJob job, FileLease files, CancellationToken cancellationToken)
    {
        ChoosePartition(job.Rows.Columns);
        return FinishOrTidyAsync(
            job.Upload is { } piece
                ? WriteUploadAsync(piece, job.Rows.Columns, cancellationToken)
                : WriteScanAsync(job, files, cancellationToken),
            cancellationToken);
    }

    public async Task<IReadOnlyList<DataFile>> DeleteAsync(DeleteJob job, FileLease files, CancellationToken cancellationToken)
    {
        ChoosePartition(job.From.Columns);
        await MakeTableAsync(Hits, PositionSql.SelectChosen(job, files, worker.InputPath), cancellationToken);
        return await FinishOrTidyAsync(WriteDeletesAsync(job.From.Files, cancellationToken), cancellationToken);
    }

    public async Task<ChangeResult> ChangeAsync(ChangeJob job, CancellationToken cancellationToken)
    {
        ChoosePartition(job.Columns);
        int? day = job.Timestamp is { } time ? TimeText.ToDay(time) : null;
        bool isSorted = day is not null && target.SortBy.Count == 0;
        string rows = job.Kind == ChangeKind.Delete
            ? $"FROM (\n{job.Query.Statement.Sql}\n)"
            : DeclaredValues.Enforce(RowChecks.Select(job), job);
        if ((day is not null || _partition is not null) && Returned is null
            && job is { Kind: ChangeKind.Insert, ChecksUniqueIds: false, IsTrial: false, Query.Parameters: [] })
        {
            // These rows are read only once, so they stream from the query into the file.
            _hasAscendingIds = isSorted && job.IdRules is null;
            await WriteRowsAsync($"({rows})", job.Columns, day, isSorted, cancellationToken);
            return new ChangeResult(await FinishAsync(cancellationToken), _written.Sum(file => file.Rows));
        }

        _hasTables = true;
        WorkerRequest select = new(WorkerAction.Run, $"CREATE OR REPLACE TABLE {Hits} AS {rows}");
        await worker.CallAsync(select with { Parameters = job.Query.Parameters }, cancellationToken);
        try
        {
            return await WriteHitsAsync(job, day, isSorted, cancellationToken);
        }
        catch (Exception) when (worker.IsUsable)
        {
            // The rows would otherwise take memory from the worker's next statements.
            await FinishAsync(CancellationToken.None);
            throw;
        }
    }

    /// <summary>DuckDB restores a sorted column from its sort key, which has no negative zero.</summary>
    private static string WriteSortKey(string name, IReadOnlyList<Column> columns) =>
        columns.Any(column => column.Name == name && TypeTree.Parse(SqlText.Type(column.Type)).HasFloats)
            ? $"row({SqlText.Name(name)})"
            : SqlText.Name(name);

    /// <summary>An exact table has no timestamp by which its rows could be split into days.</summary>
    private void ChoosePartition(IReadOnlyList<Column> columns) =>
        _partition ??= FixedColumns.AreIn(columns) ? null : Unpartitioned;

    private async Task WriteScanAsync(WriteJob job, FileLease files, CancellationToken cancellationToken)
    {
        TableScan rows = job.Rows;
        int? day = rows.Log.Select(item => item.Day).Concat(rows.Files.Select(scan => scan.File.Day)).Distinct().ToArray() is [var only]
            ? only
            : null;
        string? log = rows.Log.Count > 0 ? $"({LogSql.Write(worker.InputPath, rows)})" : null;
        if (log is not null && day is null)
        {
            // These rows are read more than once.
            await MakeTableAsync(Rows, $"FROM {log}", cancellationToken);
            log = Rows;
        }

        string select = rows.SelectWritten($"({ScanSql.Select(rows, files, log, hasPositions: false)})");
        Plan ??= job.IsRewrite
            ? await RewritePlan.MeasureAsync(worker, rows, select, mustSort: target.SortBy.Count > 0, cancellationToken)
            : RewritePlan.Unlimited;
        if (target.Partition is not null)
        {
            string names = SqlText.List(rows.Columns.Select(column => SqlText.Name(column.Name)));
            await WriteFileAsync($"SELECT {names} FROM {select}", rows.Columns, null, null, cancellationToken);
            return;
        }

        bool isSorted = rows is { Log: [{ IsInTimeOrder: true }], Files: [], HasUniqueIds: false } && target.SortBy.Count == 0;
        await WriteRowsAsync(select, rows.Columns, day, isSorted, cancellationToken);
    }

    private async Task WriteUploadAsync(UploadPiece piece, IReadOnlyList<Column> columns, CancellationToken cancellationToken)
    {
        UploadSql sql = new(piece, columns);
        IReadOnlyList<string> survey = await worker.ReadTextAsync(sql.Survey, cancellationToken);
        int[] days = [.. survey.Take(2).Select(time => TimeText.ToDay(long.Parse(time, CultureInfo.InvariantCulture)))];
        (bool isInTimeOrder, bool hasDuplicates) = (survey[2] == "0", survey[3] != "0");
        int? day = days[0] == days[1] ? days[0] : null;
        bool isSorted = isInTimeOrder && !hasDuplicates && target.SortBy.Count == 0;
        _hasAscendingIds = isSorted && !sql.HasIds && piece.Settings.IdStrategy != "custom";
        string rows = sql.Select(hasDuplicates);
        if (day is null)
        {
            // In a sorted table, the query for one day skips the rows of the other days.
            await MakeTableAsync(Rows, $"FROM {rows} {(isSorted ? "" : "ORDER BY \"timestamp\"")}", cancellationToken);
            (rows, isSorted) = (Rows, target.SortBy.Count == 0);
        }

        await WriteRowsAsync(rows, columns, day, isSorted, cancellationToken);
    }

    private async Task<ChangeResult> WriteHitsAsync(ChangeJob job, int? day, bool isSorted, CancellationToken cancellationToken)
    {
        string kept = job.Kind == ChangeKind.Merge ? $"(FROM {Hits} WHERE {ChangeJob.KeptColumn})" : Hits;
        await CheckHitsAsync(job, kept, cancellationToken);
        if (job.IsTrial)
        {
            return new ChangeResult(await FinishAsync(cancellationToken), 0);
        }

        if (Returned is not null)
        {
            await Returned.SaveAsync(worker, kept, cancellationToken);
        }

        if (job.Kind != ChangeKind.Delete)
        {
            await WriteRowsAsync(kept, job.Columns, day, isSorted, cancellationToken);
        }

        if (job.Kind != ChangeKind.Insert)
        {
            await WriteDeletesAsync(job.Query.TargetScan.Files, cancellationToken);
        }

        string count = (await worker.ReadTextAsync($"SELECT count(*) FROM {Hits}", cancellationToken))[0];
        return new ChangeResult(await FinishAsync(cancellationToken), long.Parse(count, CultureInfo.InvariantCulture));
    }

    /// <summary>Checks the rules that involve more than one row.</summary>
    private async Task CheckHitsAsync(ChangeJob job, string kept, CancellationToken cancellationToken)
    {
        const string Repeated = $"SELECT 1 FROM {Hits} WHERE {ScanSql.File} IS NOT NULL "
            + $"GROUP BY {ScanSql.File}, {ScanSql.Position} HAVING count(*) > 1 LIMIT 1";
        if (job.Kind is ChangeKind.Merge or ChangeKind.Update && await worker.ReadTextAsync(Repeated, cancellationToken) is [_])
        {
            throw TableException.Invalid(
                SqlCondition.CardinalityViolation,
                "Several source rows would change the same row of the table. Nothing was changed; remove the duplicates from the source.");
        }

        await (job.ChecksUniqueIds ? KeyChecks.DemandUniqueAsync(worker, job, Hits, kept, cancellationToken) : Task.CompletedTask);
    }

    private async Task MakeTableAsync(string name, string select, CancellationToken cancellationToken)
    {
        _hasTables = true;
        await worker.CallAsync(new(WorkerAction.Copy, $"CREATE OR REPLACE TABLE {name} AS {select}"), cancellationToken);
    }

    private async Task<int[]> ReadDaysAsync(string rows, CancellationToken cancellationToken)
    {
        const string Time = "epoch_us(\"timestamp\")";
        IReadOnlyList<string> days = await worker.ReadTextAsync(
            $"SELECT DISTINCT (({Time} - ({Time} % {MicrosecondsPerDay} + {MicrosecondsPerDay}) % {MicrosecondsPerDay}) "
            + $"// {MicrosecondsPerDay})::VARCHAR FROM {rows} LIMIT {TableLimits.JobDays + 1}",
            cancellationToken);
        return days.Count <= TableLimits.JobDays
            ? [.. days.Select(text => int.Parse(text, CultureInfo.InvariantCulture))]
            : throw TableException.Invalid($"The rows span too many days (more than {TableLimits.JobDays}); "
                + "each day needs a separate file. Check for incorrect timestamps, or write fewer days at a time.");
    }

    private async Task WriteRowsAsync(
        string rows, IReadOnlyList<Column> columns, int? onlyDay, bool isSorted, CancellationToken cancellationToken)
    {
        string names = SqlText.List(columns.Select(column => SqlText.Name(column.Name)));
        string[] keys = [.. target.SortBy.Select(name => WriteSortKey(name, columns))];
        if (_partition is not null)
        {
            string sort = keys.Length == 0 || Plan is { Sorts: false } ? "" : $"ORDER BY {SqlText.List(keys)}";
            await WriteFileAsync($"SELECT {names} FROM {rows} {sort}", columns, null, null, cancellationToken);
            return;
        }

        string time = SqlText.Name(FixedColumns.Timestamp.Name);
        string order = isSorted || Plan is { Sorts: false } ? "" : $"ORDER BY {SqlText.List(keys.Append(time))}";
        int[] days = onlyDay is { } known ? [known] : await ReadDaysAsync(rows, cancellationToken);
        foreach (int day in days)
        {
            string where = days.Length == 1 ? "" : $"WHERE \"timestamp\" >= make_timestamptz({day * MicrosecondsPerDay}) "
                + $"AND \"timestamp\" < make_timestamptz({(day + 1) * MicrosecondsPerDay})";
            await WriteFileAsync($"SELECT {names} FROM {rows} {where} {order}", columns, day, null, cancellationToken);
        }
    }

    private async Task WriteDeletesAsync(IReadOnlyList<ScanFile> files, CancellationToken cancellationToken)
    {
        const string Touched = $"SELECT DISTINCT {ScanSql.File}::VARCHAR FROM {Hits} WHERE {ScanSql.File} IS NOT NULL";
        foreach (string text in await worker.ReadTextAsync(Touched, cancellationToken))
        {
            int number = int.Parse(text, CultureInfo.InvariantCulture);
            DataFile rows = files[number].File;
            await WriteFileAsync(
                $"SELECT {SqlText.Text(rows.Path)} AS file_path, {ScanSql.Position} AS pos FROM {Hits} "
                + $"WHERE {ScanSql.File} = {number} ORDER BY pos",
                DeleteColumns,
                rows.Day,
                rows.Path,
                cancellationToken);
        }
    }

    private string ChooseOptions(IReadOnlyList<Column> columns)
    {
        string ids = FieldIds.List(columns);
        double scale = Math.Min(1, (double)worker.Limits.StatementBytes / TableLimits.WriterBytes);
        long fitting = Math.Min((long)(GroupCells * scale) / columns.Count, Plan?.MaxGroupRows ?? GroupRows);
        long groupRows = Math.Clamp(fitting / VectorRows * VectorRows, VectorRows, GroupRows);

        // Some readers find a renamed column by this schema, and not by the field ids of Parquet.
        string schema = JsonText.EncodeText(new
        {
            Type = "struct",
            Fields = columns.Select(column => new { column.Id, column.Name, Required = column.IsRequired, Type = column.TypeAsJson() }),
        });
        return $"COMPRESSION zstd, ROW_GROUP_SIZE {groupRows}, FIELD_IDS {{{ids}}}, "
            + $"STRING_DICTIONARY_PAGE_SIZE_LIMIT {Math.Min(DictionaryBytes, (int)(AllDictionaryBytes * scale) / columns.Count)}, "
            + $"KV_METADATA {{'iceberg.schema': {SqlText.Text(schema)}}}";
    }

    private async Task WriteFileAsync(
        string select, IReadOnlyList<Column> columns, int? day, string? deletesOf, CancellationToken cancellationToken)
    {
        Column? id = columns.FirstOrDefault(column => column is { Name: "id", Type: "string" or "int" or "long" or "uuid" });
        WorkerRequest request = new(WorkerAction.WriteParquet, select)
        {
            Columns = [.. columns.Select(column => new ResultColumn(column.Name, SqlText.Type(column.Type)))],
            ParquetOptions = ChooseOptions(columns),
            FilteredIdType = _hasAscendingIds ? null : id?.Type,
        };
        await worker.CallAsync(request, cancellationToken);
        await using FileStream local = File.OpenRead(worker.OutputPath);
        if (local.Length > MaxFileBytes)
        {
            File.Delete(worker.OutputPath);
            throw TableException.LimitExceeded($"A statement can write at most {MaxFileBytes >> 30} GiB"
                + $"{(day is null ? "" : " for each day of timestamp")}. Write the rows in several statements.");
        }

        ThriftStruct fields = ParquetFooter.ReadFields(local.SafeFileHandle, local.Length);
        long count = ParquetFooter.CountRows(fields);
        if (count == 0)
        {
            // The query selected no rows, or all rows of the compacted files were deleted.
            return;
        }

        (Dictionary<int, byte[]> lower, Dictionary<int, byte[]> upper) = ParquetBounds.Read(fields, columns);
        if (deletesOf is not null)
        {
            // Engines that do not read the referenced file find it by these bounds.
            lower[DataFile.PathFieldId] = upper[DataFile.PathFieldId] = Encoding.UTF8.GetBytes(deletesOf);
        }

        string folder = day is null ? "other" : DateTime.UnixEpoch.AddDays(day.Value).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        string name = $"{Guid.CreateVersion7()}{(deletesOf is null ? "" : "-deletes")}.parquet";
        DataFile file = new($"{target.Location}/data/{folder}/{name}", count, local.Length)
        {
            IsDeletes = deletesOf is not null,
            Day = day,
            Partition = _partition,
            Counts = ParquetBounds.Count(fields, [.. columns.Where(column => lower.ContainsKey(column.Id))]),
            ReferencedPath = deletesOf,
            LowerBounds = lower,
            UpperBounds = upper,
        };
        if (target.MovesRows || file.IsDeletes)
        {
            await store.UploadBeyondQuotaAsync(file.Key, local, cancellationToken);
        }
        else
        {
            await store.UploadAsync(file.Key, local, cancellationToken);
        }

        cache.Adopt(file, worker.OutputPath);
        _written.Add(file);
    }

    /// <summary>Background work is repeated until it succeeds, so a failed attempt must not leave its files to the orphan sweep.</summary>
    private async Task<IReadOnlyList<DataFile>> FinishOrTidyAsync(Task writing, CancellationToken cancellationToken)
    {
        try
        {
            await writing;
        }
        catch (Exception failure) when (failure is not (OperationCanceledException or TableException { Error: TableError.Unavailable }))
        {
            await FileCache.ForEachAsync(_written, (file, stop) => store.DeleteAsync(file.Key, stop), cancellationToken);
            throw;
        }

        return await FinishAsync(cancellationToken);
    }

    private async Task<IReadOnlyList<DataFile>> FinishAsync(CancellationToken cancellationToken)
    {
        if (_hasTables)
        {
            await worker.RunAsync($"DROP TABLE IF EXISTS {Rows}; DROP TABLE IF EXISTS {Hits}", cancellationToken);
        }

        File.Delete(worker.InputPath);
        return _written;
    }
}
