using System.Diagnostics.CodeAnalysis;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Os;

/// <summary>The threads on which one drive waits for its device.</summary>
/// <remarks>
/// Purpose: a call to a device that hangs never returns. With dedicated threads, a drive can block only its own
/// threads, and never the thread pool that all requests share.
/// Concurrency: any caller. Work starts in the order of its arrival.
/// Failure: work is refused as Busy when the queue is full, and as Offline after disposal.
/// </remarks>
internal sealed class DriveThreads : IDisposable
{
    // The stack is small, so that hundreds of drives do not cost gigabytes. The deepest stack it must hold is
    // RocksDB's.
    private const int StackBytes = 512 << 10;

    private readonly object _gate = new();
    private readonly Queue<Action<DriveIoException?>> _queue = new();
    private readonly int _limit;
    private readonly string _name;
    private readonly int _maxThreads;
    private int _threads;
    private int _idle;
    private bool _isStopped;

    /// <param name="name">Shown by debuggers and in traces.</param>
    /// <param name="count">The maximum number of threads, and thus of concurrent device calls. All but the first are
    /// started as needed.</param>
    /// <param name="limit">The maximum number of queued calls.</param>
    /// <exception cref="DriveIoException">Busy: the process cannot start another thread.</exception>
    public DriveThreads(string name, int count, int limit)
    {
        _limit = limit;
        _name = name;
        _maxThreads = count;
        if (!TryStartThread())
        {
            throw new DriveIoException(DriveFault.Busy, "The process cannot start a thread; raise its limits on threads and open files.")
            {
                IsOutOfResources = true,
            };
        }
    }

    /// <summary>Whether the device has to seek.</summary>
    public bool IsSlow { get; init; }

    public Task<T> RunAsync<T>(DeviceCall call, Func<T> work) => RunAsync(work);

    public Task RunAsync(DeviceCall call, Action work) => RunAsync(work);

    /// <summary>Runs a single call, which may hang, on a thread of its own.</summary>
    /// <returns>The call's result, or <paramref name="otherwise"/> if it timed out.</returns>
    public static async Task<T> RunOnceAsync<T>(Func<T> work, T otherwise, TimeSpan limit, TimeProvider time)
    {
        using DriveThreads threads = new("cairn-probe", count: 1, limit: 1);
        Task<T> running = threads.RunAsync(work);
        return await running.EndsWithinAsync(limit, time) ? await running : otherwise;
    }

    /// <exception cref="DriveIoException">As thrown by the work; Busy; Offline.</exception>
    public Task<T> RunAsync<T>(Func<T> work)
    {
        TaskCompletionSource<T> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(refusal =>
        {
            if (refusal is not null)
            {
                answer.SetException(refusal);
            }
            else
            {
                Answer(work, answer);
            }
        });
        return answer.Task;
    }

    /// <exception cref="DriveIoException">As thrown by the work; Busy; Offline.</exception>
    public Task RunAsync(Action work) => RunAsync(() =>
    {
        work();
        return true;
    });

    /// <summary>
    /// Ends the threads once the queued work is done. It does not wait for them, because one may hang forever.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.PulseAll(_gate);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "The caller that awaits the work receives its exception.")]
    private static void Answer<T>(Func<T> work, TaskCompletionSource<T> answer)
    {
        try
        {
            answer.SetResult(work());
        }
        catch (Exception e)
        {
            answer.SetException(e);
        }
    }

    private void Enqueue(Action<DriveIoException?> work)
    {
        DriveIoException? refusal = null;
        lock (_gate)
        {
            if (_isStopped)
            {
                refusal = new DriveIoException(DriveFault.Offline, "The drive is closed.");
            }
            else if (_queue.Count >= _limit)
            {
                refusal = new DriveIoException(DriveFault.Busy, "The drive is overloaded: its I/O queue is full.");
            }
            else
            {
                _queue.Enqueue(work);
                if (_idle > 0)
                {
                    Monitor.Pulse(_gate);
                }

                if (_queue.Count > _idle && _threads < _maxThreads)
                {
                    // If that fails, the existing threads do the work.
                    _ = TryStartThread();
                }
            }
        }

        if (refusal is not null)
        {
            work(refusal);
        }
    }

    private bool TryStartThread()
    {
        try
        {
            new Thread(Run, StackBytes) { IsBackground = true, Name = _name }.UnsafeStart();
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
        while (TryTake(out Action<DriveIoException?>? work))
        {
            work(null);
        }
    }

    private bool TryTake([NotNullWhen(true)] out Action<DriveIoException?>? work)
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
