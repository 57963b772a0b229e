using System.Buffers;
using System.Text.Json;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;
using Microsoft.Extensions.Logging;

namespace Cairn.Telemetry.Audit;

/// <summary>Takes records from requests and brings them to one destination.</summary>
/// <remarks>
/// Purpose: a request never waits for a disk: it copies its record into memory, and a worker writes all that has gathered.
/// Failure: what a destination does not take is kept and tried again. While more waits than fits into memory, further records
/// are lost; they are counted, and the next record that fits follows a line that says how many. Requests without credentials may fill only
/// half of the memory and of the destination, so that a flood of them cannot displace the records of users.
/// Concurrency: any number of requests, one worker.
/// </remarks>
internal sealed class AuditWriter : IAsyncDisposable
{
    private readonly IAuditDestination _destination;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly WakeSignal _arrived = new();
    private readonly CancellationTokenSource _end = new();
    private readonly RecentEvent _dropped;
    private readonly Task _work;
    private ArrayBufferWriter<byte> _gathered = new();
    private ArrayBufferWriter<byte> _taken = new();
    private long _lost;
    private long _lostAnonymous;

    public AuditWriter(IAuditDestination destination, TimeProvider time, ILogger logger)
    {
        _destination = destination;
        _time = time;
        _logger = logger;
        _dropped = new RecentEvent(time);
        _work = Task.Run(WorkAsync);
    }

    private bool IsHalfFull => _gathered.WrittenCount > AuditLimits.MaxBufferedBytes / 2 || _destination.IsHalfFull;

    /// <summary>Takes one line with its end.</summary>
    public void Append(ReadOnlySpan<byte> line, bool isAnonymous = false)
    {
        lock (_gate)
        {
            if (isAnonymous && IsHalfFull)
            {
                Drop(ref _lostAnonymous);
                return;
            }

            if (_gathered.WrittenCount + line.Length > AuditLimits.MaxBufferedBytes)
            {
                Drop(ref _lost);
                return;
            }

            // These are reported when the backlog is gone. Otherwise a flood would add a line to each record of a user.
            if (_lostAnonymous > 0 && !IsHalfFull)
            {
                _lost += _lostAnonymous;
                _lostAnonymous = 0;
            }

            if (_lost > 0)
            {
                Log.LostRecords(_logger, _destination.Name, _lost);
                WriteLoss(_gathered, _lost, _time.GetUtcNow());
                _lost = 0;
            }

            _gathered.Write(line);
        }

        _arrived.Set();
    }

    public ResourceShortage? FindShortage()
    {
        lock (_gate)
        {
            bool isDropping = _dropped.IsRecent;
            if (!isDropping && !IsHalfFull)
            {
                return null;
            }

            string effect = isDropping
                ? "The node drops new records, beginning with those of requests without credentials."
                : "Half of the space for waiting records is used.";
            string message = $"Audit records are backing up for {_destination.Name}. {effect} Check the webhook and the free space.";
            return new ResourceShortage("audit queue", message, isDropping);
        }
    }

    /// <summary>Writes what waits, within <see cref="AuditLimits.EndTime"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            // No later record will report these losses.
            if (_lost + _lostAnonymous > 0)
            {
                Log.LostRecords(_logger, _destination.Name, _lost + _lostAnonymous);
                WriteLoss(_gathered, _lost + _lostAnonymous, _time.GetUtcNow());
                _lost = 0;
                _lostAnonymous = 0;
            }
        }

        _end.CancelAfter(AuditLimits.EndTime);
        _arrived.End();
        await _work;
        _end.Dispose();
    }

    /// <summary>Says in the log itself that records are missing.</summary>
    private static void WriteLoss(IBufferWriter<byte> buffer, long count, DateTimeOffset time)
    {
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteString("version"u8, "1"u8);
            json.WriteString("time"u8, time.UtcDateTime);
            json.WriteNumber("lostRecords"u8, count);
            json.WriteEndObject();
        }

        buffer.Write("\n"u8);
    }

    private void Drop(ref long count)
    {
        _dropped.Note();
        if (count++ == 0)
        {
            Log.LosingRecords(_logger, _destination.Name);
        }
    }

    private async Task WorkAsync()
    {
        bool goesOn;
        do
        {
            goesOn = await _arrived.WaitAsync();
            lock (_gate)
            {
                (_gathered, _taken) = (_taken, _gathered);
            }

            if (_taken.WrittenCount > 0)
            {
                await DeliverAsync();
                _taken.ResetWrittenCount();
            }
        }
        while (goesOn);
    }

    private async Task DeliverAsync()
    {
        TimeSpan pause = AuditLimits.Retries.First;
        for (int attempt = 1; !TryDeliver(attempt); attempt++)
        {
            try
            {
                await Task.Delay(pause, _time, _end.Token);
            }
            catch (OperationCanceledException)
            {
                Log.GivenUp(_logger, _destination.Name, _taken.WrittenSpan.Count((byte)'\n') + _lost + _lostAnonymous);
                return;
            }

            pause = AuditLimits.Retries.Next(pause);
        }
    }

    private bool TryDeliver(int attempt)
    {
        try
        {
            _destination.Append(_taken.WrittenSpan);
            if (attempt > 1)
            {
                Log.Delivers(_logger, _destination.Name);
            }

            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (attempt == 1)
            {
                Log.CannotDeliver(_logger, _destination.Name, failure.Message);
            }

            return false;
        }
    }
}
