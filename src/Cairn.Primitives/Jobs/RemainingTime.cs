namespace Cairn.Primitives.Jobs;

/// <summary>Estimates the time that a long task still needs, from its recent rate.</summary>
/// <remarks>
/// Purpose: the rate of background work changes with the load, and the work before a restart says nothing about it.
/// The caller chooses the unit of work. The estimate grows when progress stays away for longer than usual.
/// Concurrency: any caller.
/// </remarks>
public sealed class RemainingTime(TimeProvider time)
{
    /// <summary>A task that advances in large batches needs several of them in each period.</summary>
    private const int MinNotes = 8;

    /// <summary>The rate covers one or two such periods, which evens out objects of different sizes.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    /// <summary>A longer estimate tells only that the task is stuck.</summary>
    private static readonly TimeSpan MaxEstimate = TimeSpan.FromDays(3650);

    private readonly Lock _gate = new();
    private (long At, double Done) _older = (time.GetTimestamp(), 0);
    private (long At, double Done) _newer = (time.GetTimestamp(), 0);
    private double _done;
    private long _notedAt = time.GetTimestamp();
    private TimeSpan _lastGap;
    private long _notes;

    /// <summary>Forgets the rate, and starts to measure.</summary>
    /// <param name="done">The work that earlier runs have done.</param>
    public void Begin(double done)
    {
        lock (_gate)
        {
            _done = done;
            _newer = (time.GetTimestamp(), done);
            _older = _newer;
            _notedAt = _newer.At;
            _notes = 0;
        }
    }

    /// <param name="done">All work so far, with that of earlier runs. Values below the highest one are ignored.</param>
    public void Note(double done)
    {
        lock (_gate)
        {
            if (done <= _done)
            {
                return;
            }

            _done = done;
            _lastGap = time.GetElapsedTime(_notedAt);
            _notedAt = time.GetTimestamp();
            if (++_notes >= MinNotes && time.GetElapsedTime(_newer.At) >= Period)
            {
                _notes = 0;
                _older = _newer;
                _newer = (time.GetTimestamp(), done);
            }
        }
    }

    /// <returns>Null if the rate is not known yet, or if the task has already done more than the total.</returns>
    public TimeSpan? Estimate(double total)
    {
        lock (_gate)
        {
            if (_done <= _older.Done || _done > total)
            {
                return null;
            }

            double overdue = Math.Max(0, (time.GetElapsedTime(_notedAt) - _lastGap).TotalSeconds);
            double spent = time.GetElapsedTime(_older.At, _notedAt).TotalSeconds + overdue;
            double seconds = spent * (total - _done) / (_done - _older.Done);
            return seconds < MaxEstimate.TotalSeconds ? TimeSpan.FromSeconds(seconds) : null;
        }
    }
}
