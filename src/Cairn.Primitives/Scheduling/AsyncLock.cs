namespace Cairn.Primitives.Scheduling;

/// <summary>A lock that can be held across awaits, by one caller or by a fixed number of them. Waiters get it in arrival order.</summary>
/// <remarks>
/// Purpose: SemaphoreSlim resumes its waiters on the thread pool, where the simulator cannot schedule them.
/// Concurrency: the lock is thread-safe. A waiter resumes asynchronously on its own synchronization context.
/// </remarks>
/// <param name="maxHolders">How many callers may hold the lock at the same time.</param>
public sealed class AsyncLock(int maxHolders = 1)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<TaskCompletionSource> _waiters = new();
    private int _free = maxHolders;

    /// <summary>Waits for the lock. Dispose the result to release it.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled, and the caller does not hold the lock.</exception>
    public async ValueTask<Holder> AcquireAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        LinkedListNode<TaskCompletionSource> node;
        lock (_gate)
        {
            if (_free > 0)
            {
                _free--;
                return new Holder(this);
            }

            node = _waiters.AddLast(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        await using CancellationTokenRegistration registration =
            cancellationToken.Register(() => Abandon(node, cancellationToken));
        await node.Value.Task;
        return new Holder(this);
    }

    /// <summary>Runs the work while holding the lock. The work does not start once the token is cancelled.</summary>
    public async ValueTask<T> RunAsync<T>(Func<ValueTask<T>> work, CancellationToken cancellationToken)
    {
        using Holder holder = await AcquireAsync(cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return await work();
    }

    private void Abandon(LinkedListNode<TaskCompletionSource> node, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // A waiter that has left the list already holds the lock. It must continue, or the lock is never released.
            if (node.List is null)
            {
                return;
            }

            _waiters.Remove(node);
        }

        node.Value.TrySetCanceled(cancellationToken);
    }

    private void Release()
    {
        TaskCompletionSource next;
        lock (_gate)
        {
            if (_waiters.First is not { } first)
            {
                _free++;
                return;
            }

            _waiters.Remove(first);
            next = first.Value;
        }

        next.SetResult();
    }

    /// <summary>Releases the lock when it is disposed. Dispose it exactly once.</summary>
    public readonly struct Holder : IDisposable, IEquatable<Holder>
    {
        private readonly AsyncLock _owner;

        internal Holder(AsyncLock owner) => _owner = owner;

        public void Dispose() => _owner.Release();

        public bool Equals(Holder other) => ReferenceEquals(_owner, other._owner);

        public override bool Equals(object? obj) => obj is Holder other && Equals(other);

        public override int GetHashCode() => System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode(_owner);

        public static bool operator ==(Holder left, Holder right) => left.Equals(right);

        public static bool operator !=(Holder left, Holder right) => !left.Equals(right);
    }
}
