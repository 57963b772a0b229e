using System.Diagnostics.CodeAnalysis;

namespace Cairn.Drives.Os;

/// <summary>A bounded queue of blocking work, with threads that are started as needed.</summary>
/// <remarks>Concurrency: any caller. Work starts in the order of its arrival.</remarks>
/// <param name="name">Shown by debuggers and in traces.</param>
/// <param name="maxThreads">The maximum number of threads.</param>
/// <param name="limit">The maximum number of queued calls.</param>
internal sealed class ThreadQueue(string name, int maxThreads, int limit)
{
    // The stack is small, so that hundreds of drives do not cost gigabytes. The deepest stack it must hold is
    // RocksDB's.
    private const int StackBytes = 512 << 10;

    private readonly object _gate = new();
    private readonly Queue<Action> _queue = new();
    private int _threads;
    private int _idle;
    private bool _isStopped;

    /// <summary>Starts the first thread. Work may be added only after this has succeeded once.</summary>
    public bool TryEnsureThread()
    {
        lock (_gate)
        {
            return _threads != 0 || TryStartThread();
        }
    }

    /// <param name="work">It must not throw.</param>
    /// <returns>Busy if the queue is full, and Offline if it was stopped.</returns>
    public DriveFault Add(Action work)
    {
        lock (_gate)
        {
            if (_isStopped || _queue.Count >= limit)
            {
                return _isStopped ? DriveFault.Offline : DriveFault.Busy;
            }

            _queue.Enqueue(work);
            if (_idle > 0)
            {
                Monitor.Pulse(_gate);
            }

            if (_queue.Count > _idle && _threads < maxThreads)
            {
                // If that fails, the existing threads do the work.
                _ = TryStartThread();
            }

            return DriveFault.None;
        }
    }

    /// <summary>Ends the threads once the queued work is done.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.PulseAll(_gate);
        }
    }

    private bool TryStartThread()
    {
        try
        {
            new Thread(Run, StackBytes) { IsBackground = true, Name = name }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The runtime reports a lack of threads or descriptors in this way.
            return false;
        }

        _threads++;
        return true;
    }

    private void Run()
    {
        while (TryTake(out Action? work))
        {
            work();
        }
    }

    private bool TryTake([NotNullWhen(true)] out Action? work)
    {
        lock (_gate)
        {
            while (!_queue.TryDequeue(out work))
            {
                if (_isStopped)
                {
                    return false;
                }

                _idle++;
                Monitor.Wait(_gate);
                _idle--;
            }

            return true;
        }
    }
}
