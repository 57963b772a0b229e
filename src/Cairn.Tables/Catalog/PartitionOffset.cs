using System.Text.Json.Serialization;

namespace Cairn.Tables.Catalog;

/// <summary>How much of a Kafka partition a table holds.</summary>
/// <param name="TopicId">Kafka's ID of the topic, or empty if the brokers report none.</param>
/// <param name="First">The offset at which the table began to read.</param>
/// <param name="Next">The first offset that it has not read.</param>
/// <param name="Rows">The number of messages that have become rows.</param>
/// <param name="Rejected">The number of all other messages.</param>
internal sealed record PartitionOffset(string TopicId, long First, long Next, long Rows = 0, long Rejected = 0)
{
    /// <summary>The last message that was read. It is null at first, and after a loss.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MessageMark? LastMessage { get; init; }

    /// <summary>Kafka has lost the messages before Next. This stays true when the partition grows again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsVoid { get; init; }

    public bool IsOfOtherTopic(string topicId) => TopicId.Length > 0 && topicId.Length > 0 && TopicId != topicId;
}
