using System.Diagnostics;
using Cairn.Primitives.Memory;
using Cairn.Sql.Execution;
using Cairn.Sql.Files;

namespace Cairn.Sql.Pool;

/// <summary>Keeps workers between statements, and starts new ones.</summary>
/// <remarks>
/// Invariant: all processes together fit the share. A caller reserves the memory of a worker before it takes one and until it has
/// returned it. Idle workers live in the part of the share that is not reserved, and end when a new worker needs that part.
/// </remarks>
internal sealed class IdleWorkers : IAsyncDisposable
{
    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(5);

    private readonly SqlEngineOptions _options;
    private readonly ScratchFolder _folder;
    private readonly FileCache _cache;
    private readonly Lock _gate = new();
    private readonly List<(WorkerProcess Worker, long Since)> _idle = [];
    private readonly Timer _reaper;
    private long _busyBytes;
    private bool _isClosed;

    public IdleWorkers(SqlEngineOptions options, ScratchFolder folder, FileCache cache)
    {
        (_options, _folder, _cache) = (options, folder, cache);
        _reaper = new Timer(_ => EndOldestWhile(since => Stopwatch.GetElapsedTime(since) >= IdleLimit), null, IdleLimit, IdleLimit);
    }

    public MemoryShare Share => _options.Budget.Queries;

    /// <summary>Runs work on an idle worker with these limits, or on a new one.</summary>
    public async Task<T> UseAsync<T>(WorkerLimits limits, Func<WorkerProcess, Task<T>> work)
    {
        WorkerProcess? worker = null;
        try
        {
            worker = TakeOrMakeSpace(limits) ?? new WorkerProcess(_options, limits, _folder, _cache);
            return await work(worker);
        }
        finally
        {
            Return(limits, worker);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _reaper.DisposeAsync();
        lock (_gate)
        {
            _isClosed = true;
            EndOldestWhile(_ => true);
        }
    }

    /// <summary>Prefers the worker that was used last, which most likely has the log in memory.</summary>
    private WorkerProcess? TakeOrMakeSpace(WorkerLimits limits)
    {
        lock (_gate)
        {
            _busyBytes += limits.ProcessBytes;
            while (_idle.FindLastIndex(each => each.Worker.Limits == limits) is >= 0 and int index)
            {
                WorkerProcess worker = _idle[index].Worker;
                _idle.RemoveAt(index);
                if (worker.IsUsable)
                {
                    return worker;
                }

                worker.Dispose();
            }

            EndOldestWhile(_ => _busyBytes + _idle.Sum(each => each.Worker.Limits.ProcessBytes) > Share.CapacityBytes);
            return null;
        }
    }

    private void Return(WorkerLimits limits, WorkerProcess? worker)
    {
        worker?.Files = null;
        bool isUsable = worker is { IsUsable: true };
        lock (_gate)
        {
            _busyBytes -= limits.ProcessBytes;
            if (isUsable && !_isClosed)
            {
                _idle.Add((worker!, Stopwatch.GetTimestamp()));
                return;
            }
        }

        worker?.Dispose();
    }

    /// <param name="condition">Gets the timestamp at which the oldest worker became idle.</param>
    private void EndOldestWhile(Func<long, bool> condition)
    {
        lock (_gate)
        {
            while (_idle is [var (worker, since), ..] && condition(since))
            {
                _idle.RemoveAt(0);
                worker.Dispose();
            }
        }
    }
}
