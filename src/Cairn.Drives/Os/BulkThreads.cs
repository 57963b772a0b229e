using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Cairn.Drives.Os;

/// <summary>Threads that hash and encode large bodies, and that give way while the thread pool has a backlog.</summary>
/// <remarks>
/// Purpose: a few large uploads can occupy all processors, which would starve small requests. A low priority in the kernel would prevent
/// that too, but would also make uploads give way to every other program on the machine.
/// Invariants: a thread with work runs for at least a tenth of the time. Whatever the work awaits also continues on these threads.
/// Concurrency: any caller; work starts in the order it came. The threads last as long as the process.
/// </remarks>
public sealed class BulkThreads : TaskScheduler
{
    /// <summary>A thread gives way for at most this many times as long as it has worked.</summary>
    private const int PauseFactor = 9;

    /// <summary>Bounds the pause that a thread can save up, also when it was preempted during its work.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(20);

    private readonly Queue<Task> _work = new();
    private readonly Func<bool> _hasBacklog;

    public BulkThreads()
        : this(static () => ThreadPool.PendingWorkItemCount > 0)
    {
    }

    /// <param name="hasBacklog">Whether requests are waiting for a processor.</param>
    internal BulkThreads(Func<bool> hasBacklog)
    {
        _hasBacklog = hasBacklog;
        for (int i = 0; i < MaximumConcurrencyLevel; i++)
        {
            new Thread(Work) { IsBackground = true, Name = "cairn-bulk" }.UnsafeStart();
        }
    }

    public override int MaximumConcurrencyLevel { get; } = Environment.ProcessorCount;

    /// <summary>Runs work, and what it awaits; the task ends when it has, with its exception if it threw.</summary>
    public Task RunAsync(Func<Task> work)
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = Task.Factory.StartNew(() => RunAsync(work, ended), CancellationToken.None, TaskCreationOptions.None, this);
        return ended.Task;
    }

    protected override IEnumerable<Task> GetScheduledTasks()
    {
        lock (_work)
        {
            return [.. _work];
        }
    }

    protected override void QueueTask(Task task)
    {
        lock (_work)
        {
            _work.Enqueue(task);
            Monitor.Pulse(_work);
        }
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    [SuppressMessage("Design", "CA1031", Justification = "The caller that awaits the work receives its exception.")]
    private static async Task RunAsync(Func<Task> work, TaskCompletionSource ended)
    {
        try
        {
            await work();
            ended.SetResult();
        }
        catch (Exception e)
        {
            ended.SetException(e);
        }
    }

    private Task Take()
    {
        lock (_work)
        {
            Task? task;
            while (!_work.TryDequeue(out task))
            {
                Monitor.Wait(_work);
            }

            return task;
        }
    }

    private void Work()
    {
        TimeSpan allowedPause = TimeSpan.Zero;
        while (true)
        {
            Task task = Take();
            long taken = Stopwatch.GetTimestamp();
            while (Stopwatch.GetElapsedTime(taken) < allowedPause && _hasBacklog())
            {
                Thread.Sleep(1);
            }

            long started = Stopwatch.GetTimestamp();
            TryExecuteTask(task);
            allowedPause += (PauseFactor * Stopwatch.GetElapsedTime(started)) - Stopwatch.GetElapsedTime(taken, started);
            allowedPause = TimeSpan.FromTicks(Math.Clamp(allowedPause.Ticks, -MaxPause.Ticks, MaxPause.Ticks));
        }
    }
}
