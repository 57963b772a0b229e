using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>All partitions of one layout, and the number of operations that still use that layout.</summary>
/// <remarks>Concurrency: any caller. Everything except the count of users is immutable.</remarks>
internal sealed class StorePlacement
{
    private readonly Lock _gate = new();
    private readonly PartitionList _partitions;
    private readonly Lazy<DriveGroups> _groups;
    private int _users;
    private bool _isAwaited;
    private TaskCompletionSource? _left;

    /// <param name="layout">The layout.</param>
    /// <param name="drives">The drives, by their number in the layout.</param>
    public StorePlacement(StoreLayout layout, IReadOnlyList<DriveHandle> drives)
    {
        Layout = layout;
        Drives = drives;
        _partitions = new PartitionList(layout, drives);
        _groups = new Lazy<DriveGroups>(() => new DriveGroups(layout));
    }

    public StoreLayout Layout { get; }

    /// <summary>The drives, by their number in the layout.</summary>
    public IReadOnlyList<DriveHandle> Drives { get; }

    public IReadOnlyList<Partition> Partitions => _partitions;

    public DriveGroups Groups => _groups.Value;

    public Partition PartitionOf(RegisterKey key) => _partitions[StoreLayout.PartitionOf(key)];

    /// <summary>Registers an operation that uses this layout until the result is disposed.</summary>
    public Use Enter()
    {
        Interlocked.Increment(ref _users);
        return new Use(this);
    }

    /// <summary>
    /// Completes when no operation uses this layout any more. Call this only after new operations have switched to a
    /// newer one.
    /// </summary>
    public Task LeftAsync()
    {
        lock (_gate)
        {
            // Either this sees that the last operation has ended, or that operation sees the flag.
            Interlocked.Exchange(ref _isAwaited, true);
            if (Volatile.Read(ref _users) == 0)
            {
                return Task.CompletedTask;
            }

            // Continuations run inline, so that a waiter with a timeout is not sent to another thread first. This is
            // safe because the task is completed outside the lock.
            _left ??= new TaskCompletionSource();
            return _left.Task;
        }
    }

    private void Exit()
    {
        // Every request passes here, so the lock is taken only for a layout that is being replaced.
        if (Interlocked.Decrement(ref _users) != 0 || !Volatile.Read(ref _isAwaited))
        {
            return;
        }

        TaskCompletionSource? left = null;
        lock (_gate)
        {
            if (Volatile.Read(ref _users) == 0)
            {
                (left, _left) = (_left, null);
            }
        }

        left?.TrySetResult();
    }

    /// <summary>Keeps track of one operation.</summary>
    public readonly struct Use(StorePlacement placement) : IDisposable
    {
        public StorePlacement Placement => placement;

        public void Dispose() => placement.Exit();
    }
}
