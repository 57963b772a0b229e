using System.Diagnostics.CodeAnalysis;

namespace Cairn.Drives.Os;

/// <summary>Threads of one priority that hash and encode large bodies. <see cref="BulkWork"/> chooses the priority.</summary>
/// <remarks>
/// Invariants: the work's continuations also run here, because they are tasks of this scheduler. A low-priority thread
/// never queues work to the thread pool, because the pool may start a thread from the caller's, and on Linux a new
/// thread inherits its creator's priority. A thread of normal priority completes the callers' tasks instead.
/// Failure: if the system refuses to change the priority, the work runs at normal priority.
/// Concurrency: any caller. Work starts in the order of its arrival. The threads last as long as the process.
/// </remarks>
internal sealed class BulkThreads : TaskScheduler
{
    /// <summary>
    /// This increase of the nice value gives a thread a tenth of the scheduling weight of other threads.
    /// </summary>
    private const int Steps = 10;

    private readonly Queue<Task> _work = new();
    private readonly Queue<Action> _ends = new();
    private readonly bool _isLowPriority;

    /// <summary>Create the instance on a thread of normal priority.</summary>
    public BulkThreads(bool isLowPriority)
    {
        _isLowPriority = isLowPriority;
        for (int i = 0; i < MaximumConcurrencyLevel; i++)
        {
            Start("cairn-bulk", Work);
        }

        if (isLowPriority)
        {
            Start("cairn-bulk-ends", TellEnds);
        }
    }

    public override int MaximumConcurrencyLevel { get; } = Environment.ProcessorCount;

    /// <summary>
    /// Runs the work and its continuations. The task completes when the work does, with its exception if it threw.
    /// </summary>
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

    protected override void QueueTask(Task task) => Add(_work, task);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    private static void Start(string name, ThreadStart run) =>
        new Thread(run) { IsBackground = true, Name = name }.UnsafeStart();

    private static void Add<T>(Queue<T> queue, T item)
    {
        lock (queue)
        {
            queue.Enqueue(item);
            Monitor.Pulse(queue);
        }
    }

    private static T Take<T>(Queue<T> queue)
    {
        lock (queue)
        {
            T? item;
            while (!queue.TryDequeue(out item))
            {
                Monitor.Wait(queue);
            }

            return item;
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "The caller that awaits the work receives its exception.")]
    private async Task RunAsync(Func<Task> work, TaskCompletionSource ended)
    {
        try
        {
            await work();
            End(ended.SetResult);
        }
        catch (Exception e)
        {
            End(() => ended.SetException(e));
        }
    }

    private void End(Action complete)
    {
        if (_isLowPriority)
        {
            Add(_ends, complete);
        }
        else
        {
            complete();
        }
    }

    private void Work()
    {
        if (_isLowPriority)
        {
            _ = LinuxCalls.LowerPriority(Steps);
        }

        while (true)
        {
            TryExecuteTask(Take(_work));
        }
    }

    private void TellEnds()
    {
        while (true)
        {
            Take(_ends)();
        }
    }
}
