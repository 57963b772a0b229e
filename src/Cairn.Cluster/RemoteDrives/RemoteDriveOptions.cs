using Cairn.Primitives.Memory;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>Limits for the use of drives on other nodes.</summary>
public sealed record RemoteDriveOptions
{
    /// <summary>
    /// The maximum number of shard bytes in one message. A write is also limited to half of the window. Every release
    /// serves reads of this size.
    /// </summary>
    public int ChunkBytes { get; init; } = 1 << 20;

    /// <summary>The number of a shard's bytes that may always be sent but not yet acknowledged.</summary>
    public int WindowBytes { get; init; } = 1 << 20;

    /// <summary>The memory from which that window grows on a long link. Without it, the writer waits at that size.</summary>
    public MemoryShare? SpareMemory { get; init; }

    /// <summary>How long the disposal of a writer or a hold waits for the other node to release it.</summary>
    public TimeSpan DiscardTimeout { get; init; } = TimeSpan.FromSeconds(5);
}
