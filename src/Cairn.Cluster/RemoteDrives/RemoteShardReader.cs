using System.Runtime.InteropServices;
using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>Reads a shard on another node. A large read is split into parts that are requested concurrently.</summary>
/// <remarks>
/// Failure: the reader is bound to the connection that opened it. After that connection ends, reads return Offline.
/// Concurrency: any number of reads may run at once.
/// </remarks>
internal sealed class RemoteShardReader(ShardHandle handle) : IShardReader
{
    private bool _isDisposed;
    private long _limit = long.MaxValue;

    /// <summary>Until the shard is open, reads are sent without a check of their range.</summary>
    public long Length { get; private set; } = long.MaxValue;

    public ShardLabel? Label { get; private set; }

    public bool IsProven { get; private set; }

    /// <summary>Sends the request to open the shard before it returns, so that reads can follow it at once.</summary>
    public async ValueTask<DriveResult<IShardReader>> OpenAsync(DataId data, CancellationToken cancellationToken)
    {
        Frame frame = handle.Request(DriveCallKind.OpenShard);
        ByteWriter writer = new(frame);
        writer.DataId(data);
        DriveResult<(long, ShardLabel?, bool)> opened = await handle.OpenAsync(
            frame, DriveCallKind.CloseShard, ShardLabelFields.ReadOpened, cancellationToken);
        if (!opened.IsOk)
        {
            return opened.Fault;
        }

        (Length, Label, IsProven) = opened.Value;
        return this;
    }

    public void LimitReadAhead(long offset) => Volatile.Write(ref _limit, offset);

    public async ValueTask<DriveResult<int>> ReadAsync(
        long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int wanted = (int)Math.Clamp(Length - offset, 0, destination.Length);
        int chunk = handle.Options.ChunkBytes;
        if (wanted <= chunk)
        {
            return wanted == 0 ? 0 : await ReadPartAsync(offset, destination[..wanted], cancellationToken);
        }

        // Wait for all parts even if one fails, because the caller may reuse the buffer as soon as this method returns.
        List<Task<DriveResult<int>>> parts = [];
        for (int at = 0; at < wanted; at += chunk)
        {
            Memory<byte> part = destination[at..Math.Min(wanted, at + chunk)];
            parts.Add(ReadPartAsync(offset + at, part, cancellationToken).AsTask());
        }

        foreach (DriveResult<int> part in await Task.WhenAll(parts))
        {
            if (!part.IsOk)
            {
                return part;
            }
        }

        return wanted;
    }

    public ValueTask<DriveResult<ShardBytes>> FetchAsync(long offset, int length, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return length > 0 && length <= handle.Options.ChunkBytes && length <= Length - offset
            ? FetchPartAsync(offset, length, cancellationToken)
            : ShardBytes.ReadAsync(this, offset, length, cancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            handle.Close(DriveCallKind.CloseShard);
        }

        return ValueTask.CompletedTask;
    }

    private async ValueTask<DriveResult<int>> ReadPartAsync(
        long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        DriveResult<ShardBytes> part = await FetchPartAsync(offset, destination.Length, cancellationToken);
        if (!part.IsOk)
        {
            return part.Fault;
        }

        using (part.Value.Owner)
        {
            part.Value.Memory.CopyTo(destination);
        }

        return destination.Length;
    }

    private async ValueTask<DriveResult<ShardBytes>> FetchPartAsync(
        long offset, int count, CancellationToken cancellationToken)
    {
        Frame frame = handle.Request(DriveCallKind.ReadShard);
        ByteWriter writer = new(frame);
        writer.Number(offset);
        writer.Number(count);
        long limit = Math.Min(Length, Volatile.Read(ref _limit));
        if (limit > offset + count && handle.Version >= ProtocolRange.WithRecovery)
        {
            writer.Number(limit);
        }

        DriveReply reply = await handle.CallAsync(frame, cancellationToken);

        // The length of an open shard does not change, so a response with a different length than requested is damaged.
        if (reply.Fault != DriveFault.None || reply.Body.Length != count)
        {
            reply.Dispose();
            return reply.Fault == DriveFault.None ? DriveFault.Io : reply.Fault;
        }

        return new ShardBytes(MemoryMarshal.AsMemory(reply.Body), reply);
    }
}
