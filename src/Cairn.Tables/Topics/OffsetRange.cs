namespace Cairn.Tables.Topics;

/// <param name="First">Kafka has deleted the messages before this offset.</param>
/// <param name="End">The offset after the last readable message, which Kafka calls the last stable offset.</param>
public sealed record OffsetRange(long First, long End);
