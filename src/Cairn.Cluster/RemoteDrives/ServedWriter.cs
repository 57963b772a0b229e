using Cairn.Cluster.Transport;
using Cairn.Drives;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>
/// A shard that another node is writing. Its chunks are written in the order of their offsets, however they arrive.
/// </summary>
/// <remarks>
/// Invariants: the drive's writer has one caller at a time. A chunk is appended only after all bytes before it.
/// Failure: after a fault, every later operation returns that first fault.
/// Concurrency: thread-safe.
/// </remarks>
internal sealed class ServedWriter
{
    // The maximum number of chunks that wait for their turn. The sender's window allows fewer than this.
    private const int MaxWaiting = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, TaskCompletionSource> _waiting = [];
    private IShardWriter? _writer;

    // The offset of the chunk that may be written next. It is -1 until the drive has created the shard, and while the
    // drive is working on it.
    private long _turn = -1;
    private long _written;
    private DriveFault _fault;
    private Task? _closing;
    private TaskCompletionSource? _idle;

    /// <summary>Records the result of creating the shard, and lets the first chunk proceed.</summary>
    public void Begin(DriveResult<IShardWriter> created)
    {
        _writer = created.IsOk ? created.Value : null;
        EndTurn(0, created.Fault);
    }

    public async ValueTask<DriveFault> WriteAsync(long offset, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        DriveFault fault = await TakeTurnAsync(offset, token);
        if (fault != DriveFault.None)
        {
            return fault;
        }

        fault = DriveFault.Timeout;
        try
        {
            fault = await _writer!.WriteAsync(bytes, token);
        }
        finally
        {
            EndTurn(bytes.Length, fault);
        }

        return fault;
    }

    public async ValueTask<DriveFault> SealAsync(long length, ulong? checksum, CancellationToken token)
    {
        DriveFault fault = await TakeTurnAsync(length, token);
        if (fault != DriveFault.None)
        {
            return fault;
        }

        fault = DriveFault.Timeout;
        try
        {
            fault = await _writer!.SealAsync(checksum, token);
        }
        finally
        {
            EndTurn(0, fault);
        }

        return fault;
    }

    /// <summary>
    /// Waits for the drive's current operation on the shard, and then removes the shard unless it is sealed.
    /// </summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            return _closing ??= CloseOnceAsync();
        }
    }

    private async Task CloseOnceAsync()
    {
        TaskCompletionSource idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource[] waiting;
        lock (_gate)
        {
            _fault = _fault == DriveFault.None ? DriveFault.Offline : _fault;
            waiting = TakeWaiting();
            _idle = idle;
            if (_turn >= 0)
            {
                idle.SetResult();
            }
        }

        Array.ForEach(waiting, waiter => waiter.TrySetResult());
        await idle.Task;
        if (_writer is { } writer)
        {
            await writer.DisposeAsync();
        }
    }

    private async ValueTask<DriveFault> TakeTurnAsync(long offset, CancellationToken token)
    {
        while (true)
        {
            TaskCompletionSource? waiter;
            lock (_gate)
            {
                if (_fault != DriveFault.None)
                {
                    return _fault;
                }

                if (_turn == offset)
                {
                    _turn = -1;
                    return DriveFault.None;
                }

                waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                if (offset < _written || _waiting.Count >= MaxWaiting || !_waiting.TryAdd(offset, waiter))
                {
                    waiter = null;
                }
            }

            if (waiter is null)
            {
                // A correct node never sends such a chunk. Fail the shard, so that later chunks do not wait forever for
                // the rejected bytes.
                EndTurn(0, DriveFault.Io, hadTurn: false);
                return DriveFault.Io;
            }

            try
            {
                await waiter.WaitAsync(token);
            }
            catch (OperationCanceledException)
            {
                // This chunk will never be written, so the whole shard fails.
                EndTurn(0, DriveFault.Timeout, hadTurn: false);
                throw;
            }
        }
    }

    private void EndTurn(int written, DriveFault fault, bool hadTurn = true)
    {
        TaskCompletionSource[] next = [];
        TaskCompletionSource? idle = null;
        lock (_gate)
        {
            _fault = _fault == DriveFault.None ? fault : _fault;
            _written += written;
            if (hadTurn)
            {
                _turn = _written;
                idle = _idle;
            }

            if (_fault != DriveFault.None)
            {
                next = TakeWaiting();
            }
            else if (_turn >= 0 && _waiting.Remove(_turn, out TaskCompletionSource? waiter))
            {
                next = [waiter];
            }
        }

        Array.ForEach(next, waiter => waiter.TrySetResult());
        idle?.TrySetResult();
    }

    private TaskCompletionSource[] TakeWaiting()
    {
        TaskCompletionSource[] waiting = [.. _waiting.Values];
        _waiting.Clear();
        return waiting;
    }
}
