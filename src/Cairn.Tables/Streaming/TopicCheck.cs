using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Compares the offsets of a table with what Kafka has.</summary>
internal static class TopicCheck
{
    /// <summary>Says why a part of the topic cannot be read, or returns null.</summary>
    public static TableException? FindProblem(TopicDescription topic, bool needsLeaders)
    {
        if (topic.Partitions.Count > TableLimits.SourcePartitions)
        {
            return TableException.LimitExceeded($"The topic has {topic.Partitions.Count} partitions, but a source "
                + $"reads at most {TableLimits.SourcePartitions}. Use a topic with fewer partitions.");
        }

        int offline = topic.Partitions.ToList().IndexOf(null);
        return offline < 0 || !needsLeaders ? null : new TableException(
            TableError.Unavailable, $"The leader of partition {offline} does not respond. Check the Kafka brokers.");
    }

    /// <summary>Counts the offsets up to the high watermark. Returns null if the lag is unknown.</summary>
    public static long? ComputeLag(TopicDescription? topic, LanePosition position) =>
        CountReadable(topic, position) + (topic?.Partitions.ElementAtOrDefault(position.Partition)?.Withheld ?? 0);

    /// <summary>Returns the part of the lag that no open transaction withholds, or null if it is unknown.</summary>
    public static long? CountReadable(TopicDescription? topic, LanePosition position)
    {
        if (topic is null || position.Offset.IsVoid || position.Offset.IsOfOtherTopic(topic.Id))
        {
            return null;
        }

        // A topic can be recreated with fewer partitions than the table knows.
        long? end = position.Partition < topic.Partitions.Count ? topic.Partitions[position.Partition]?.End : 0;
        return end >= position.Offset.Next ? end - position.Offset.Next : null;
    }

    public static long? SumLags(IEnumerable<long?> lags) => lags.Aggregate((long?)0, (sum, lag) => sum + lag);

    /// <summary>Returns whether a partition cannot continue at its position.</summary>
    /// <remarks>The result is certain only if the position was the same before and after the description.</remarks>
    public static bool IsLost(TopicDescription topic, LanePosition position) =>
        position.Offset.IsVoid || position.Offset.IsOfOtherTopic(topic.Id) || IsBeyondEnd(topic, position)
        || IsDeleted(topic, position);

    public static bool IsDeleted(TopicDescription topic, LanePosition position) =>
        position.Offset.Next < topic.Partitions.ElementAtOrDefault(position.Partition)?.First;

    /// <summary>Names the cause and the remedy for positions that are lost.</summary>
    public static string Explain(string source, TopicDescription topic, List<LanePosition> lost)
    {
        string others = lost.Count == 1 ? "" : $" In all, {lost.Count} partitions are affected.";
        string command = $"cairn sql source resume {source} --start";
        if (lost.Exists(position => position.Offset.IsOfOtherTopic(topic.Id)))
        {
            return "The topic was recreated, or the brokers belong to another cluster. The table lacks any unread "
                + "messages of the former topic. If a migration has kept all messages at their offsets, resume with "
                + $"--start current. If the topic has only new messages, run: {command} earliest";
        }

        if (lost.Find(position => position.Offset.IsVoid || IsBeyondEnd(topic, position)) is { } ahead)
        {
            return $"The table has read partition {ahead.Partition} up to offset {ahead.Offset.Next}, but the topic "
                + $"was recreated or the brokers lost their newest messages.{others} Find out when that happened, "
                + $"because an earlier start can repeat rows. Then run: {command} TIME";
        }

        LanePosition first = lost[0];
        return $"Kafka deleted the messages at offsets {first.Offset.Next} to "
            + $"{topic.Partitions[first.Partition]!.First - 1} of partition {first.Partition} before they were read."
            + $"{others} To continue without them, run: {command} earliest";
    }

    /// <summary>Returns whether Kafka will give offsets that the table has read to other messages.</summary>
    public static bool IsBeyondEnd(TopicDescription topic, LanePosition position)
    {
        if (position.Offset.IsOfOtherTopic(topic.Id))
        {
            return false;
        }

        // With a known ID, a partition can be missing only because a broker has not heard of it yet.
        return position.Partition < topic.Partitions.Count
            ? position.Offset.Next > topic.Partitions[position.Partition]?.End
            : topic.Id.Length == 0 && position.Offset.Next > 0;
    }
}
