using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Compares the offsets of a table with what Kafka has.</summary>
internal static class TopicCheck
{
    /// <summary>Says why a part of the topic cannot be read, or returns null.</summary>
    public static TableException? FindProblem(TopicDescription topic)
    {
        if (topic.Partitions.Count > TableLimits.SourcePartitions)
        {
            return TableException.LimitExceeded($"The topic has {topic.Partitions.Count} partitions, but a source "
                + $"reads at most {TableLimits.SourcePartitions}. Use a topic with fewer partitions.");
        }

        int offline = topic.Partitions.ToList().IndexOf(null);
        return offline < 0 ? null : new TableException(
            TableError.Unavailable, $"The leader of partition {offline} does not respond. Check the Kafka brokers.");
    }

    /// <summary>Returns null if the lag is unknown.</summary>
    public static long? ComputeLag(TopicDescription? topic, LanePosition position)
    {
        if (topic is null || position.Offset.IsOfOtherTopic(topic.Id))
        {
            return null;
        }

        // A topic can be recreated with fewer partitions than the table knows.
        long? end = position.Partition < topic.Partitions.Count ? topic.Partitions[position.Partition]?.End : 0;
        return end >= position.Offset.Next ? end - position.Offset.Next : null;
    }

    public static long? SumLags(IEnumerable<long?> lags) => lags.Aggregate((long?)0, (sum, lag) => sum + lag);

    /// <summary>Says why a partition cannot continue at its position, or returns null if it can.</summary>
    /// <remarks>The result is certain only if the position was the same before and after the description.</remarks>
    public static SourceStop? FindLoss(TopicDescription topic, LanePosition position)
    {
        int partition = position.Partition;
        long next = position.Offset.Next;
        Dictionary<int, long> none = [];
        if (position.Offset.IsOfOtherTopic(topic.Id))
        {
            return new("The topic was recreated, or the brokers belong to another cluster. The table's offsets do "
                + "not apply to it, and the table lacks any unread messages of the former topic.", none);
        }

        OffsetRange? range = topic.Partitions.ElementAtOrDefault(partition);
        if (next < range?.First)
        {
            return new($"Kafka deleted the messages at offsets {next} to {range.First - 1} of partition {partition} "
                + "before they were read.", none);
        }

        // With a known ID, a partition can be missing only because a broker has not heard of it yet.
        bool isGone = topic.Id.Length == 0 && partition >= topic.Partitions.Count && next > 0;
        return isGone || next > range?.End ? Truncated(position) : null;
    }

    public static SourceStop Truncated(LanePosition position) => new(
        $"The table has read partition {position.Partition} up to offset {position.Offset.Next}, but Kafka no longer "
        + "has the end of it. The topic was recreated, or the brokers lost messages. In the second case, choose the "
        + "time of the loss as the start, because an earlier start repeats rows.",
        new Dictionary<int, long> { [position.Partition] = position.Offset.Next });

    /// <summary>Combines the losses of all partitions, or returns null if there are none.</summary>
    public static SourceStop? FindLoss(TopicDescription topic, IReadOnlyList<LanePosition> positions)
    {
        SourceStop[] losses = [.. positions.Select(position => FindLoss(topic, position)).OfType<SourceStop>()];
        if (losses.Length == 0)
        {
            return null;
        }

        Dictionary<int, long> voided = new(losses.SelectMany(loss => loss.VoidOffsets));
        if (voided.Count > 0 && topic.Id.Length == 0)
        {
            // Without an ID, one short partition is the only sign that all of them are new.
            voided = positions.ToDictionary(position => position.Partition, position => position.Offset.Next);
        }

        int count = Math.Max(losses.Length, voided.Count);
        string reason = losses.MaxBy(loss => loss.VoidOffsets.Count)!.Reason;
        return new SourceStop(count == 1 ? reason : $"{reason} In all, {count} partitions are affected.", voided);
    }
}
