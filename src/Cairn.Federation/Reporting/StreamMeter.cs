namespace Cairn.Federation.Reporting;

/// <summary>Counts what this node has exchanged with one other site since it started, and how late that site had it.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class StreamMeter(TimeProvider time)
{
    /// <summary>Batches; bounds memory where they come faster than expected, or are never confirmed.</summary>
    private const int MostKept = 4096;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly Queue<(long Position, DateTimeOffset Oldest, int Events)> _served = [];
    private readonly Queue<(long Taken, TimeSpan Lag, int Events)> _lags = [];
    private StreamCounts _counts;

    /// <summary>The position that the site last said it has merged.</summary>
    public long Applied { get; private set; }

    /// <summary>The round trip without queues. It follows a shorter one at once, and a longer one slowly.</summary>
    public TimeSpan BaseRoundTrip { get; private set; }

    public StreamCounts Counts
    {
        get
        {
            lock (_gate)
            {
                return _counts;
            }
        }
    }

    public void NoteRoundTrip(TimeSpan took) =>
        BaseRoundTrip = BaseRoundTrip == TimeSpan.Zero || took < BaseRoundTrip ? took : BaseRoundTrip + ((took - BaseRoundTrip) / 64);

    public void NoteBytes(long bytes, long saved)
    {
        lock (_gate)
        {
            _counts = _counts with { BytesSent = _counts.BytesSent + bytes, BytesSaved = _counts.BytesSaved + saved };
        }
    }

    public void NoteReceived(int events)
    {
        lock (_gate)
        {
            _counts = _counts with { EventsReceived = _counts.EventsReceived + events };
        }
    }

    public void NoteServed(long position, DateTimeOffset oldest, int events)
    {
        lock (_gate)
        {
            _served.Enqueue((position, oldest, events));
            _ = _served.Count > MostKept && _served.TryDequeue(out _);
        }
    }

    public void NoteApplied(long position)
    {
        lock (_gate)
        {
            Applied = position;
            while (_served.TryPeek(out (long Position, DateTimeOffset Oldest, int Events) batch) && batch.Position <= position)
            {
                _served.Dequeue();
                _counts = _counts with { EventsSent = _counts.EventsSent + batch.Events };
                _lags.Enqueue((time.GetTimestamp(), time.GetUtcNow() - batch.Oldest, batch.Events));
                _ = _lags.Count > MostKept && _lags.TryDequeue(out _);
            }
        }
    }

    /// <summary>For each batch of the last five minutes: how long its oldest change took to be merged there.</summary>
    public IReadOnlyList<(TimeSpan Lag, int Events)> GetLags()
    {
        lock (_gate)
        {
            return [.. _lags.Where(batch => time.GetElapsedTime(batch.Taken) < Window).Select(batch => (batch.Lag, batch.Events))];
        }
    }
}
