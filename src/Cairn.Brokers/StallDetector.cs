using Cairn.Tables.Topics;

namespace Cairn.Brokers;

/// <summary>Finds a partition that delivers nothing although it has unread messages.</summary>
/// <remarks>Purpose: librdkafka retries some errors forever, and does not report them.</remarks>
internal sealed class StallDetector(TimeSpan timeout)
{
    /// <summary>A huge aborted transaction looks like a stall, so each further attempt gets twice the time.</summary>
    private const int MaxDoublings = 5;

    private readonly Dictionary<int, (long Offset, TimeSpan Waited, int Stalls)> _waits = [];

    /// <summary>Records the duration of a fetch, and returns a partition that has reached its timeout.</summary>
    public int? Record(TopicDescription topic, Dictionary<int, long> positions, IEnumerable<int> served, TimeSpan time)
    {
        // While other partitions deliver a backlog, a partition may only be waiting for its turn.
        if (served.Any(IsBehind))
        {
            return null;
        }

        int? stalled = null;
        foreach ((int partition, long offset) in positions.Where(position => IsBehind(position.Key)))
        {
            if (!_waits.TryGetValue(partition, out var wait) || wait.Offset != offset)
            {
                wait = (offset, TimeSpan.Zero, 0);
            }

            wait.Waited += time;
            if (wait.Waited > timeout * (1 << Math.Min(wait.Stalls, MaxDoublings)))
            {
                wait = (offset, TimeSpan.Zero, wait.Stalls + 1);
                stalled ??= partition;
            }

            _waits[partition] = wait;
        }

        return stalled;

        bool IsBehind(int partition) => positions.TryGetValue(partition, out long offset)
            && offset < topic.Partitions.ElementAtOrDefault(partition)?.End;
    }
}
