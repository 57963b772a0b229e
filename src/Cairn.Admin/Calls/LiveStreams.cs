using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Client.Admin;
using Cairn.Http.Authentication;
using Cairn.Http.Errors;
using Cairn.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Calls;

/// <summary>Serves the admin answers that go on until the client hangs up or their work is done.</summary>
/// <remarks>
/// Invariants: the caller's right is checked after each piece was gathered and before it is sent. A node that leaves ends its
/// streams, so that they do not hold up its drain. Nothing queues: the next piece is gathered when the last one was written.
/// Concurrency: any number of requests.
/// </remarks>
public sealed class LiveStreams
{
    private static readonly S3Error TooMany = S3Error.SlowDown.Because(
        $"This node is already serving {LiveLimits.MaxStreams} streams. Close one, or try another node.");

    private static readonly S3Error Leaving = S3Error.ServiceUnavailable.Because("This node is shutting down. Try another node.");

    private int _open;

    /// <summary>Sends server-sent events with a document each, and at last the event "end" with the reason.</summary>
    /// <remarks>A stream that completes with a document for which isLast is true has no event "end".</remarks>
    public Task<S3Error?> SendEventsAsync<T>(AdminCall call, Func<Task<T>> next, JsonTypeInfo<T> type, Predicate<T>? isLast = null)
    {
        bool isComplete = false;
        return SendAsync(
            call,
            async () =>
            {
                T document = await next();
                isComplete = isLast?.Invoke(document) == true;
                return EventOf(document, type);
            },
            end =>
            [
                .. "event: end\n"u8,
                .. EventOf(new AdminError(end.Code, end.Message, call.Request.RequestId), DiagnosticJson.Default.AdminError),
            ],
            () => isComplete);
    }

    /// <param name="call">The request.</param>
    /// <param name="next">Gathers the next piece. It must not be empty: writing is how a dead connection is noticed.</param>
    /// <param name="last">Says why the server ends the stream.</param>
    /// <param name="isComplete">Returns true after the final piece. If it is null, the stream never completes.</param>
    public async Task<S3Error?> SendAsync(
        AdminCall call, Func<Task<byte[]>> next, Func<S3Error, byte[]> last, Func<bool>? isComplete = null)
    {
        if (RequestGuard.CheckStream(call.Request) is { } refusal)
        {
            return refusal;
        }

        try
        {
            if (Interlocked.Increment(ref _open) > LiveLimits.MaxStreams)
            {
                return TooMany;
            }

            HttpResponse response = call.Request.Response;
            response.ContentType = "text/event-stream";
            response.Headers.CacheControl = "no-store";
            // nginx would hold events back until its buffer is full.
            response.Headers["X-Accel-Buffering"] = "no";
            S3Error? end = await RunAsync(call, next, isComplete);
            if (end is null || !response.HasStarted)
            {
                return end;
            }

            await WriteAsync(call, last(end));
            return null;
        }
        catch (OperationCanceledException) when (call.Request.Response.HasStarted)
        {
            // The client hung up or stopped reading. That is how a stream usually ends, and counts as no error.
            call.Request.Http.Abort();
            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    private static byte[] EventOf<T>(T document, JsonTypeInfo<T> type) =>
        [.. "data: "u8, .. JsonSerializer.SerializeToUtf8Bytes(document, type), .. "\n\n"u8];

    private static async Task<S3Error?> RunAsync(AdminCall call, Func<Task<byte[]>> next, Func<bool>? isComplete)
    {
        try
        {
            while (!call.Services.Serving.IsLeaving)
            {
                byte[] piece = await next();
                await call.AuthorizeAgainAsync();
                await WriteAsync(call, piece);
                if (isComplete?.Invoke() == true)
                {
                    return null;
                }

                await Task.Delay(LiveLimits.Period, call.Request.Time, call.Cancellation);
            }

            return Leaving;
        }
        catch (S3Exception refused)
        {
            return refused.Error;
        }
    }

    private static async Task WriteAsync(AdminCall call, byte[] piece)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation);
        patience.CancelAfter(LiveLimits.WriteTime);
        await call.Request.Response.BodyWriter.WriteAsync(piece, patience.Token);
    }
}
