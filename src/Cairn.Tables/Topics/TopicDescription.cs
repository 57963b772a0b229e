namespace Cairn.Tables.Topics;

/// <param name="Id">Kafka's ID of the topic, which changes if it is recreated. It is empty before Kafka 2.8.</param>
/// <param name="Partitions">By their numbers. An item is null while the partition's leader does not respond.</param>
public sealed record TopicDescription(string Id, IReadOnlyList<OffsetRange?> Partitions);
