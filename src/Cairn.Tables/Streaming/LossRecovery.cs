using Cairn.Tables.Catalog;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Moves the partitions that cannot continue at their offsets to where an operator wants them.</summary>
/// <remarks>Failure: a partition that has moved is no longer affected, so a second attempt repeats no row.</remarks>
internal static class LossRecovery
{
    /// <returns>The number of partitions that were moved.</returns>
    /// <exception cref="TableException">Conflict: a partition must move, but there is no start.</exception>
    public static async Task<int> MoveAsync(
        SourceParts parts, SourceDefinition source, SourceStart? start, CancellationToken cancellationToken)
    {
        TopicAddress address = await parts.Catalog.TryUnsealAsync(source, cancellationToken)
            ?? throw new TableException(TableError.Unavailable, SourceCatalog.Undecryptable);
        await using ITopicReader reader = parts.Catalog.Environment.OpenTopic(address);
        TopicLanes lanes = parts.LanesOf(source);
        List<LanePosition> positions = await lanes.ReadForAppendAsync(cancellationToken);
        TopicDescription topic = await reader.DescribeAsync(cancellationToken);
        List<LanePosition> affected = positions.FindAll(position => TopicCheck.IsLost(topic, position));
        if (affected.Count == 0)
        {
            return 0;
        }

        if (start is null)
        {
            throw new TableException(TableError.Conflict, TopicCheck.Explain(source.Name, topic, affected));
        }

        IReadOnlyList<long> offsets = await start.FindOffsetsAsync(reader, topic, cancellationToken);
        if (affected.Exists(position => position.Offset.IsOfOtherTopic(topic.Id)))
        {
            // The start also applies to partitions that the former topic did not have.
            await lanes.RegisterAsync(topic.Id, offsets, cancellationToken);
        }

        SourceWriter writer = new(parts, source, new SourceCounters());
        foreach (LanePosition position in affected)
        {
            long next = offsets.ElementAtOrDefault(position.Partition);
            PartitionOffset moved = position.Offset with
            {
                TopicId = topic.Id,
                First = position.Offset.IsOfOtherTopic(topic.Id) ? next : Math.Min(position.Offset.First, next),
                Next = next,
                IsVoid = false,
            };
            if (await writer.TryAppendAsync(position, [], moved, cancellationToken) is null)
            {
                throw new TableException(TableError.Busy, "The offsets changed during the request. Try again.");
            }
        }

        return affected.Count;
    }
}
