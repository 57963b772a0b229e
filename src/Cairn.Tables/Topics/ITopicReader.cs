namespace Cairn.Tables.Topics;

/// <summary>Reads one Kafka topic at given offsets. It joins no consumer group and stores nothing in Kafka.</summary>
/// <remarks>
/// Consistency: it sees only committed transactions, and it never resets an offset by itself.
/// Concurrency: one fetch at a time. The other methods may run beside a fetch, each other and the disposal.
/// Failure: every method ends within a bounded time. It throws a TableException with NotFound if the topic does not
/// exist, and with Unavailable otherwise. The message contains no secret, and the reader stays usable.
/// </remarks>
public interface ITopicReader : IAsyncDisposable
{
    /// <summary>This reader's share of the node's memory. It limits what the reader requests from a broker at once.</summary>
    long MemoryBytes { get; set; }

    /// <summary>Asks the brokers for the present state of the topic. The result never comes from a cache.</summary>
    Task<TopicDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Returns for each partition the first offset at or after a time, or else the partition's end.</summary>
    Task<IReadOnlyList<long>> FindOffsetsAsync(DateTimeOffset time, CancellationToken cancellationToken);

    /// <summary>Returns the messages that are available now, and waits only if there are none.</summary>
    /// <param name="offsets">The next offset of each wanted partition. The reader releases all others.</param>
    /// <param name="maxBytes">The limit for the sum of the messages' sizes. The last message may exceed it.</param>
    /// <param name="maxWait">The result is empty after this time, even if no partition is wanted.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>At most one run for each partition, and none for a partition whose offset is out of range.</returns>
    Task<IReadOnlyList<MessageRun>> FetchAsync(
        IReadOnlyDictionary<int, long> offsets, long maxBytes, TimeSpan maxWait, CancellationToken cancellationToken);
}
