namespace Cairn.Brokers;

/// <summary>Keeps partitions with a long backlog from starving the others.</summary>
/// <remarks>
/// Purpose: a broker fills its response in the order of the request. librdkafka rotates that order, but starts over
/// whenever its queue has been full. So if a partition with a backlog gets nothing during a round, the next round
/// reads only such partitions.
/// </remarks>
internal sealed class PartitionRotation
{
    /// <summary>A change of partitions discards the queue, so a round reads many times its size.</summary>
    private const int QueuesPerRound = 8;

    private readonly HashSet<int> _served = [];
    private HashSet<int> _starved = [];
    private long _roundBytes;

    /// <summary>Returns the offsets of the partitions to read next.</summary>
    public Dictionary<int, long> Choose(Dictionary<int, long> offsets, long queueBytes, Func<int, bool> hasBacklog)
    {
        if (_roundBytes >= QueuesPerRound * queueBytes)
        {
            StartRound([.. offsets.Keys.Except(_served).Where(hasBacklog)]);
        }
        else if (_starved.Count > 0 && !_starved.Where(offsets.ContainsKey).Any(hasBacklog))
        {
            StartRound([]);
        }

        return _starved.Count == 0 ? offsets : new(offsets.Where(offset => _starved.Contains(offset.Key)));
    }

    public void Record(IReadOnlyCollection<int> served, long sizeBytes)
    {
        _served.UnionWith(served);
        _roundBytes += sizeBytes;

        // A backlog is unreadable during an open transaction or an outage, and must not block the other partitions.
        if (served.Count == 0)
        {
            StartRound([]);
        }
    }

    private void StartRound(HashSet<int> starved)
    {
        _starved = starved;
        _served.Clear();
        _roundBytes = 0;
    }
}
