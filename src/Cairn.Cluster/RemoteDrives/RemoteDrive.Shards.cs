using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>The calls for shard files, which use the bulk lanes.</summary>
public sealed partial class RemoteDrive
{
    public ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
        ShardId shard, long sizeHint, CancellationToken cancellationToken) =>
        CreateShardAsync(shard, sizeHint, out _, cancellationToken);

    public ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
        ShardId shard, long sizeHint, out IShardWriter? early, CancellationToken cancellationToken) =>
        BeginShardAsync(DriveCallKind.CreateShard, shard, sizeHint, out early, cancellationToken);

    public ValueTask<DriveResult<IShardWriter>> ReplaceShardAsync(
        ShardId shard, long size, CancellationToken cancellationToken) =>
        BeginShardAsync(DriveCallKind.ReplaceShard, shard, size, out _, cancellationToken);

    public ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, CancellationToken cancellationToken) =>
        OpenShardAsync(data, out _, cancellationToken);

    public ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, out IShardReader? early, CancellationToken cancellationToken)
    {
        early = null;
        if (GetBulkSession(data) is not { } session)
        {
            return new(DriveFault.Offline);
        }

        RemoteShardReader reader = new(new ShardHandle(this, session));
        early = session.Version >= ProtocolRange.WithIntegrity ? reader : null;
        return reader.OpenAsync(data, cancellationToken);
    }

    public async ValueTask<DriveResult<IShardHold>> HoldShardsAsync(
        IReadOnlyList<DataId> data, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(data);
        cancellationToken.ThrowIfCancellationRequested();
        if (GetBulkSession(data.Count == 0 ? default : data[0]) is not { } session)
        {
            return DriveFault.Offline;
        }

        ShardHandle handle = new(this, session);
        Frame frame = handle.Request(DriveCallKind.HoldShards, DataId.Size * data.Count);
        DriveRequestCodec.WriteDataIds(frame, data);
        DriveResult<DataId[]> held = await handle.OpenAsync(
            frame, DriveCallKind.ReleaseShards, RegisterFields.DataIds, cancellationToken);
        return held.IsOk
            ? new DriveResult<IShardHold>(DriveFault.None, new RemoteShardHold(handle, [.. held.Value]))
            : held.Fault;
    }

    public async ValueTask<DriveFault> AdmitLostShardAsync(DataId data, long size, CancellationToken cancellationToken)
    {
        if (GetBulkSession(data) is not { } session)
        {
            return DriveFault.NotFound;
        }

        Frame frame = Request(DriveCallKind.AdmitLostShard, 0);
        ByteWriter writer = new(frame);
        writer.DataId(data);
        writer.Number(size);
        return await TryCallForFaultAsync(session, frame, cancellationToken);
    }

    public async ValueTask<DriveFault> DropShardAsync(DataId data, CancellationToken cancellationToken)
    {
        // Use the shard's bulk lane, so that this call stays in order with the other operations on it.
        Frame frame = Request(DriveCallKind.DropShard, 0);
        ByteWriter writer = new(frame);
        writer.DataId(data);
        return await TryCallForFaultAsync(GetBulkSession(data), frame, cancellationToken);
    }

    private ValueTask<DriveResult<IShardWriter>> BeginShardAsync(
        DriveCallKind kind, ShardId shard, long size, out IShardWriter? early, CancellationToken cancellationToken)
    {
        early = null;
        if (GetBulkSession(shard.Data) is not { } session)
        {
            return new(DriveFault.Offline);
        }

        RemoteShardWriter writer = new(new ShardHandle(this, session));
        early = session.Version >= ProtocolRange.WithIntegrity ? writer : null;
        return writer.CreateAsync(kind, shard, size, cancellationToken);
    }

    /// <summary>A drive's shards are spread over the bulk lanes, but all calls for one shard share a lane.</summary>
    /// <remarks>The lowest byte alone would not spread them, because concurrent uploads share it.</remarks>
    private LinkSession? GetBulkSession(DataId data) =>
        _node.Link.Session(LinkLane.Bulk, _laneHash ^ (uint)((data.Random ^ (data.Random >> 32)) & uint.MaxValue));
}
