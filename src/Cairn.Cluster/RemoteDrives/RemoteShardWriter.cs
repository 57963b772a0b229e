using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>
/// Writes a shard on another node. It sends chunks without waiting, until a window of unacknowledged bytes is full.
/// </summary>
/// <remarks>
/// Invariants: each chunk carries its offset, so the drive appends it once and in order, whatever the network does.
/// Failure: after a chunk has failed, every later operation returns that first fault. A canceled write makes the shard
/// unusable. The writer is bound to the connection that created it. When that connection ends, the other node removes
/// the unsealed shard.
/// Concurrency: one caller at a time. Acknowledgments may arrive on any thread.
/// </remarks>
internal sealed class RemoteShardWriter(ShardHandle handle) : IShardWriter
{
    private const int MinChunkCost = 8 << 10;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _abandoned = new();
    private TaskCompletionSource? _room;
    private long _sent;
    private int _unconfirmed;
    private DriveFault _fault;
    private bool _isSealed;
    private bool _isDisposed;

    public ValueTask<DriveFault> WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        WriteAsync([bytes], cancellationToken);

    public async ValueTask<DriveFault> WriteAsync(IReadOnlyList<ReadOnlyMemory<byte>> runs, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int total = runs.Sum(static run => run.Length);

        // Even a small window holds two chunks, so that one travels while the other is written.
        int maxSize = handle.Options.ChunkBytes;
        while (2 * maxSize > handle.Options.WindowBytes)
        {
            maxSize /= 2;
        }

        try
        {
            for (int start = 0; start < total; start += maxSize)
            {
                int size = Math.Min(maxSize, total - start);
                DriveFault fault = await WaitForRoomAsync(handle.Options.WindowBytes - CostOf(size), cancellationToken);
                if (fault != DriveFault.None)
                {
                    return fault;
                }

                Send(runs, start, size);
            }

            return Fault;
        }
        catch (OperationCanceledException)
        {
            Fail(DriveFault.Timeout);
            throw;
        }
    }

    public async ValueTask<DriveFault> SealAsync(ulong? checksum, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (Fault != DriveFault.None)
        {
            return Fault;
        }

        // The seal is sent without waiting for the chunks. The other node applies it once all of them have been
        // written.
        Frame frame = handle.Request(DriveCallKind.SealShard);
        ByteWriter writer = new(frame);
        writer.Number(_sent);
        if (checksum is { } expected)
        {
            writer.LittleEndian64(expected);
        }

        DriveFault sealing = await handle.CallForFaultAsync(frame, cancellationToken);
        DriveFault fault = Fault != DriveFault.None ? Fault : sealing;
        _isSealed = fault == DriveFault.None;
        return fault;
    }

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        _abandoned.Cancel();
        if (!_isSealed)
        {
            // Wait for the discard, because the caller may create the same shard again.
            await handle.CloseAsync(DriveCallKind.DiscardShard);
        }

        _abandoned.Dispose();
    }

    private DriveFault Fault
    {
        get
        {
            lock (_gate)
            {
                return _fault;
            }
        }
    }

    /// <summary>
    /// Waits until at most the given number of bytes are unacknowledged, or until the shard has failed. Returns the
    /// fault, if any.
    /// </summary>
    private async ValueTask<DriveFault> WaitForRoomAsync(int most, CancellationToken cancellationToken)
    {
        while (true)
        {
            TaskCompletionSource room;
            lock (_gate)
            {
                if (_fault != DriveFault.None || _unconfirmed == 0 || _unconfirmed <= most)
                {
                    return _fault;
                }

                room = _room = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            await room.WaitAsync(cancellationToken);
        }
    }

    // The caller may reuse its buffer when this returns. The method is synchronous so that a failure to copy a chunk
    // fails the write.
    private void Send(IReadOnlyList<ReadOnlyMemory<byte>> runs, int start, int size)
    {
        Frame frame = handle.Request(DriveCallKind.WriteShard, size);
        frame.IsShardData = true;
        ByteWriter writer = new(frame);
        writer.Number(_sent);
        foreach (ReadOnlyMemory<byte> run in runs)
        {
            writer.Raw(run.Span[Math.Clamp(start, 0, run.Length)..Math.Clamp(start + size, 0, run.Length)]);
            start -= run.Length;
        }

        _sent += size;
        lock (_gate)
        {
            _unconfirmed += CostOf(size);
        }

        _ = SendAsync(frame, CostOf(size));
    }

    private async Task SendAsync(Frame frame, int cost)
    {
        DriveFault fault;
        try
        {
            fault = await handle.CallForFaultAsync(frame, _abandoned.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException or OutOfMemoryException)
        {
            fault = DriveFault.Timeout;
        }

        Confirm(cost, fault);
    }

    private void Confirm(int cost, DriveFault fault)
    {
        TaskCompletionSource? room;
        bool isFirstFault;
        lock (_gate)
        {
            _unconfirmed -= cost;
            isFirstFault = _fault == DriveFault.None && fault != DriveFault.None;
            _fault = isFirstFault ? fault : _fault;
            room = _room;
            _room = null;
        }

        room?.TrySetResult();

        // Discard the shard now. Otherwise, a seal in progress would wait for the missing bytes until its deadline.
        if (isFirstFault && !_isDisposed)
        {
            handle.Close(DriveCallKind.DiscardShard);
        }
    }

    private void Fail(DriveFault fault) => Confirm(0, fault);

    // Returns how much of the window a chunk uses. Small chunks are charged a minimum, because each message has
    // overhead.
    private static int CostOf(int size) => Math.Max(size, MinChunkCost);
}
