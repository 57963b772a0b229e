using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Finds the partitions that wait for the same open Kafka transaction for too long.</summary>
internal sealed class OpenTransactions(TimeProvider time)
{
    // By default, Kafka aborts a transaction after 60 seconds, and looks for such transactions every 10 seconds.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(75);

    private Dictionary<(int Partition, long Offset), long> _blockedSince = [];

    /// <summary>Names a partition that waits for a transaction right now, however briefly. Returns null if there is none.</summary>
    public static string? Describe(TopicDescription? topic, IEnumerable<LanePosition> positions) => positions
        .Select(position => topic?.Partitions.ElementAtOrDefault(position.Partition) is { } range && Blocks(range, position.Offset.Next)
            ? $"Partition {position.Partition} waits at offset {range.End} for the end of an open Kafka transaction."
            : null)
        .FirstOrDefault(text => text is not null);

    /// <summary>Records an observation, and returns an error if a transaction has blocked a partition for too long.</summary>
    public TableException? FindBlocking(TopicDescription topic, IEnumerable<LanePosition> positions)
    {
        long now = time.GetTimestamp();
        _blockedSince = positions
            .Select(position => (position.Partition, Offset: position.Offset.Next))
            .Where(IsBlocked)
            .ToDictionary(place => place, place => _blockedSince.GetValueOrDefault(place, now));
        var overdue = _blockedSince.Keys.Where(place => time.GetElapsedTime(_blockedSince[place]) >= MaxDuration).Order().ToList();
        if (overdue is not [var (partition, offset), ..])
        {
            return null;
        }

        // The text has no lag and no duration, because a node rewrites its report whenever the text changes.
        string others = overdue.Count == 1 ? "" : $" In all, {overdue.Count} partitions are blocked.";
        return new TableException(TableError.Unavailable, $"An open Kafka transaction has blocked partition {partition} at offset "
            + $"{offset} for over a minute, so the later messages cannot be read.{others} Make its producer commit or abort it. "
            + "If the producer is gone, use the commands find-hanging and abort of Kafka's kafka-transactions.sh.");

        // A leader that does not respond leaves the last observation in force.
        bool IsBlocked((int Partition, long Offset) place) => topic.Partitions.ElementAtOrDefault(place.Partition) is { } range
            ? Blocks(range, place.Offset)
            : _blockedSince.ContainsKey(place);
    }

    private static bool Blocks(OffsetRange range, long offset) => range.Withheld > 0 && range.End == offset;
}
