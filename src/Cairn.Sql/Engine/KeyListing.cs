using Cairn.Sql.Execution;
using Cairn.Sql.Files;
using Cairn.Sql.Pool;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Engine;

/// <summary>Has a worker hash and sort the keys of files or of log objects.</summary>
internal static class KeyListing
{
    public static async Task<Stream> RunAsync(WorkerProcess worker, TableScan scan, FileLease files, CancellationToken cancellationToken)
    {
        string hash = $"{KeyHash.Select(scan.Columns)} AS hash";
        bool isLog = scan.Files.Count == 0;
        string rows = isLog
            ? $"SELECT {hash}, {LogSql.Object} AS file, 0 AS position "
                + $"FROM ({LogSql.Write(worker.InputPath, scan, scan.Log.Select((item, index) => (item, index)))})"
            : $"SELECT {hash}, {ScanSql.File} AS file, {ScanSql.Position} AS position "
                + $"FROM ({ScanSql.Select(scan, files, null, hasPositions: true)})";
        await worker.OpenAsync(files, cancellationToken);
        QueryOutput output = await ListAsync(worker, rows, cancellationToken);
        File.Delete(worker.InputPath);

        // An index that lacked a row would let a key be stored twice.
        long expected = isLog ? scan.Log.Sum(item => (long)item.Rows) : scan.Files.Sum(file => file.File.Rows);
        if (output.Content.Length != expected * KeyEntry.SizeBytes)
        {
            long found = output.Content.Length / KeyEntry.SizeBytes;
            output.Dispose();
            throw new TableException(TableError.Damaged, $"The table's metadata counts {expected} rows where {found} were read.");
        }

        return output.Content;
    }

    /// <summary>Lists the keys of rows that the worker holds, without their places.</summary>
    public static Task<QueryOutput> RunAsync(
        WorkerProcess worker, IReadOnlyList<Column> columns, string rows, CancellationToken cancellationToken)
    {
        string stored = SqlText.List(KeyColumns.Of(columns)
            .Select(column => $"{SqlText.Name(column.Name)}::{SqlText.Type(column.Type)} AS {SqlText.Name(column.Name)}"));
        string hashed = $"SELECT {KeyHash.Select(columns)} AS hash, 0 AS file, 0 AS position FROM (SELECT {stored} FROM {rows})";
        return ListAsync(worker, hashed, cancellationToken);
    }

    private static Task<QueryOutput> ListAsync(WorkerProcess worker, string rows, CancellationToken cancellationToken)
    {
        string select = "SELECT ('0x' || hash[1:16])::UBIGINT, ('0x' || hash[17:24])::UINTEGER, file::INTEGER, position::INTEGER "
            + $"FROM ({rows}) ORDER BY 1, 2, 3, 4";
        return worker.ReadResultAsync(new(WorkerAction.ListKeys, select), cancellationToken);
    }
}
