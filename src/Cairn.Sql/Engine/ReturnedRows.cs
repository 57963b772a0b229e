using Cairn.Sql.Execution;
using Cairn.Sql.Pool;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Engine;

/// <summary>
/// Keeps the rows of a change in a local file, over which its RETURNING clause then runs like any other query.
/// </summary>
internal sealed class ReturnedRows(ChangeJob job, string path) : IDisposable
{
    /// <param name="worker">The worker that has the rows.</param>
    /// <param name="rows">The new rows as they are stored, or the deleted ones.</param>
    /// <param name="cancellationToken">Stops the worker.</param>
    public async Task SaveAsync(WorkerProcess worker, string rows, CancellationToken cancellationToken)
    {
        (string Name, string Type)[] columns =
        [
            .. job.Columns.Select(column => (SqlText.Name(column.Name), SqlText.Type(column.Type))),
            .. job.Returning!.Carried.Select((column, index) => (CarriedColumn.NameAt(index), column.StoredType)),
        ];
        string cells = SqlText.List(columns.Select((column, index) => $"{column.Name}::{column.Type} AS c{index}"));
        WorkerRequest request = new(WorkerAction.WriteParquet, $"SELECT {cells} FROM {rows}")
        {
            Columns = [.. columns.Select((column, index) => new ResultColumn($"c{index}", column.Type))],
            ParquetOptions = "COMPRESSION snappy",
        };
        await worker.CallAsync(request, cancellationToken);
        File.Move(worker.OutputPath, path, overwrite: true);
    }

    public async Task SendAsync(ISqlEngine engine, CancellationToken cancellationToken)
    {
        QueryJob query = job.Returning!.Over(job.Columns, $"FROM {ScanSql.Read([path])} AS source");
        QueryOutput output = await engine.QueryAsync(query, cancellationToken);
        if (output.IsCut)
        {
            output.Dispose();
            throw TableException.LimitExceeded(
                "The result of RETURNING is too large. Nothing was changed. Return fewer columns, or change fewer "
                + "rows at a time.");
        }

        if (job.Returning.Sink is null)
        {
            output.Dispose();
            return;
        }

        await job.Returning.Sink.ReceiveAsync(output, cancellationToken);
    }

    public void Dispose() => File.Delete(path);
}
