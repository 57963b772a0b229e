namespace Cairn.Tables.Topics;

/// <param name="First">Kafka has deleted the messages before this offset.</param>
/// <param name="End">The offset after the last readable message, which Kafka calls the last stable offset.</param>
public sealed record OffsetRange(long First, long End)
{
    /// <summary>The number of offsets after the end, which Kafka withholds until an open transaction has ended.</summary>
    public long Withheld { get; init; }

    /// <summary>The offset after the last replicated message, whether it is readable or not.</summary>
    public long HighWatermark => End + Withheld;
}
