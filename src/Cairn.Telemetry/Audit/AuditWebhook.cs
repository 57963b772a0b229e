using Cairn.Primitives.Jobs;
using Microsoft.Extensions.Logging;

namespace Cairn.Telemetry.Audit;

/// <summary>Sends the records of a queue to an HTTP address, in order and each at least once.</summary>
/// <remarks>
/// Failure: whatever is not answered with success is sent again, with growing pauses and without an end; nothing is skipped.
/// Concurrency: one request at a time, since two could overtake each other.
/// </remarks>
internal sealed class AuditWebhook : IAsyncDisposable
{
    private readonly AuditWebhookOptions _options;
    private readonly AuditQueue _queue;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly HttpClient _http;
    private readonly CancellationTokenSource _leave = new();
    private readonly CancellationTokenSource _end = new();
    private readonly Task _work;

    public AuditWebhook(AuditWebhookOptions options, AuditQueue queue, TimeProvider time, ILogger logger)
    {
        _options = options;
        _queue = queue;
        _time = time;
        _logger = logger;
        _http = WebhookClient.Create(AuditLimits.AnswerTime);
        _work = Task.Run(WorkAsync);
    }

    /// <summary>Sends what waits, as long as the receiver takes it at once, and leaves the rest to the next start.</summary>
    public async ValueTask DisposeAsync()
    {
        _end.CancelAfter(AuditLimits.EndTime);
        await _leave.CancelAsync();
        _queue.Arrived.End();
        await _work;
        _http.Dispose();
        _leave.Dispose();
        _end.Dispose();
    }

    private async Task WorkAsync()
    {
        byte[] buffer = new byte[AuditLimits.ReadBytes];
        do
        {
            TimeSpan pause = AuditLimits.Retries.First;
            while (await SendWaitingAsync(buffer) is { } problem)
            {
                if (pause == AuditLimits.Retries.First)
                {
                    Log.CannotDeliver(_logger, _options.Name, problem);
                }

                if (!await PauseAsync(pause))
                {
                    return;
                }

                pause = AuditLimits.Retries.Next(pause);
            }

            if (pause > AuditLimits.Retries.First)
            {
                Log.Delivers(_logger, _options.Name);
            }
        }
        while (await _queue.Arrived.WaitAsync());
    }

    /// <returns>Null when nothing waits any more; else why not all of it was received.</returns>
    private async Task<string?> SendWaitingAsync(byte[] buffer)
    {
        try
        {
            while (_queue.Read(ref buffer) is > 0 and int size)
            {
                for (int sent = 0; sent < size;)
                {
                    int batch = SizeOfBatch(buffer.AsSpan(sent, size - sent));
                    if (await PostAsync(buffer.AsMemory(sent, batch)) is { } problem)
                    {
                        return problem.Reason;
                    }

                    _queue.Advance(batch);
                    sent += batch;
                }
            }

            return null;
        }
        catch (IOException failure)
        {
            return failure.Message;
        }
    }

    private int SizeOfBatch(ReadOnlySpan<byte> lines)
    {
        int size = 0;
        for (int count = 0; count < _options.BatchSize && size < lines.Length; count++)
        {
            size += lines[size..].IndexOf((byte)'\n') + 1;
        }

        return size;
    }

    private Task<DeliveryFailure?> PostAsync(ReadOnlyMemory<byte> lines) => WebhookClient.PostAsync(
        _http,
        _options.Address,
        _options.Authorization,
        lines,
        _options.BatchSize == 1 ? "application/json" : "application/x-ndjson",
        _end.Token);

    private async Task<bool> PauseAsync(TimeSpan pause)
    {
        try
        {
            await Task.Delay(pause, _time, _leave.Token);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
