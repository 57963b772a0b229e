using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>
/// A hold on shards of a remote drive. It ends when it is disposed, or when the connection that created it ends.
/// </summary>
internal sealed class RemoteShardHold(ShardHandle handle, HashSet<DataId> held) : IShardHold
{
    private int _isDisposed;

    public bool Holds(DataId data) => held.Contains(data);

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _isDisposed, 1) == 0
        ? handle.CloseAsync(DriveCallKind.ReleaseShards)
        : ValueTask.CompletedTask;
}
