using Cairn.Cluster.Transport;
using Cairn.Drives;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>
/// A shard that another node is reading. That node may close it at any time, but the shard stays open until the reads
/// in progress have ended. A read that arrives while the shard is being opened waits for that.
/// </summary>
/// <remarks>Concurrency: thread-safe.</remarks>
internal sealed class ServedReader
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IShardReader? _reader;
    private bool _isClosed;

    // The call that opens the shard counts as the first user.
    private int _users = 1;

    /// <summary>The flow of the responses that carry the shard's bytes.</summary>
    public FrameFlow Flow { get; } = new();

    /// <summary>Records the result of opening the shard, whether or not that succeeded.</summary>
    public ValueTask BeginAsync(DriveResult<IShardReader> opened)
    {
        _reader = opened.IsOk ? opened.Value : null;
        _opened.SetResult();
        return ExitAsync();
    }

    /// <summary>Reads a range, and lets the drive read ahead up to the offset <paramref name="limit"/>.</summary>
    public async ValueTask<DriveResult<int>> ReadAsync(
        long offset, Memory<byte> destination, long limit, CancellationToken token)
    {
        await _opened.Task;
        lock (_gate)
        {
            if (_isClosed || _reader is null)
            {
                return DriveFault.Offline;
            }

            _users++;
        }

        try
        {
            _reader.LimitReadAhead(limit);
            return await _reader.ReadAsync(offset, destination, token);
        }
        finally
        {
            await ExitAsync();
        }
    }

    public Task CloseAsync()
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return Task.CompletedTask;
            }

            _isClosed = true;
            if (_users > 0)
            {
                return Task.CompletedTask;
            }
        }

        return _reader?.DisposeAsync().AsTask() ?? Task.CompletedTask;
    }

    private ValueTask ExitAsync()
    {
        lock (_gate)
        {
            _users--;
            if (_users > 0 || !_isClosed)
            {
                return ValueTask.CompletedTask;
            }
        }

        return _reader?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
