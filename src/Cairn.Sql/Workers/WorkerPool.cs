using System.Diagnostics;
using Cairn.Sql.Files;
using Cairn.Tables;

namespace Cairn.Sql.Workers;

/// <summary>A bounded number of workers. They are started when needed, replaced when they fail, and end when they are idle.</summary>
internal sealed class WorkerPool : IAsyncDisposable
{
    private const int MaxWaiting = 512;

    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(5);

    private readonly SqlEngineOptions _options;
    private readonly ScratchFolder _folder;
    private readonly SemaphoreSlim _free;
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();
    private readonly List<(WorkerProcess Worker, long Since)> _idle = [];
    private readonly Timer _reaper;
    private int _callers;

    public WorkerPool(SqlEngineOptions options, ScratchFolder folder, int size)
    {
        (_options, _folder, _free) = (options, folder, new SemaphoreSlim(size));
        _reaper = new Timer(_ => EndIdle(IdleLimit), null, IdleLimit, IdleLimit);
    }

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
        stop.CancelAfter(spent < limit ? limit - spent : TimeSpan.Zero);
        try
        {
            try
            {
                return await UseAsync(work, stop.Token);
            }
            catch (WorkerLostException)
            {
                return await UseAsync(work, stop.Token);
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
                    + "for example by timestamp, or raise the node's query timeout.");
        }
        finally
        {
            _free.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _reaper.DisposeAsync();
        EndIdle(TimeSpan.Zero);
    }

    private async Task EnterAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _callers) > MaxWaiting || !await _free.WaitAsync(limit, cancellationToken))
            {
                throw new TableException(TableError.Busy, "All SQL workers are busy. Try again, or give the node more workers.");
            }
        }
        finally
        {
            Interlocked.Decrement(ref _callers);
        }
    }

    private async Task<T> UseAsync<T>(Func<WorkerProcess, CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        WorkerProcess worker = TakeIdle() ?? new WorkerProcess(_options, _folder);
        try
        {
            return await work(worker, cancellationToken);
        }
        finally
        {
            bool isKept = worker.IsUsable;
            lock (_gate)
            {
                isKept &= !_closing.IsCancellationRequested;
                if (isKept)
                {
                    _idle.Add((worker, Stopwatch.GetTimestamp()));
                }
            }

            if (!isKept)
            {
                worker.Dispose();
            }
        }
    }

    /// <summary>The one that was used last, which most likely has the log in memory.</summary>
    private WorkerProcess? TakeIdle()
    {
        lock (_gate)
        {
            for (; _idle is [.., var (worker, _)]; worker.Dispose())
            {
                _idle.RemoveAt(_idle.Count - 1);
                if (worker.IsUsable)
                {
                    return worker;
                }
            }

            return null;
        }
    }

    private void EndIdle(TimeSpan least)
    {
        lock (_gate)
        {
            for (; _idle is [var (worker, since), ..] && Stopwatch.GetElapsedTime(since) >= least; _idle.RemoveAt(0))
            {
                worker.Dispose();
            }
        }
    }
}
