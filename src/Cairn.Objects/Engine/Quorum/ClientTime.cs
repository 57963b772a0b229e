using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Measures how long this node has served clients, so that background work can yield to them.</summary>
/// <remarks>
/// The time advances while at least one request is in progress, however many there are. Requests on other nodes are not
/// included.
/// Concurrency: any caller.
/// </remarks>
public sealed class ClientTime(TimeProvider time, IWorkScheduler? work = null)
{
    private readonly Lock _gate = new();
    private int _underWay;
    private long _since;
    private TimeSpan _past;

    /// <summary>The total since the store was opened. It never decreases.</summary>
    public TimeSpan Served
    {
        get
        {
            lock (_gate)
            {
                return _underWay == 0 ? _past : _past + time.GetElapsedTime(_since);
            }
        }
    }

    /// <summary>Marks the start of a client request, which lasts until the result is disposed.</summary>
    public Use Enter()
    {
        work?.NoteRequest();
        lock (_gate)
        {
            if (_underWay++ == 0)
            {
                _since = time.GetTimestamp();
            }
        }

        return new Use(this);
    }

    private void Exit()
    {
        lock (_gate)
        {
            if (--_underWay == 0)
            {
                _past += time.GetElapsedTime(_since);
            }
        }
    }

    /// <summary>One request in progress. The default value stands for a request that is not counted.</summary>
    public readonly struct Use(ClientTime? clients) : IDisposable
    {
        /// <summary>Ends the request. Call this only once.</summary>
        public void Dispose() => clients?.Exit();
    }
}
