namespace Cairn.Federation;

/// <summary>Lets so many callers work at once; the others wait in the order in which they came.</summary>
/// <remarks>SemaphoreSlim resumes on the thread pool, which would leave the simulator. Concurrency: any caller.</remarks>
internal sealed class Turns(int count)
{
    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private int _free = count;

    public async ValueTask<T> RunAsync<T>(Func<ValueTask<T>> work, CancellationToken cancellationToken)
    {
        TaskCompletionSource? turn = null;
        lock (_gate)
        {
            if (--_free < 0)
            {
                _waiting.Enqueue(turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            }
        }

        await (turn?.Task ?? Task.CompletedTask);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            return await work();
        }
        finally
        {
            lock (_gate)
            {
                turn = _free++ < 0 ? _waiting.Dequeue() : null;
            }

            turn?.SetResult();
        }
    }
}
