namespace Cairn.Tables.Topics;

/// <summary>All messages of a partition from the requested offset up to, but not including, Next.</summary>
/// <remarks>Compaction and transactions leave offsets without messages, so even an empty run can advance.</remarks>
public sealed record MessageRun(int Partition, IReadOnlyList<TopicMessage> Messages, long Next)
{
    /// <summary>Kafka has lost messages that the reader had received, and may reuse their offsets.</summary>
    public bool IsTruncated { get; init; }
}
