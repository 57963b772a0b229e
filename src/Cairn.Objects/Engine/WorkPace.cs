using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine;

/// <summary>Sets the pace of all background work of a node: its share, its workers and its rests.</summary>
/// <remarks>
/// Purpose: background work takes all that clients leave, and one share of what they compete for. The scheduler of
/// each disk enforces the share of its time, and ClientGuard enforces it for everything else.
/// Concurrency: any caller.
/// See: docs/design/background-work.md.
/// </remarks>
public sealed class WorkPace
{
    /// <summary>Small values mostly wait for the sync of their batch, so many of them should share one.</summary>
    private const int StandardWorkers = 64;

    /// <summary>The memory of the smallest node has room for this many.</summary>
    private const int MinWorkers = 32;

    private const int MinWorkersPerDrive = 8;
    private const int MaxWorkersPerFurtherDrive = 16;

    /// <summary>The heap needs this much for each worker and shard, so that workers use little of it.</summary>
    private const long HeapBytesPerShard = 4 << 20;

    /// <summary>With this much of the share for each turn on a core, even small values can reach the share.</summary>
    private const int PercentPerTurn = 5;

    /// <summary>Counting the spare drives visits every partition, which is too slow to do for each value.</summary>
    private static readonly TimeSpan DangerLifetime = TimeSpan.FromSeconds(2);

    private readonly StoreEngine _engine;
    private readonly TimeProvider _time;
    private readonly ClientGuard _guard;
    private readonly Lock _gate = new();
    private readonly AsyncLock[] _turns;
    private uint _lastTurn;
    private long? _dangerCountedAt;
    private bool _isInDanger;

    internal WorkPace(StoreEngine engine)
    {
        _engine = engine;
        _time = engine.Environment.Time;
        _guard = new ClientGuard(_time, () => engine.Environment.Clients.Units);
        _turns = [.. Enumerable.Range(0, CountTurns(BackgroundScope.MaxShare)).Select(_ => new AsyncLock())];
    }

    public ShareSetting Setting => _engine.Environment.BackgroundShare;

    /// <summary>Reports the arrival of a client's request. How long it stays open does not matter.</summary>
    public void NoteRequest()
    {
        _engine.Environment.Work.NoteRequest();
        _engine.Environment.Clients.NoteRequest();
    }

    /// <inheritdoc cref="ClientProgress.NoteTransfer"/>
    internal void NoteTransfer(long bytes) => _engine.Environment.Clients.NoteTransfer(bytes);

    /// <summary>Returns the present share of a kind of work, in percent.</summary>
    internal int GetShare(BackgroundKind kind)
    {
        int share = Setting.Percent;
        return kind == BackgroundKind.Repair && IsInDanger() ? Math.Min(2 * share, BackgroundScope.MaxShare) : share;
    }

    /// <summary>Marks what the caller does as background work, with the present share.</summary>
    internal BackgroundScope Begin(BackgroundKind kind) => BackgroundScope.Begin(GetShare(kind));

    /// <summary>Returns how many values to work on at a time.</summary>
    /// <param name="drives">The number of drives that the work should keep busy.</param>
    internal int CountWorkers(int drives)
    {
        StoreEnvironment environment = _engine.Environment;
        int wanted = Math.Max(environment.Sizing.ScaleWorkers(StandardWorkers), MinWorkersPerDrive * drives);

        // Calls that a disk cannot serve only wait, and the smaller the share, the closer they come to their deadline.
        int useful = Math.Min(wanted, StandardWorkers + (MaxWorkersPerFurtherDrive * (drives - 1)));
        long affordable = environment.Memory.HeapBytes / (HeapBytesPerShard * _engine.Layout.Width);
        int workers = (int)Math.Max(MinWorkers, Math.Min(useful, affordable));
        return workers * Math.Min(Setting.Percent, ShareSetting.Default) / ShareSetting.Default;
    }

    /// <summary>Works on items concurrently, as background work. They start in the order of their indexes.</summary>
    /// <param name="kind">Decides the share.</param>
    /// <param name="items">The number of items.</param>
    /// <param name="work">Handles the item with the given index. An exception ends only the worker that met it.</param>
    /// <param name="cancellationToken">Ends the rests.</param>
    /// <param name="drives">The number of drives to keep busy. By default, these are the drives of this node.</param>
    internal ValueTask RunAsync(
        BackgroundKind kind,
        int items,
        Func<int, ValueTask> work,
        CancellationToken cancellationToken,
        int? drives = null) =>
        RunAsync(() => GetShare(kind), CountWorkers(drives ?? CountOwnDrives()), items, work, cancellationToken);

    /// <summary>Works on items with a share and a number of workers that the caller chooses.</summary>
    internal async ValueTask RunAsync(
        Func<int> getShare, int workers, int items, Func<int, ValueTask> work, CancellationToken cancellationToken)
    {
        int next = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(workers, items)).Select(_ => WorkAsync()));

        async Task WorkAsync()
        {
            // Otherwise the first worker would take all items that complete without waiting.
            await Task.Yield();
            using BackgroundScope scope = BackgroundScope.Begin(getShare());
            for (int item = Interlocked.Increment(ref next); item < items; item = Interlocked.Increment(ref next))
            {
                await work(item);
                await RestAsync(0, cancellationToken);
                scope.Share = getShare();
            }
        }
    }

    /// <summary>Waits for as long as the clients need. Outside background work, it returns at once.</summary>
    /// <param name="bytes">The size of the piece that the caller has just handled.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    internal async ValueTask RestAsync(long bytes, CancellationToken cancellationToken)
    {
        int share = BackgroundScope.CurrentShare;
        if (share == 0)
        {
            return;
        }

        double place = _guard.Charge(Math.Max(1, (double)bytes / ClientProgress.UnitBytes), share / 100.0);
        for (TimeSpan wait = _guard.FindWait(place); wait > TimeSpan.Zero; wait = _guard.FindWait(place))
        {
            await Task.Delay(wait, _time, cancellationToken);
        }

        // Only a few workers at a time join the queue of the thread pool. If all did, each step of a request would
        // wait for all of them, and the clients would hardly advance enough to be measured.
        AsyncLock turn = _turns[Interlocked.Increment(ref _lastTurn) % CountTurns(share)];
        using (await turn.AcquireAsync(CancellationToken.None))
        {
            await Task.Yield();
        }
    }

    internal int CountOwnDrives() => _engine.Drives.Count(drive => drive is { IsOwn: true, Drive: not null });

    private int CountTurns(int share) => _engine.Environment.Sizing.Cores * Math.Max(1, share / PercentPerTurn);

    // A store without parity has no redundancy that faster work could restore.
    private bool IsInDanger()
    {
        lock (_gate)
        {
            if (_dangerCountedAt is not { } countedAt || _time.GetElapsedTime(countedAt) >= DangerLifetime)
            {
                _dangerCountedAt = _time.GetTimestamp();
                _isInDanger = QuorumCount.Of(_engine, withoutOwn: false) is { ParityShards: > 0, ReadTolerance: <= 0 };
            }

            return _isInDanger;
        }
    }
}
