namespace Cairn.Testing.Clocks;

/// <summary>Real time, with timers that all stop when this object is disposed.</summary>
/// <remarks>
/// Purpose: a closed store lets some timers run out, such as the deadlines of its drives. A test process opens
/// thousands of stores, and would collect those timers.
/// </remarks>
internal sealed class OwnedTimers : TimeProvider, IDisposable
{
    private readonly Lock _gate = new();
    private readonly HashSet<ITimer> _timers = [];
    private bool _isDisposed;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        Adopt(base.CreateTimer(callback, state, dueTime, period));

    /// <summary>Takes ownership of a timer, which may belong to another clock.</summary>
    public ITimer Adopt(ITimer timer)
    {
        lock (_gate)
        {
            if (!_isDisposed)
            {
                _timers.Add(timer);
                return new OwnedTimer(this, timer);
            }
        }

        timer.Dispose();
        return timer;
    }

    public void Dispose()
    {
        ITimer[] remaining;
        lock (_gate)
        {
            _isDisposed = true;
            remaining = [.. _timers];
            _timers.Clear();
        }

        Array.ForEach(remaining, timer => timer.Dispose());
    }

    private ITimer Release(ITimer timer)
    {
        lock (_gate)
        {
            _timers.Remove(timer);
            return timer;
        }
    }

    private sealed class OwnedTimer(OwnedTimers owner, ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(dueTime, period);

        public void Dispose() => owner.Release(timer).Dispose();

        public ValueTask DisposeAsync() => owner.Release(timer).DisposeAsync();
    }
}
