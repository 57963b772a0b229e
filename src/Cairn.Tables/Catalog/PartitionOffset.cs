using System.Text.Json.Serialization;

namespace Cairn.Tables.Catalog;

/// <summary>How much of a Kafka partition a table holds.</summary>
/// <param name="TopicId">Kafka's ID of the topic, or empty if the brokers report none.</param>
/// <param name="First">The offset at which the table began to read.</param>
/// <param name="Next">The first offset that it has not read.</param>
/// <param name="Rows">The number of rows that messages have written or deleted.</param>
/// <param name="Rejected">The number of rejected messages.</param>
internal sealed record PartitionOffset(string TopicId, long First, long Next, long Rows = 0, long Rejected = 0)
{
    /// <summary>The last message that was read. It is null at first, and after a loss.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MessageMark? LastMessage { get; init; }

    /// <summary>Kafka has lost the messages before Next. This stays true when the partition grows again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsVoid { get; init; }

    /// <summary>The number of rows that have a value in the column _rest.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Misfits { get; init; }

    /// <summary>Describes the last of those rows. It contains no value, because a purge would not erase that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LastMisfit { get; init; }

    public bool IsOfOtherTopic(string topicId) => TopicId.Length > 0 && topicId.Length > 0 && TopicId != topicId;
}
