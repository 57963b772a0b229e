using System.IO.Pipelines;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Bodies;

/// <summary>The bytes of a request as they come, with an end to patience.</summary>
/// <remarks>
/// Purpose: a client that stops sending, or drips, must not hold a request for ever; and it is told so in S3's words
/// instead of finding its connection reset.
/// Invariants: only the time spent waiting for the client counts. A store that is slow to take the bytes never makes
/// its client look slow.
/// Concurrency: one reader.
/// </remarks>
public sealed class BodyPipe(PipeReader reader, TimeProvider time, TimeSpan patience) : IDisposable
{
    /// <summary>
    /// The rate under which waiting is not worth it; the figure that Kestrel uses for the same purpose.
    /// </summary>
    private const long MinBytesPerSecond = 240;

    private readonly ApiCall? _call;
    private PacedReads? _paced;
    private ITimer? _timer;
    private TimeSpan _waited;

    /// <summary>Reads the body of a request within its bandwidth limits.</summary>
    public BodyPipe(ApiCall call)
        : this(call.Request.BodyReader, call.Time, call.Options.UploadPatience) => _call = call;

    public long ConsumedBytes { get; private set; }

    /// <summary>Waits for more bytes than were examined so far.</summary>
    /// <exception cref="S3Exception">RequestTimeout, or IncompleteBody when the client ends the body early.</exception>
    public ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken)
    {
        ValueTask<ReadResult> pending = reader.ReadAsync(cancellationToken);

        // An upload form gets its throttle only after its first fields have been read.
        if (_call?.Throttle is { IsPaced: true } throttle)
        {
            _paced ??= new PacedReads(throttle);
            return _paced.PaceAsync(WaitAsync(pending), cancellationToken);
        }

        if (!pending.IsCompletedSuccessfully)
        {
            return WaitAsync(pending);
        }

        ReadResult result = pending.Result;
        return result.IsCanceled ? throw GiveUp(result) : new ValueTask<ReadResult>(result);
    }

    public void AdvanceTo(SequencePosition consumed, long consumedBytes)
    {
        ConsumedBytes += consumedBytes;
        _paced?.AdvanceTo(consumed);
        reader.AdvanceTo(consumed);
    }

    public void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _paced?.AdvanceTo(consumed);
        reader.AdvanceTo(consumed, examined);
    }

    public void Dispose() => _timer?.Dispose();

    private async ValueTask<ReadResult> WaitAsync(ValueTask<ReadResult> pending)
    {
        _timer ??= time.CreateTimer(
            static state => ((PipeReader)state!).CancelPendingRead(),
            reader,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
        _timer.Change(patience, Timeout.InfiniteTimeSpan);
        long started = time.GetTimestamp();
        _call?.Connection?.IsWaitingForBody = true;
        ReadResult result;
        try
        {
            result = await pending;
        }
        catch (BadHttpRequestException exception)
        {
            throw new S3Exception(exception.StatusCode switch
            {
                StatusCodes.Status413PayloadTooLarge => S3Error.EntityTooLarge,
                StatusCodes.Status408RequestTimeout => S3Error.RequestTimeout,
                _ => S3Error.IncompleteBody,
            });
        }
        finally
        {
            _call?.Connection?.IsWaitingForBody = false;
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        _waited += time.GetElapsedTime(started);
        if (result.IsCanceled || (_waited > patience && ConsumedBytes < _waited.TotalSeconds * MinBytesPerSecond))
        {
            throw GiveUp(result);
        }

        return result;
    }

    // The server drops the rest of the body, which it only can when no read is open.
    private S3Exception GiveUp(ReadResult result)
    {
        reader.AdvanceTo(result.Buffer.Start);
        return new S3Exception(S3Error.RequestTimeout);
    }
}
