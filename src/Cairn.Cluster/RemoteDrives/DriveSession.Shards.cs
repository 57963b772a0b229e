using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives;

internal sealed partial class DriveSession
{
    // The maximum number of shard handles that a node can have open on one connection. It allows for many requests with
    // many shards each.
    private const int MaxShards = 16_384;
    private const int MaxReadBytes = 1 << 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, ServedWriter> _writers = [];
    private readonly Dictionary<ulong, ServedReader> _readers = [];
    private readonly Dictionary<ulong, ServedHold> _holds = [];
    private bool _isClosed;

    private ValueTask<CallReply> CreateShardAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token) =>
        BeginShardAsync(drive, body, drive.CreateShardAsync, token);

    private ValueTask<CallReply> ReplaceShardAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token) =>
        BeginShardAsync(drive, body, drive.ReplaceShardAsync, token);

    private async ValueTask<CallReply> BeginShardAsync(
        IDrive drive,
        ReadOnlyMemory<byte> body,
        Func<ShardId, long, CancellationToken, ValueTask<DriveResult<IShardWriter>>> begin,
        CancellationToken token)
    {
        (ulong handle, DataId data, long size, ShardLabel? label) = Read(
            body,
            static (ref ByteReader reader) =>
                (reader.Number64(), reader.DataId(), reader.Number(), ShardLabelFields.ReadLabel(ref reader)));
        ServedWriter writer = new();
        if (!TryAdd(_writers, handle, writer))
        {
            return CallReply.Of(CallStatus.Busy);
        }

        DriveResult<IShardWriter> created = DriveFault.Timeout;
        try
        {
            created = await begin(new ShardId(data, label), size, token);
        }
        finally
        {
            writer.Begin(created);
            if (!created.IsOk)
            {
                await DiscardAsync(handle);
            }
        }

        return AnswerCreated(drive, created.Fault);
    }

    private async ValueTask<CallReply> WriteShardAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (ulong handle, long offset, ReadOnlyMemory<byte> bytes) = Read(
            body, static (ref ByteReader reader) => (reader.Number64(), reader.Number(), reader.Rest()));
        DriveFault fault = Find(_writers, handle) is { } writer
            ? await writer.WriteAsync(offset, bytes, token)
            : DriveFault.NotFound;
        return Answer(fault, drive.State);
    }

    private async ValueTask<CallReply> SealShardAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (ulong handle, long length, ulong? checksum) = Read(
            body, static (ref ByteReader reader) => (reader.Number64(), reader.Number(), DriveRequestCodec.ReadChecksum(ref reader)));
        DriveFault fault = Find(_writers, handle) is { } writer
            ? await writer.SealAsync(length, checksum, token)
            : DriveFault.NotFound;
        if (fault == DriveFault.None)
        {
            await DiscardAsync(handle);
        }

        return Answer(fault, drive.State);
    }

    private async ValueTask<CallReply> DiscardShardAsync(IDrive drive, ReadOnlyMemory<byte> body)
    {
        await DiscardAsync(Read(body, static (ref ByteReader reader) => reader.Number64()));
        return Answer(DriveFault.None, drive.State);
    }

    private async ValueTask<CallReply> OpenShardAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (ulong handle, DataId data) = Read(
            body, static (ref ByteReader reader) => (reader.Number64(), reader.DataId()));
        ServedReader served = new();
        if (!TryAdd(_readers, handle, served))
        {
            return CallReply.Of(CallStatus.Busy);
        }

        DriveResult<IShardReader> opened = DriveFault.Timeout;
        try
        {
            opened = await drive.OpenShardAsync(data, token);
        }
        finally
        {
            await served.BeginAsync(opened);
            if (!opened.IsOk)
            {
                CloseReader(handle);
            }
        }

        return Answer(drive, opened, (frame, shard) => ShardLabelFields.WriteOpened(frame, shard, _peer.Version));
    }

    // The shard's bytes are read directly into the response frame.
    private async ValueTask<CallReply> ReadShardAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        // Without a limit, nothing is read ahead. An older node never sends one.
        (ulong handle, long offset, int length, long limit) = Read(
            body,
            static (ref ByteReader reader) =>
                (reader.Number64(), reader.Number(), reader.Number32(), reader.Remaining == 0 ? 0 : reader.Number()));
        if (length > MaxReadBytes)
        {
            throw new MessageFormatException($"A shard read has an invalid length of {length} bytes.");
        }

        if (Find(_readers, handle) is not { } reader)
        {
            return Answer(DriveFault.Offline, drive.State);
        }

        Frame frame = Frame.Rent(FrameKind.Response, DriveReplyCodec.HeaderSize + length);
        frame.IsShardData = true;
        frame.Flow = reader.Flow;
        DriveFault fault = DriveFault.Io;
        try
        {
            DriveReplyCodec.WriteHeader(frame, DriveFault.None, drive.State);
            DriveResult<int> read = await reader.ReadAsync(offset, frame.Reserve(length)[..length], limit, token);
            fault = read.Fault;
            frame.Advance(read.Value);
        }
        finally
        {
            if (fault != DriveFault.None)
            {
                frame.Dispose();
            }
        }

        return fault == DriveFault.None ? CallReply.Of(frame) : Answer(fault, drive.State);
    }

    private ValueTask<CallReply> CloseShardAsync(IDrive drive, ReadOnlyMemory<byte> body)
    {
        CloseReader(Read(body, static (ref ByteReader reader) => reader.Number64()));
        return ValueTask.FromResult(Answer(DriveFault.None, drive.State));
    }

    private async ValueTask<CallReply> HoldShardsAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (ulong handle, DataId[] data) = Read(
            body, static (ref ByteReader reader) => (reader.Number64(), reader.DataIds()));
        ServedHold served = new();
        if (!TryAdd(_holds, handle, served))
        {
            return CallReply.Of(CallStatus.Busy);
        }

        DriveResult<IShardHold> taken = DriveFault.Timeout;
        try
        {
            taken = await drive.HoldShardsAsync(data, token);
        }
        finally
        {
            await served.BeginAsync(taken);
            if (!taken.IsOk)
            {
                await ReleaseAsync(handle);
            }
        }

        DriveResult<DataId[]> held = taken.IsOk ? Array.FindAll(data, taken.Value.Holds) : taken.Fault;
        return Answer(drive, held, DriveRequestCodec.WriteDataIds);
    }

    private async ValueTask<CallReply> ReleaseShardsAsync(IDrive drive, ReadOnlyMemory<byte> body)
    {
        await ReleaseAsync(Read(body, static (ref ByteReader reader) => reader.Number64()));
        return Answer(DriveFault.None, drive.State);
    }

    private static int ReadLengthOf(ReadOnlyMemory<byte> body)
    {
        ByteReader reader = MessageFormat.Reader(body);
        reader.Number64();
        reader.Number();
        return Math.Min(reader.Number32(), MaxReadBytes);
    }

    private static CallReply AnswerCreated(IDrive drive, DriveFault fault) =>
        Answer(drive, new DriveResult<long>(fault, 0), static (frame, value) => new ByteWriter(frame).Number(value));

    private bool TryAdd<T>(Dictionary<ulong, T> shards, ulong handle, T shard)
    {
        lock (_gate)
        {
            return !_isClosed && _writers.Count + _readers.Count + _holds.Count < MaxShards && shards.TryAdd(handle, shard);
        }
    }

    private T? Find<T>(Dictionary<ulong, T> shards, ulong handle)
        where T : class
    {
        lock (_gate)
        {
            return shards.GetValueOrDefault(handle);
        }
    }

    // The writer stays registered until it is closed, so that a second discard waits for the same cleanup.
    private async Task DiscardAsync(ulong handle)
    {
        if (Find(_writers, handle) is { } writer)
        {
            await writer.CloseAsync();
            lock (_gate)
            {
                _writers.Remove(handle);
            }
        }
    }

    private async Task ReleaseAsync(ulong handle)
    {
        ServedHold? hold;
        lock (_gate)
        {
            _holds.Remove(handle, out hold);
        }

        if (hold is not null)
        {
            await hold.CloseAsync();
        }
    }

    private void CloseReader(ulong handle)
    {
        ServedReader? reader;
        lock (_gate)
        {
            _readers.Remove(handle, out reader);
        }

        _ = reader?.CloseAsync();
    }

    private async ValueTask CloseShardsAsync()
    {
        ServedWriter[] writers;
        ServedReader[] readers;
        ServedHold[] holds;
        lock (_gate)
        {
            _isClosed = true;
            writers = [.. _writers.Values];
            readers = [.. _readers.Values];
            holds = [.. _holds.Values];
            _writers.Clear();
            _readers.Clear();
            _holds.Clear();
        }

        foreach (ServedWriter writer in writers)
        {
            await writer.CloseAsync();
        }

        foreach (ServedReader reader in readers)
        {
            await reader.CloseAsync();
        }

        foreach (ServedHold hold in holds)
        {
            await hold.CloseAsync();
        }
    }
}
