namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// Compares the drives of one round, and reports as late any drive that takes much longer than the faster half did.
/// </summary>
/// <remarks>
/// Only the drives that were asked at the start take part. Only successful responses count, because a call to an
/// offline drive fails at once. If all drives are slow, none is late. Background calls wait by design, so they are
/// never late. Lateness that a full link explains quarantines no drive.
/// Concurrency: all methods except NoteWaiting run under the round's lock.
/// </remarks>
internal struct RoundPace(Partition partition, TimeProvider time)
{
    private const int LateFactor = 4;

    // Garbage collections, flushes and scheduling can delay any drive by up to this much.
    private static readonly TimeSpan LateFloor = TimeSpan.FromMilliseconds(20);

    private PositionSet _asked;
    private DriveCall _call;
    private int _answers;
    private long _started;
    private long _boundTicks;

    /// <param name="asked">The drives that are asked at the start.</param>
    /// <param name="call">The kind of the calls. A drive may be late only with writes.</param>
    public void Begin(PositionSet asked, DriveCall call)
    {
        _call = call;
        _asked = asked;
        _started = time.GetTimestamp();
    }

    /// <param name="position">The drive whose call has succeeded.</param>
    /// <param name="isFromDrive">If false, the call was only queued for the drive, which shows nothing about it.</param>
    public void NoteAnswer(int position, bool isFromDrive)
    {
        if (!_asked.Contains(position))
        {
            return;
        }

        TimeSpan age = time.GetElapsedTime(_started);
        _answers++;
        bool isLate = _boundTicks > 0 && age.Ticks > _boundTicks;
        if (_boundTicks == 0 && _answers * 2 >= _asked.Count)
        {
            Volatile.Write(ref _boundTicks, Math.Max(LateFloor.Ticks, age.Ticks * LateFactor));
        }

        if (!isFromDrive)
        {
            return;
        }

        DriveTiming timing = partition.Drives[position].Timing;
        timing.Ejection.NoteAnswer(_call.IsWrite(), isLate);
        if (_call != DriveCall.WriteShard)
        {
            return;
        }

        if (!CrawlRule.IsCrawling(partition, position, _asked.Without(position), _call))
        {
            timing.Ejection.EndCrawl();
        }
        else if (isLate && age > DriveTiming.SlowPace && !timing.IsBusy(_call, age))
        {
            timing.Ejection.NoteCrawl();
        }
    }

    /// <summary>Reports the outstanding drives as late if the round has waited too long for them.</summary>
    public void NoteWaiting(PositionSet outstanding, TimeSpan age)
    {
        long bound = Volatile.Read(ref _boundTicks);
        if (bound == 0 || age.Ticks <= bound || _call.IsBackground())
        {
            return;
        }

        foreach (int position in outstanding & _asked)
        {
            Replica drive = partition.Drives[position];
            drive.Timing.Ejection.NoteLate(_call.IsWrite(), drive.IsKeepingUp() || drive.Timing.HasProgress(_call, age));
        }
    }
}
