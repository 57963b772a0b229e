using System.Diagnostics;
using Cairn.Import;
using Cairn.Sql;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.TablesApi.Metrics;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Calls;

/// <summary>Loads files. A file is put on the local disk first, because it is read more than once.</summary>
internal sealed class LoadCalls(FileImport import, SqlEngine engine, TableMetrics metrics)
{
    private const long MaxFileBytes = 8L << 30;

    // Each holds a piece of its rows in memory, and keeps a processor busy.
    private const int MaxLoads = 4;

    private int _loads;

    public async Task<Answers.Loaded> LoadAsync(
        string table, HttpRequest request, ImportOptions options, CancellationToken cancellationToken)
    {
        table = TableName.Parse(table).ToString();
        if (request.ContentType?.StartsWith("multipart/", StringComparison.OrdinalIgnoreCase) == true)
        {
            throw TableException.Invalid(
                "Send the file itself as the body, and no form: curl --data-binary @FILE, or curl -T FILE -X POST.");
        }

        (long start, long sizeBytes, ImportReport? report) = (Stopwatch.GetTimestamp(), 0, null);
        try
        {
            if (Interlocked.Increment(ref _loads) > MaxLoads)
            {
                throw new TableException(TableError.Busy, $"This node is loading {MaxLoads} files already. Try again when one has ended.");
            }

            await using FileStream file = await engine.OpenTemporaryAsync();
            await ReceiveAsync(request, file, cancellationToken);
            (sizeBytes, file.Position) = (file.Length, 0);
            report = await import.LoadAsync(table, new BufferedStream(file, 64 << 10), options, cancellationToken);
            return new(true, $"Loaded {report.Rows} rows into {table}.", report.Rows, report.Notes);
        }
        finally
        {
            Interlocked.Decrement(ref _loads);
            metrics.CountWrite(
                table, report is not null, int.CreateSaturating(report?.Rows ?? 0), sizeBytes, Stopwatch.GetElapsedTime(start));
        }
    }

    private static async Task ReceiveAsync(HttpRequest request, FileStream file, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[1 << 20];
        for (int count = 1; count > 0;)
        {
            if (Math.Max(request.ContentLength ?? 0, file.Position) > MaxFileBytes)
            {
                throw new BadHttpRequestException(
                    $"A file has at most {MaxFileBytes >> 30} GiB. Split it.", StatusCodes.Status413PayloadTooLarge);
            }

            count = await request.Body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
            try
            {
                await file.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            }
            catch (IOException failure)
            {
                throw new TableException(TableError.Unavailable, "The folder of this node's cache has no room for the file.", failure);
            }
        }
    }
}
