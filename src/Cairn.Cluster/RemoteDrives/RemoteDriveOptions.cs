namespace Cairn.Cluster.RemoteDrives;

/// <summary>Limits for the use of drives on other nodes.</summary>
public sealed record RemoteDriveOptions
{
    /// <summary>
    /// The maximum number of shard bytes in one message. A write is also limited to half of the window. Every release
    /// serves reads of this size.
    /// </summary>
    public int ChunkBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The maximum number of a shard's bytes that are sent but not yet acknowledged. At this limit, the writer waits.
    /// </summary>
    public int WindowBytes { get; init; } = 1 << 20;

    /// <summary>How long the disposal of a writer or a hold waits for the other node to release it.</summary>
    public TimeSpan DiscardTimeout { get; init; } = TimeSpan.FromSeconds(5);
}
