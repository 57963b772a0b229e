using Cairn.Primitives.Memory;
using Cairn.Sql.Execution;
using Cairn.Tables;

namespace Cairn.Sql.Pool;

/// <summary>Admits one kind of work to workers: a bounded number at once, and only as many as fit the memory for queries.</summary>
/// <param name="workers">The processes, which all pools share.</param>
/// <param name="limits">The limits of each worker.</param>
/// <param name="size">How many workers run at once if memory is plentiful.</param>
/// <param name="memoryWait">How long work waits for memory.</param>
internal sealed class WorkerPool(IdleWorkers workers, WorkerLimits limits, int size, TimeSpan memoryWait) : IAsyncDisposable
{
    private const int MaxWaiting = 512;

    private readonly SemaphoreSlim _free = new(size);
    private readonly CancellationTokenSource _closing = new();
    private int _callers;

    public WorkerLimits Limits => limits;

    public Task<T> RunAsync<T>(TimeSpan limit, Func<WorkerProcess, CancellationToken, Task<T>> work, CancellationToken cancellationToken) =>
        RunAsync(limit, TimeSpan.Zero, work, cancellationToken);

    /// <summary>Runs work on a free worker, and once more on a new one if that is lost.</summary>
    /// <param name="limit">For the wait, and again for the work.</param>
    /// <param name="spent">What the caller has used of the time for the work.</param>
    /// <param name="work">Can be repeated.</param>
    /// <param name="cancellationToken">Interrupts the worker, and ends it if that does not help.</param>
    public async Task<T> RunAsync<T>(
        TimeSpan limit, TimeSpan spent, Func<WorkerProcess, CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        await EnterAsync(limit, cancellationToken);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        try
        {
            using MemoryLease memory = await workers.Share.TryReserveAsync(limits.ProcessBytes, memoryWait, stop.Token)
                ?? throw new TableException(
                    TableError.Busy, "Other statements are using all the memory for SQL. Try again, or give the node more memory.");
            stop.CancelAfter(spent < limit ? limit - spent : TimeSpan.Zero);
            try
            {
                return await workers.UseAsync(limits, worker => work(worker, stop.Token));
            }
            catch (WorkerLostException)
            {
                return await workers.UseAsync(limits, worker => work(worker, stop.Token));
            }
        }
        catch (WorkerLostException failure)
        {
            throw new TableException(TableError.Unavailable, $"The SQL worker failed twice on this statement. {failure.Message}", failure);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw _closing.IsCancellationRequested
                ? new TableException(TableError.Unavailable, "This node is stopping. Send the statement again.")
                : new TableException(TableError.Stopped, $"The statement was stopped after {limit.TotalSeconds:0.#} s. Narrow it down, "
                    + "for example by timestamp, or raise the node's query timeout (--tables-query-seconds).");
        }
        finally
        {
            _free.Release();
        }
    }

    public async ValueTask DisposeAsync() => await _closing.CancelAsync();

    private async Task EnterAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _callers) > MaxWaiting || !await _free.WaitAsync(limit, cancellationToken))
            {
                throw new TableException(TableError.Busy, "All SQL workers are busy. Try again, "
                    + "or give the node more workers (--tables-workers).");
            }
        }
        finally
        {
            Interlocked.Decrement(ref _callers);
        }
    }
}
