using System.Diagnostics.CodeAnalysis;

namespace Cairn.Drives.Os;

/// <summary>Threads of one priority that hash and encode large bodies. <see cref="BulkWork"/> chooses the priority.</summary>
/// <remarks>
/// Invariants: what such work awaits goes on here too, since it runs as tasks of this scheduler. Linux hands the priority of a thread
/// on to those that it starts, and the thread pool starts its threads wherever it is given work: so no low-priority thread gives it any.
/// A thread of normal priority completes their tasks instead.
/// Failure: where the system refuses another priority, the work has that of all others.
/// Concurrency: any caller; work starts in the order it came. The threads last as long as the process.
/// </remarks>
internal sealed class BulkThreads : TaskScheduler
{
    /// <summary>That many steps are a tenth of the weight of other threads in the kernel's table.</summary>
    private const int Steps = 10;

    private readonly Queue<Task> _work = new();
    private readonly Queue<Action> _ends = new();
    private readonly bool _isLowPriority;

    /// <summary>To be made on a thread of normal priority.</summary>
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
