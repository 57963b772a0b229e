using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Memory;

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
    private const int InitialWindowBytes = 1 << 20;
    private const int MaxWindowBytes = 16 << 20;

    private readonly TransferWindow _window = new(
        new WindowLimits(handle.Options.WindowBytes, InitialWindowBytes, MaxWindowBytes),
        handle.Options.SpareMemory,
        handle.Drive.Node.Time,
        () => handle.Drive.RoundTrip)
    {
        Receiver = handle.Drive.GrownWindows,
    };

    private readonly FrameFlow _flow = new();
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _abandoned = new();
    private TaskCompletionSource? _room;
    private long _sent;
    private DriveFault _fault;
    private volatile bool _isCreated;
    private bool _isSealed;
    private bool _isDisposed;

    public bool IsCreated => _isCreated;

    /// <summary>Sends the request to create or replace the shard before it returns, so that chunks can follow it at once.</summary>
    public async ValueTask<DriveResult<IShardWriter>> CreateAsync(
        DriveCallKind kind, ShardId shard, long size, CancellationToken cancellationToken)
    {
        Frame frame = handle.Request(kind);
        ByteWriter writer = new(frame);
        writer.DataId(shard.Data);
        writer.Number(Math.Max(0, size));
        ShardLabelFields.WriteLabel(frame, shard.Label, handle.Version);
        DriveResult<long> created = await handle.OpenAsync(
            frame, DriveCallKind.DiscardShard, static (ref ByteReader reader) => reader.Number(), cancellationToken);
        _isCreated = created.IsOk;
        return created.IsOk ? this : created.Fault;
    }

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
                if (await WaitForRoomAsync(size, cancellationToken) is not { } admission)
                {
                    break;
                }

                Send(runs, start, size, admission);
            }

            return Fault;
        }
        catch (OperationCanceledException)
        {
            Confirm(DriveFault.Timeout);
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
        frame.Flow = _flow;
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

    /// <summary>Waits until the window admits a chunk. Returns null if the shard has failed.</summary>
    private async ValueTask<TransferWindow.Admission?> WaitForRoomAsync(int size, CancellationToken cancellationToken)
    {
        while (true)
        {
            TaskCompletionSource room;
            lock (_gate)
            {
                if (_fault != DriveFault.None)
                {
                    return null;
                }

                if (_window.TryAdmit(size) is { } admission)
                {
                    return admission;
                }

                room = _room = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            await room.WaitAsync(cancellationToken);
        }
    }

    // The caller may reuse its buffer when this returns. The method is synchronous so that a failure to copy a chunk
    // fails the write.
    private void Send(IReadOnlyList<ReadOnlyMemory<byte>> runs, int start, int size, TransferWindow.Admission admission)
    {
        try
        {
            Frame frame = handle.Request(DriveCallKind.WriteShard, size);
            frame.IsShardData = true;
            frame.Flow = _flow;
            ByteWriter writer = new(frame);
            writer.Number(_sent);
            foreach (ReadOnlyMemory<byte> run in runs)
            {
                writer.Raw(run.Span[Math.Clamp(start, 0, run.Length)..Math.Clamp(start + size, 0, run.Length)]);
                start -= run.Length;
            }

            _sent += size;
            _ = SendAsync(frame, admission);
        }
        catch
        {
            admission.Dispose();
            throw;
        }
    }

    private async Task SendAsync(Frame frame, TransferWindow.Admission admission)
    {
        DriveFault fault;
        try
        {
            fault = await handle.CallForFaultAsync(frame, _abandoned.Token);
            admission.NoteArrival();
        }
        catch (Exception failure) when (failure is OperationCanceledException or OutOfMemoryException)
        {
            fault = DriveFault.Timeout;
        }
        finally
        {
            admission.Dispose();
        }

        Confirm(fault);
    }

    private void Confirm(DriveFault fault)
    {
        TaskCompletionSource? room;
        bool isFirstFault;
        lock (_gate)
        {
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
}
