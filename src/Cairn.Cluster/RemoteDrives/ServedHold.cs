using Cairn.Drives;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>
/// A shard hold that another node requested. That node may release it while the drive is still acquiring it.
/// </summary>
/// <remarks>Concurrency: thread-safe.</remarks>
internal sealed class ServedHold
{
    private readonly Lock _gate = new();
    private IShardHold? _hold;
    private bool _isClosed;

    /// <summary>
    /// Stores the hold that the drive returned, or releases it at once if it was closed in the meantime.
    /// </summary>
    public ValueTask BeginAsync(DriveResult<IShardHold> taken)
    {
        if (!taken.IsOk)
        {
            return ValueTask.CompletedTask;
        }

        lock (_gate)
        {
            if (!_isClosed)
            {
                _hold = taken.Value;
                return ValueTask.CompletedTask;
            }
        }

        return taken.Value.DisposeAsync();
    }

    public ValueTask CloseAsync()
    {
        IShardHold? hold;
        lock (_gate)
        {
            _isClosed = true;
            hold = _hold;
            _hold = null;
        }

        return hold?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
