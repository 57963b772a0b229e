using Cairn.Tables.Catalog;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Moves the partitions that cannot continue at their offsets to where an operator wants them.</summary>
/// <remarks>Failure: a partition that has moved is no longer affected, so a second attempt repeats no row.</remarks>
internal static class LossRecovery
{
    /// <summary>With this start, the operator confirms that the offsets of the table are still right.</summary>
    private const string Current = "current";

    /// <returns>The number of partitions that were moved.</returns>
    /// <exception cref="TableException">Conflict: a partition must move, but there is no start.</exception>
    public static async Task<int> MoveAsync(
        SourceParts parts, SourceDefinition source, string? start, CancellationToken cancellationToken)
    {
        bool keepsOffsets = string.Equals(start, Current, StringComparison.OrdinalIgnoreCase);
        SourceStart wanted = new(keepsOffsets ? null : start, parts.Core.Time.GetUtcNow());
        TopicAddress address = await parts.Catalog.TryUnsealAsync(source, cancellationToken)
            ?? throw new TableException(TableError.Unavailable, SourceCatalog.Undecryptable);
        await using ITopicReader reader = parts.Catalog.Environment.OpenTopic(address);
        TopicLanes lanes = parts.LanesOf(source);
        List<LanePosition> positions = await lanes.ReadForAppendAsync(cancellationToken);
        TopicDescription topic = await reader.DescribeAsync(cancellationToken);

        // A partition that only looks short must not move. A consumer will void it if it stays so.
        List<LanePosition> affected = positions.FindAll(position =>
            position.Offset.IsVoid || (TopicCheck.IsLost(topic, position) && !TopicCheck.IsBeyondEnd(topic, position)));
        if (affected.Count == 0)
        {
            return 0;
        }

        if (start is null)
        {
            throw new TableException(TableError.Conflict, TopicCheck.Explain(source.Name, topic, affected));
        }

        IReadOnlyList<long> offsets = await wanted.FindOffsetsAsync(reader, topic, cancellationToken);
        bool isTimeOfLoss = wanted.IsTime && affected.Exists(position => position.Offset.IsVoid);
        List<LanePosition> targets = affected.ConvertAll(position =>
            Move(position, topic, keepsOffsets ? null : offsets.ElementAtOrDefault(position.Partition), isTimeOfLoss));
        if (keepsOffsets && targets.FindAll(target => TopicCheck.IsLost(topic, target)) is [_, ..] lost)
        {
            throw new TableException(TableError.Conflict, TopicCheck.Explain(source.Name, topic, lost));
        }

        if (!keepsOffsets && affected.Exists(position => position.Offset.IsOfOtherTopic(topic.Id)))
        {
            // The start also applies to partitions that the former topic did not have.
            await lanes.RegisterAsync(topic.Id, offsets, cancellationToken);
        }

        SourceWriter writer = new(parts, source, new SourceCounters());
        foreach ((LanePosition position, LanePosition target) in affected.Zip(targets))
        {
            if (await writer.TryMoveAsync(position, target.Offset, cancellationToken) is null)
            {
                throw new TableException(TableError.Busy, "The offsets changed during the request. Try again.");
            }
        }

        return affected.Count;
    }

    private static LanePosition Move(LanePosition position, TopicDescription topic, long? start, bool isTimeOfLoss)
    {
        PartitionOffset offset = position.Offset with { TopicId = topic.Id, IsVoid = false, LastMessage = null };
        if (start is { } next)
        {
            if (isTimeOfLoss && !position.Offset.IsOfOtherTopic(topic.Id))
            {
                // A partition that was behind at that time must not skip what Kafka still has.
                long oldest = topic.Partitions.ElementAtOrDefault(position.Partition)?.First ?? 0;
                next = Math.Max(oldest, Math.Min(next, offset.Next));
            }

            long first = position.Offset.IsOfOtherTopic(topic.Id) ? next : Math.Min(offset.First, next);
            offset = offset with { First = first, Next = next };
        }

        return position with { Offset = offset };
    }
}
