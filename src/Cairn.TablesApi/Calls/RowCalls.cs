using System.Diagnostics;
using System.Globalization;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Cairn.Tables.Service;
using Cairn.Tables.Writing;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Contracts;
using Cairn.TablesApi.Metrics;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Calls;

/// <summary>Writes, updates and deletes of rows.</summary>
internal sealed class RowCalls(TableService service, TableMetrics metrics, string nodeId)
{
    public const int MaxRows = 10_000;
    public const string ProducerHeader = "Cairn-Producer";
    public const string SequenceHeader = "Cairn-Sequence";

    private const string Repeat = "This batch was already written; nothing was added.";

    public static ProducerBatch? ReadProducer(IHeaderDictionary headers)
    {
        (string? producer, string? sequence) = (headers[ProducerHeader], headers[SequenceHeader]);
        return producer is null && sequence is null ? null
            : !string.IsNullOrEmpty(producer) && long.TryParse(sequence, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
                ? new ProducerBatch(producer, number)
                : throw TableException.Invalid($"Send both {ProducerHeader} (a name) and {SequenceHeader} (a counter that starts at 1).");
    }

    public async Task<Answers.Written> WriteAsync(
        WriteTarget target, RowInput row, ProducerBatch? producer, CancellationToken cancellationToken)
    {
        WriteReceipt receipt = await CountAsync(target, [row], producer, cancellationToken);
        return receipt.Refused is [var refused, ..]
            ? throw TableException.Invalid(refused.Message)
            : new(true, receipt.IsRepeat ? Repeat : "The row was written.", nodeId, receipt.Ids is [{ } id] ? id : "",
                ListWarnings(receipt, misfit => misfit.Message));
    }

    /// <summary>Writes the records that can be read, and names each of the others by its index.</summary>
    /// <param name="target">The table and the caller.</param>
    /// <param name="records">In the form of their protocol.</param>
    /// <param name="read">Throws a TableException for a record that it cannot read.</param>
    /// <param name="producer">Null if the caller does not number its batches.</param>
    /// <param name="firstIndex">The index of the first record in messages.</param>
    /// <param name="cancellationToken">The rows may or may not be written.</param>
    public async Task<Answers.BatchWritten> WriteAsync<T>(
        WriteTarget target, IReadOnlyList<T> records, Func<T, RowInput> read, ProducerBatch? producer, long firstIndex,
        CancellationToken cancellationToken)
    {
        if (records.Count is 0 or > MaxRows)
        {
            throw TableException.Invalid($"A batch must have 1 to {MaxRows} records, but this one has {records.Count}.");
        }

        (List<RowInput> rows, List<int> places, List<RowProblem> problems) = (new(records.Count), new(records.Count), []);
        for (int index = 0; index < records.Count; index++)
        {
            try
            {
                rows.Add(read(records[index]));
                places.Add(index);
            }
            catch (TableException failure)
            {
                problems.Add(new RowProblem(index, failure.Message));
            }
        }

        // A producer mends its batch and keeps its number.
        if (producer is not null && problems is [var first, ..])
        {
            throw TableException.Invalid($"No row was written. Row {first.Index}: {first.Message}");
        }

        WriteReceipt receipt = rows.Count == 0 ? new([], [], []) : await CountAsync(target, rows, producer, cancellationToken);
        string?[] ids = new string?[records.Count];
        for (int row = 0; row < receipt.Ids.Count; row++)
        {
            ids[places[row]] = receipt.Ids[row];
        }

        problems.AddRange(receipt.Refused.Select(Place));
        int written = records.Count - problems.Count;
        string message = receipt.IsRepeat ? Repeat : $"{written} of {records.Count} records were written.";
        return new(problems.Count == 0, message, nodeId, written, [.. problems.OrderBy(problem => problem.Index).Select(Describe)], ids)
        {
            Warnings = ListWarnings(receipt, misfit => Describe(Place(misfit))),
        };

        RowProblem Place(RowProblem problem) => problem with { Index = places[(int)problem.Index] };
        string Describe(RowProblem problem) => $"record {firstIndex + problem.Index}: {problem.Message}";
    }

    public async Task<Answers.Done> UpdateAsync(
        string? table, RowInput row, bool isPartial, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Write, Given.Table(table));
        Given.Text(row.Id, "id");
        TableName name = TableName.Parse(Given.Table(table));
        try
        {
            await service.Changes.UpdateAsync(Given.Table(table), row, isPartial, cancellationToken);
        }
        catch (TableException failure) when (isPartial && HiddenColumns.CouldLeak(failure, caller.Access, name))
        {
            // The error may be about a value of the stored row.
            throw HiddenColumns.Refuse(name);
        }

        return new("The row was updated.", nodeId);
    }

    public async Task<Answers.Deleted> DeleteAsync(
        string? table, IReadOnlyList<string>? ids, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Write, Given.Table(table));
        if (ids is not { Count: > 0 and <= MaxRows } || ids.Any(string.IsNullOrEmpty))
        {
            throw TableException.Invalid($"Specify 1 to {MaxRows} non-empty ids.");
        }

        long count = await service.Changes.DeleteAsync(Given.Table(table), ids, cancellationToken);
        return new(true, $"Rows deleted: {count}.", count, []);
    }

    private static string[]? ListWarnings(WriteReceipt receipt, Func<RowProblem, string> describe) =>
        receipt.Misfits.Count + receipt.Notes.Count == 0 ? null : [.. receipt.Misfits.Select(describe), .. receipt.Notes];

    private async Task<WriteReceipt> CountAsync(
        WriteTarget target, List<RowInput> rows, ProducerBatch? producer, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        (int count, long sizeBytes, bool isSuccess) = (0, 0, false);
        metrics.AddPending(rows.Count);
        try
        {
            await target.AuthorizeAsync(service, cancellationToken);
            WriteReceipt receipt = await service.Writes.WriteAsync(target.Table, rows, producer, cancellationToken);
            isSuccess = receipt.Refused.Count < rows.Count;
            for (int row = 0; row < rows.Count && !receipt.IsRepeat; row++)
            {
                (count, sizeBytes) = receipt.Ids[row] is null ? (count, sizeBytes) : (count + 1, sizeBytes + rows[row].Payload.Length);
            }

            return receipt;
        }
        finally
        {
            metrics.AddPending(-rows.Count);
            metrics.CountWrite(target.Table, isSuccess, count, sizeBytes, Stopwatch.GetElapsedTime(start));
        }
    }
}
