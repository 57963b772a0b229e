using System.Globalization;
using System.Text;
using Cairn.Sql.Files;
using Cairn.Sql.Parquet;
using Cairn.Sql.Scans;
using Cairn.Sql.Worker;
using Cairn.Sql.Workers;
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

    private static readonly Column[] DeleteColumns =
        [new(DataFile.PathFieldId, "file_path", "string"), new(DataFile.PathFieldId - 1, "pos", "long")];

    private readonly List<DataFile> _written = [];
    private bool _hasTables;

    public async Task<IReadOnlyList<DataFile>> WriteAsync(
        TableScan rows, FileLease files, TableScan replaced, FileLease ids, CancellationToken cancellationToken)
    {
        int? day = rows.Log.Select(item => item.Day).Concat(rows.Files.Select(scan => scan.File.Day)).Distinct().ToArray() is [var only]
            ? only
            : null;
        string? log = rows.Log.Count > 0 ? $"({LogSql.Write(worker.InputPath, rows)})" : null;
        if (log is not null && (day is null || replaced.Files.Count > 0))
        {
            // These rows are read more than once.
            await MakeTableAsync(Rows, $"FROM {log}", cancellationToken);
            log = Rows;
        }

        string select = $"({ScanSql.Select(rows, files, log, hasPositions: false)})";
        bool isSorted = rows is { Log: [{ IsInTimeOrder: true }], Files: [], HasUniqueIds: false } && target.SortBy.Count == 0;
        await WriteDaysAsync(select, rows.Columns, day, isSorted, cancellationToken);
        if (replaced.Files.Count > 0)
        {
            await MakeTableAsync(
                Hits,
                $"SELECT {ScanSql.File}, {ScanSql.Position} "
                + $"FROM ({ScanSql.Select(replaced, ids, null, hasPositions: true)}) WHERE id IN (SELECT id FROM {select})",
                cancellationToken);
            await WriteDeletesAsync(replaced.Files, cancellationToken);
        }

        return await FinishAsync(cancellationToken);
    }

    public async Task<IReadOnlyList<DataFile>> ChangeAsync(ChangeJob job, FileLease files, CancellationToken cancellationToken)
    {
        TableScan table = job.Query.Scans[0];
        await worker.Views.DefineAsync(job.Query, files, hasPositions: true, cancellationToken);
        IEnumerable<string> values = job.IsUpdate ? table.Columns.Select(Checked) : [];
        _hasTables = true;
        await worker.CallAsync(
            new WorkerRequest(
                WorkerAction.Run,
                $"CREATE OR REPLACE TABLE {Hits} AS SELECT {SqlText.List([.. values, ScanSql.File, ScanSql.Position])} "
                + $"FROM (\n{job.Query.Statement.Sql}\n)") { Parameters = job.Query.Parameters },
            cancellationToken);
        if (job.IsUpdate)
        {
            await WriteDaysAsync(Hits, table.Columns, null, isSorted: false, cancellationToken);
        }

        await WriteDeletesAsync(table.Files, cancellationToken);
        return await FinishAsync(cancellationToken);
    }

    /// <summary>A new value in its column's type. An id has to be there, and a timestamp has to be one that has a day.</summary>
    private static string Checked(Column column)
    {
        string name = SqlText.Name(column.Name), value = $"{name}::{SqlText.Type(column.Type)}";
        (string condition, string problem) = column == FixedColumns.Timestamp
            ? ($"year({value}) BETWEEN 1 AND 9999", "A timestamp must be within the years 1 to 9999.")
            : (column.IsRequired ? $"{value} IS NOT NULL" : "true", $"The column {column.Name} cannot be null.");
        return $"CASE WHEN {condition} THEN {value} ELSE error({SqlText.Text(problem)}) END AS {name}";
    }

    private Task MakeTableAsync(string name, string select, CancellationToken cancellationToken)
    {
        _hasTables = true;
        return worker.RunAsync($"CREATE OR REPLACE TABLE {name} AS {select}", cancellationToken);
    }

    private async Task<int[]> ReadDaysAsync(string rows, CancellationToken cancellationToken)
    {
        const string Time = "epoch_us(\"timestamp\")";
        IReadOnlyList<string> days = await worker.ReadTextAsync(
            $"SELECT DISTINCT (({Time} - ({Time} % {MicrosecondsPerDay} + {MicrosecondsPerDay}) % {MicrosecondsPerDay}) "
            + $"// {MicrosecondsPerDay})::VARCHAR FROM {rows}",
            cancellationToken);
        return days.Count <= TableLimits.JobDays
            ? [.. days.Select(text => int.Parse(text, CultureInfo.InvariantCulture))]
            : throw TableException.Invalid($"The rows span too many days ({days.Count}); "
                + "each day needs a separate file. Check for incorrect timestamps, or write fewer days at a time.");
    }

    private async Task WriteDaysAsync(
        string rows, IReadOnlyList<Column> columns, int? onlyDay, bool isSorted, CancellationToken cancellationToken)
    {
        string names = SqlText.List(columns.Select(column => SqlText.Name(column.Name)));
        string order = isSorted ? "" : $"ORDER BY {SqlText.List(target.SortBy.Append(FixedColumns.Timestamp.Name).Select(SqlText.Name))}";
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
        foreach (string text in await worker.ReadTextAsync($"SELECT DISTINCT {ScanSql.File}::VARCHAR FROM {Hits}", cancellationToken))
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

    private async Task WriteFileAsync(
        string select, IReadOnlyList<Column> columns, int? day, string? deletesOf, CancellationToken cancellationToken)
    {
        string ids = SqlText.List(columns.Select(column => $"{SqlText.Name(column.Name)}: {column.Id}"));
        double scale = Math.Min(1, (double)worker.Limits.StatementBytes / TableLimits.WriterBytes);
        int groupRows = Math.Clamp((int)(GroupCells * scale) / columns.Count / VectorRows * VectorRows, VectorRows, GroupRows);
        // Some readers find a renamed column by this schema, and not by the field ids of Parquet.
        string schema = JsonText.EncodeText(new
        {
            Type = "struct",
            Fields = columns.Select(column => new { column.Id, column.Name, Required = column.IsRequired, column.Type }),
        });
        string format = $"FORMAT parquet, COMPRESSION zstd, ROW_GROUP_SIZE {groupRows}, FIELD_IDS {{{ids}}}, "
            + $"STRING_DICTIONARY_PAGE_SIZE_LIMIT {Math.Min(DictionaryBytes, (int)(AllDictionaryBytes * scale) / columns.Count)}, "
            + $"KV_METADATA {{'iceberg.schema': {SqlText.Text(schema)}}}";
        await worker.CallAsync(
            new WorkerRequest(WorkerAction.Copy, $"COPY ({select}) TO {SqlText.Text(worker.OutputPath)} ({format})"), cancellationToken);
        await using FileStream local = File.OpenRead(worker.OutputPath);
        ThriftStruct fields = ParquetFooter.ReadFields(local.SafeFileHandle, local.Length);
        long count = ParquetFooter.CountRows(fields);
        if (count == 0)
        {
            // All rows of the compacted files were deleted.
            return;
        }

        (Dictionary<int, byte[]> lower, Dictionary<int, byte[]> upper) = ParquetBounds.Read(fields, columns);
        if (deletesOf is not null)
        {
            // Engines that do not read the referenced file find it by these bounds.
            lower[DataFile.PathFieldId] = upper[DataFile.PathFieldId] = Encoding.UTF8.GetBytes(deletesOf);
        }

        string folder = DateTime.UnixEpoch.AddDays(day ?? 0).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        string name = $"{Guid.CreateVersion7()}{(deletesOf is null ? "" : "-deletes")}.parquet";
        DataFile file = new($"{target.Location}/data/{folder}/{name}", count, local.Length)
        {
            IsDeletes = deletesOf is not null,
            Day = day,
            ReferencedPath = deletesOf,
            LowerBounds = lower,
            UpperBounds = upper,
        };
        await store.UploadAsync(file.Key, local, cancellationToken);
        cache.Adopt(file, worker.OutputPath);
        _written.Add(file);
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
