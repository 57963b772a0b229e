using Cairn.Cluster.Topology;

namespace Cairn.Server.Conversion.Files;

/// <summary>Keeps the most recently fetched folders of all drives. Any thread may call it.</summary>
internal sealed class SnapshotCache
{
    /// <summary>A node that converts serves no clients, so this memory is not needed for requests.</summary>
    public const int CapacityBytes = 64 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<(Endpoint Drive, string Path), FolderSnapshot> _snapshots = [];
    private readonly Queue<(Endpoint Drive, FolderSnapshot Snapshot)> _oldestFirst = [];
    private long _sizeBytes;

    public FolderSnapshot? Find(Endpoint drive, string path)
    {
        lock (_lock)
        {
            return _snapshots.GetValueOrDefault((drive, path));
        }
    }

    public void Add(Endpoint drive, FolderSnapshot snapshot)
    {
        lock (_lock)
        {
            if (_snapshots.TryAdd((drive, snapshot.Path), snapshot))
            {
                _oldestFirst.Enqueue((drive, snapshot));
                _sizeBytes += snapshot.SizeBytes;
            }

            while (_sizeBytes > CapacityBytes)
            {
                (Endpoint owner, FolderSnapshot oldest) = _oldestFirst.Dequeue();
                _snapshots.Remove((owner, oldest.Path));
                _sizeBytes -= oldest.SizeBytes;
            }
        }
    }
}
