using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Cairn.TablesApi.Rpc.Contract;
using Grpc.Core;

namespace Cairn.TablesApi.Rpc;

/// <summary>Answers StreamQuery. The result waits in a file, and each message waits until the client has room for it.</summary>
internal static class OutgoingStream
{
    /// <summary>A message ends behind the record that passes this size, well below the 4 MiB that clients take.</summary>
    private const int MessageBytes = 1 << 20;

    public static async Task AnswerAsync(
        QueryCalls queries, StreamQueryRequest request, IServerStreamWriter<StreamQueryResponse> messages, ServerCallContext context)
    {
        int batchSize = request.BatchSize switch
        {
            0 => 100,
            > 0 and <= RowCalls.MaxRows => request.BatchSize,
            _ => throw TableException.Invalid($"The batch_size must be between 1 and {RowCalls.MaxRows}."),
        };
        long skipped = 0;
        if (request.Cursor.Length > 0 && !long.TryParse(request.Cursor, NumberStyles.None, CultureInfo.InvariantCulture, out skipped))
        {
            throw TableException.Invalid("The cursor is not valid. Use a cursor that StreamQuery returned.");
        }

        CancellationToken cancellation = context.CancellationToken;
        using QueryOutput output = await queries.ExportAsync(
            new Requests.Query { Sql = request.Sql }, ResultFormat.JsonLines, CallGuard.CallerOf(context), cancellation);
        AccessWatch watch = CallGuard.CallerOf(context).Watch(output);
        (StreamQueryResponse message, long index, int sizeBytes) = (new() { Warnings = { output.Warnings } }, 0, 0);
        await foreach (DataRecord record in ReadAsync(output.Content, skipped, cancellation))
        {
            if (message.Records.Count == batchSize || sizeBytes >= MessageBytes)
            {
                (message.HasMore, message.Cursor) = (true, $"{skipped + index}");
                await watch.PassAsync(sizeBytes, cancellation);
                await messages.WriteAsync(message, cancellation);
                (message, sizeBytes) = (new(), 0);
            }

            message.Records.Add(record);
            (index, sizeBytes) = (index + 1, sizeBytes + record.CalculateSize());
        }

        await watch.PassAsync(sizeBytes, cancellation);
        await messages.WriteAsync(message, cancellation);
    }

    private static async IAsyncEnumerable<DataRecord> ReadAsync(
        Stream lines, long skipped, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        PipeReader reader = PipeReader.Create(lines, new StreamPipeReaderOptions(bufferSize: 64 << 10, leaveOpen: true));
        try
        {
            for (bool isEnd = false; !isEnd;)
            {
                ReadResult read = await reader.ReadAsync(cancellationToken);
                ReadOnlySequence<byte> rest = read.Buffer;
                isEnd = read.IsCompleted;
                while ((rest.PositionOf((byte)'\n') ?? (isEnd && !rest.IsEmpty ? rest.End : null)) is { } end)
                {
                    ReadOnlySequence<byte> line = rest.Slice(0, end);
                    rest = rest.Slice(Math.Min(line.Length + 1, rest.Length));
                    if (skipped-- <= 0)
                    {
                        yield return RecordCodec.Render(line);
                    }
                }

                reader.AdvanceTo(rest.Start, rest.End);
            }
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }
}
