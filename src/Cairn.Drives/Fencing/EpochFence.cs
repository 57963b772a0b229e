namespace Cairn.Drives.Fencing;

/// <summary>Rejects calls to a node's drives that carry the epoch of an obsolete layout.</summary>
/// <remarks>
/// Purpose: a coordinator that missed layout changes must not reach a decision with drives that other coordinators
/// already use under a newer layout (docs/design/elastic-layout.md).
/// Invariants: the floor never decreases. When RaiseAsync returns, every call below the floor has ended or will be
/// refused. Newest is at least the epoch of every admitted call, including calls before a restart. This holds because
/// callers use a layout only after it was agreed, and the fence opens with the agreed layout (Know is called before the
/// first RaiseAsync).
/// Failure: nothing is persisted. After a restart, the fence is closed until the node knows the agreed layout.
/// Concurrency: any caller. Every call to every drive passes the fence, so passing takes no lock. A call is counted
/// before it reads the floor, and the floor is raised before the counts are read. So either the call sees the new
/// floor, or RaiseAsync sees the call.
/// </remarks>
public sealed class EpochFence
{
    private const long Closed = -1;

    private readonly Lock _gate = new();
    private volatile EpochCalls[] _epochs = [];
    private long _floor = Closed;
    private long _newest;
    private volatile TaskCompletionSource? _drained;

    /// <summary>
    /// The oldest epoch that is admitted. Null while the layout is unknown and all calls are refused.
    /// </summary>
    public long? Floor => Volatile.Read(ref _floor) is var floor && floor != Closed ? floor : null;

    public bool IsOpen => Volatile.Read(ref _floor) != Closed;

    /// <summary>The newest epoch that this node, or any caller of its drives, is known to use.</summary>
    public long Newest => Interlocked.Read(ref _newest);

    /// <summary>Records that a layout with this epoch exists.</summary>
    public void Know(long epoch)
    {
        long known = Newest;
        while (epoch > known)
        {
            long found = Interlocked.CompareExchange(ref _newest, epoch, known);
            known = found == known ? epoch : found;
        }
    }

    /// <summary>Refuses calls below an epoch from now on.</summary>
    /// <param name="floor">The oldest epoch to admit. A value below the current floor changes nothing.</param>
    /// <param name="cancellationToken">After a cancellation the floor is raised, but calls below it may still be
    /// running.</param>
    /// <returns>A task that completes when all admitted calls below the floor have ended.</returns>
    public async ValueTask RaiseAsync(long floor, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task drained;
            lock (_gate)
            {
                Volatile.Write(ref _floor, Math.Max(floor, _floor));
                if (_drained is not { Task.IsCompleted: false })
                {
                    // Continuations run inline, so that the waiter avoids a thread switch. The source is completed
                    // outside the lock.
                    _drained = new TaskCompletionSource();
                }

                drained = _drained.Task;

                // A call that ends after this barrier sees that there is a waiter.
                Interlocked.MemoryBarrier();
                _epochs = [.. _epochs.Where(calls => calls.Epoch >= floor || !calls.IsIdle)];
                if (!Array.Exists(_epochs, calls => calls.Epoch < floor))
                {
                    return;
                }
            }

            await drained.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Returns false if the epoch is fenced. Otherwise, the caller must call Exit.</summary>
    public bool TryEnter(long epoch)
    {
        EpochCalls calls = Find(epoch) ?? Add(epoch);
        calls.Enter();
        long floor = Volatile.Read(ref _floor);
        if (floor == Closed || epoch < floor)
        {
            Leave(calls);
            return false;
        }

        if (epoch != IDrive.EveryEpoch)
        {
            Know(epoch);
        }

        return true;
    }

    public void Exit(long epoch) => Leave(Find(epoch)!);

    private void Leave(EpochCalls calls)
    {
        if (calls.Exit())
        {
            _drained?.TrySetResult();
        }
    }

    private EpochCalls? Find(long epoch)
    {
        foreach (EpochCalls calls in _epochs)
        {
            if (calls.Epoch == epoch)
            {
                return calls;
            }
        }

        return null;
    }

    private EpochCalls Add(long epoch)
    {
        lock (_gate)
        {
            if (Find(epoch) is not { } calls)
            {
                calls = new EpochCalls(epoch);
                _epochs = [.. _epochs, calls];
            }

            return calls;
        }
    }
}
