using Cairn.Drives.Os.Scheduling;

namespace Cairn.UnitTests.Drives.Scheduling;

/// <summary>A scheduler on a device that serves calls in the order of their arrival, in virtual time.</summary>
/// <remarks>It models neither threads, nor a file system, nor a device that reorders its queue.</remarks>
internal sealed class ModelDevice : TimeProvider
{
    /// <summary>How long a run is measured, after a quarter of that time for settling.</summary>
    public const double RunMs = 20_000;

    private readonly PriorityQueue<Action, (double AtMs, long Order)> _events = new();
    private readonly double[] _freeAtMs;
    private readonly Random _random;
    private long _order;
    private double _nowMs;
    private int _queued;

    /// <param name="seed">Varies the length of each seek.</param>
    /// <param name="ways">How many calls the device serves at once.</param>
    public ModelDevice(int seed = 1, int ways = 1)
    {
        _random = new Random(seed);
        _freeAtMs = new double[ways];
        Scheduler = new DeviceScheduler(this);
    }

    public DeviceScheduler Scheduler { get; }

    public double SeekMs { get; init; } = 8;

    public double BytesPerMs { get; init; } = 200_000;

    public bool HasLogWrites { get; init; } = true;

    /// <summary>The highest number of calls that were in the device at once.</summary>
    public int MaxQueued { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private bool IsMeasuring => _nowMs >= RunMs / 4;

    public override long GetTimestamp() => (long)(_nowMs * TimeSpan.TicksPerMillisecond);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new Alarm(this, () => callback(state));

    public void Run(params ModelCallers[] groups)
    {
        foreach (ModelCallers callers in groups.SelectMany(group => Enumerable.Repeat(group, group.Count)))
        {
            At(_random.NextDouble() * RunMs / 8, () => Submit(callers));
        }

        RunUntil(RunMs * 5 / 4);
    }

    public void RunUntil(double endMs)
    {
        while (_events.TryPeek(out Action? next, out (double AtMs, long) due) && due.AtMs < endMs)
        {
            _events.Dequeue();
            _nowMs = due.AtMs;
            next();
        }
    }

    private void At(double atMs, Action action) => _events.Enqueue(action, (atMs, _order++));

    private void Submit(ModelCallers callers)
    {
        if (HasLogWrites)
        {
            Scheduler.NoteLogWrite();
        }

        double sinceMs = _nowMs;
        bool isMeasured = IsMeasuring;
        Scheduler.TrySubmit(new ScheduledCall(callers.Drive, callers.Call, callers.Share, call =>
        {
            callers.MaxWaitMs = Math.Max(callers.MaxWaitMs, isMeasured ? _nowMs - sinceMs : 0);
            if (!callers.IsHung)
            {
                Serve(callers, call);
            }

            return true;
        }));
    }

    private void Serve(ModelCallers callers, ScheduledCall call)
    {
        double startMs = _nowMs;
        double diskMs = (SeekMs * (0.5 + _random.NextDouble())) + (callers.Call.Bytes / BytesPerMs);
        int way = Array.IndexOf(_freeAtMs, _freeAtMs.Min());
        _freeAtMs[way] = Math.Max(_freeAtMs[way], _nowMs) + diskMs;
        _queued++;
        MaxQueued = Math.Max(MaxQueued, IsMeasuring ? _queued : 0);
        At(_freeAtMs[way], () =>
        {
            _queued--;
            callers.Done += IsMeasuring ? 1 : 0;
            callers.DiskMs += IsMeasuring ? diskMs : 0;
            Scheduler.Seeks.Record(callers.Call, startMs, _nowMs, hasSlept: true);
            Scheduler.End(call);
            Submit(callers);
        });
    }

    private sealed class Alarm(ModelDevice device, Action ring) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            device.At(device._nowMs + dueTime.TotalMilliseconds, ring);
            return true;
        }

        public void Dispose()
        {
            // The events end with the run.
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
