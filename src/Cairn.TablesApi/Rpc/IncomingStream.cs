using System.Globalization;
using Cairn.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Cairn.TablesApi.Rpc.Contract;
using Google.Protobuf;
using Grpc.Core;

namespace Cairn.TablesApi.Rpc;

/// <summary>One call of StreamWrite.</summary>
/// <remarks>
/// Messages that arrive while a batch is written make the next batch, so a client may send single records. Reading pauses when that
/// batch is full, and while the table's log is: HTTP/2 then slows the client down.
/// Invariant: records are written in the order of the stream, so after a failure the client knows where to go on.
/// </remarks>
internal sealed class IncomingStream(RowCalls rows, Caller caller, Metadata trailers, CancellationToken cancellation)
{
    private const string HandledTrailer = "cairn-handled";
    private const string UncertainTrailer = "cairn-uncertain";

    /// <summary>The response lists this many rejected records and as many warnings, and counts the rest.</summary>
    private const int MaxErrors = 100;

    /// <summary>A full log is waited for this often, which is the time of one flush by default.</summary>
    private const int MaxWaits = 60;

    private static readonly TimeSpan BusyPause = TimeSpan.FromSeconds(1);

    private readonly StreamWriteResponse _answer = new();
    private long _handled;
    private long _warnings;

    // The records of a batch whose put has failed. All of them may be written.
    private int _uncertain;

    public async Task<StreamWriteResponse> WriteAsync(IAsyncStreamReader<StreamWriteRequest> messages)
    {
        Task writing = Task.CompletedTask;
        (List<DataRecord> waiting, string table, long sizeBytes) = ([], "", 0);
        using CancellationTokenSource reading = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<bool> next = ReadAsync(messages, reading.Token);
        try
        {
            while (true)
            {
                if (waiting.Count > 0 && (writing.IsCompleted || await Task.WhenAny(next, writing) == writing))
                {
                    await FlushAsync();
                }

                // A failed write ends the call at once, even if the client is silent.
                await await Task.WhenAny(writing, next);
                if (!await next)
                {
                    break;
                }

                StreamWriteRequest message = messages.Current;
                bool isOtherTable = message.Table.Length > 0 && message.Table != table;
                if (isOtherTable || waiting.Count >= RowCalls.MaxRows || sizeBytes >= GrpcEndpoint.MaxMessageBytes)
                {
                    await FlushAsync();
                    table = isOtherTable ? message.Table : table;
                }

                waiting.AddRange(message.Records);
                sizeBytes += message.CalculateSize();
                next = ReadAsync(messages, reading.Token);
            }

            await FlushAsync();
            await writing;
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            // If reading has failed, a write may still be under way, and the count is not final before it ends.
            await writing.ContinueWith(ended => ended.Exception, TaskScheduler.Default);
            trailers.Add(HandledTrailer, _handled.ToString(CultureInfo.InvariantCulture));
            trailers.Add(UncertainTrailer, _uncertain.ToString(CultureInfo.InvariantCulture));
            if (Explain(failure) is { } explained)
            {
                throw explained;
            }

            throw;
        }
        finally
        {
            // The web server reuses this call's input for the connection's next call, which a read that is still pending would break.
            await reading.CancelAsync();
            await next.ContinueWith(ended => ended.Exception, TaskScheduler.Default);
        }

        return Summarize();

        async Task FlushAsync()
        {
            await writing;
            (writing, waiting, sizeBytes) = (WriteAsync(table, waiting), [], 0);
        }
    }

    private StreamWriteResponse Summarize()
    {
        long untold = _handled - _answer.RecordsCount - _answer.Errors.Count;
        _answer.Errors.AddRange(untold > 0 ? [$"{untold} more records were rejected."] : []);
        long unlisted = _warnings - _answer.Warnings.Count;
        _answer.Warnings.AddRange(unlisted > 0 ? [$"Warnings that are not listed: {unlisted}."] : []);
        _answer.Success = _answer.Errors.Count == 0;
        return _answer;
    }

    private static async Task<bool> ReadAsync(
        IAsyncStreamReader<StreamWriteRequest> messages, CancellationToken cancellationToken)
    {
        try
        {
            return await messages.MoveNext(cancellationToken);
        }
        catch (Exception failure)
            when (failure is not InvalidProtocolBufferException && ClientGoneException.IsCause(failure))
        {
            throw new ClientGoneException(failure);
        }
    }

    /// <returns>Null for a surprise, whose text is not for clients.</returns>
    private Exception? Explain(Exception failure)
    {
        string progress = $"The first {_handled} records of the stream were processed"
            + (_uncertain > 0
                ? $", and the next {_uncertain} may have been written. Then the stream failed:"
                : ". Then the stream failed:");
        return failure switch
        {
            TableException known => new TableException(known.Error, $"{progress} {known.Message}", known),
            RpcException refused => new RpcException(new Status(refused.StatusCode, $"{progress} {refused.Status.Detail}")),
            InvalidProtocolBufferException =>
                TableException.Invalid($"{progress} A message is not a valid StreamWriteRequest. {failure.Message}"),
            _ => null,
        };
    }

    private async Task WriteAsync(string table, List<DataRecord> records)
    {
        foreach (DataRecord[] batch in records.Chunk(RowCalls.MaxRows))
        {
            Answers.BatchWritten written = await WritePatientlyAsync(table, batch);
            _handled += batch.Length;
            _answer.RecordsCount += written.RecordsCount;
            _answer.Errors.AddRange(written.Errors.Take(MaxErrors - _answer.Errors.Count));
            string[] warnings = [.. (written.Warnings ?? []).Except(_answer.Warnings)];
            _warnings += warnings.Length;
            _answer.Warnings.AddRange(warnings.Take(MaxErrors - _answer.Warnings.Count));
        }
    }

    private async Task<Answers.BatchWritten> WritePatientlyAsync(string table, DataRecord[] batch)
    {
        for (int waits = 0; ; waits++)
        {
            await caller.RefreshAsync(cancellation);
            try
            {
                return await rows.WriteAsync(new(table, caller), batch, RecordCodec.Read, producer: null, _handled, cancellation);
            }
            catch (TableException failure) when (failure.Error == TableError.Busy && waits < MaxWaits)
            {
                await Task.Delay(BusyPause, cancellation);
            }
            catch (Exception failure) when (failure is not TableException { Error: not (TableError.Unavailable or TableError.Damaged) })
            {
                _uncertain = batch.Length;
                throw;
            }
        }
    }
}
