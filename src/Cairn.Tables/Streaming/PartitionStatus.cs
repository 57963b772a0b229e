namespace Cairn.Tables.Streaming;

/// <param name="Partition">The number of the partition.</param>
/// <param name="Node">The node that consumes it, or null if none can.</param>
/// <param name="Offset">The table has all messages before this offset.</param>
/// <param name="Lag">The number of offsets from there to the partition's end, or null if that is unknown.</param>
public sealed record PartitionStatus(int Partition, string? Node, long Offset, long? Lag);
