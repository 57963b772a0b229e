using System.Diagnostics;
using Cairn.Tables.Topics;
using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>Takes messages from a librdkafka consumer, which prefetches them in the background.</summary>
/// <remarks>
/// Invariants: the consumer continues each assigned partition at its entry in _positions.
/// Concurrency: one call at a time. Every call may block its thread.
/// Failure: an error discards the consumer. It would otherwise continue after a batch with a wrong checksum, and it
/// reports a missing permission only once.
/// </remarks>
internal sealed class KafkaFetcher(KafkaSourceOptions options, StallDetector stalls) : IDisposable
{
    /// <summary>The queue can exceed its size by one decompressed response from each broker.</summary>
    private const int MinQueueBytes = 256 << 10, MaxQueueBytes = 16 << 20;

    /// <summary>The queue counts only the bytes of values, but each message takes about this much more.</summary>
    private const int MessageOverheadBytes = 256;

    /// <summary>With the default of a second, a small queue would be empty most of the time.</summary>
    private const int QueueBackoffMs = 10;

    /// <summary>A cancellation waits for the end of a poll.</summary>
    private const int PollMs = 100;

    /// <summary>Before Kafka 3.8, a read from tiered storage must finish within this time (KIP-1018).</summary>
    private const int BrokerWaitMs = 1000;

    private static readonly long MaxTimeMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private readonly Dictionary<int, long> _positions = [];

    // Kafka reports a truncation once. It is repeated until the caller moves or releases the partition.
    private readonly HashSet<KeyValuePair<int, long>> _truncations = [];
    private readonly PartitionRotation _rotation = new();
    private IConsumer<byte[], byte[]>? _consumer;
    private string? _topicVersion;
    private string? _lastError;
    private int _queueBytes;
    private Error? _unreported;

    public List<MessageRun> Fetch(
        TopicDescription topic,
        IReadOnlyDictionary<int, long> offsets,
        long maxBytes,
        TimeSpan maxWait,
        CancellationToken cancellationToken)
    {
        _truncations.IntersectWith(offsets);
        if (offsets.Count == 0)
        {
            Close();
            cancellationToken.WaitHandle.WaitOne(maxWait);
            cancellationToken.ThrowIfCancellationRequested();
            return [];
        }

        Dictionary<int, GrowingRun> runs = [];
        try
        {
            if (_unreported is null)
            {
                EnsureConsumer(topic, (int)Math.Clamp(maxBytes, MinQueueBytes, MaxQueueBytes));
                Assign(_rotation.Choose(new(offsets.Except(_truncations)), _queueBytes, HasBacklog));
                long started = Stopwatch.GetTimestamp();
                long sizeBytes = Drain(offsets, runs, maxBytes, maxWait, cancellationToken);
                _rotation.Record(runs.Keys, sizeBytes);
                if (stalls.Record(topic, _positions, runs.Keys, Stopwatch.GetElapsedTime(started)) is { } stalled)
                {
                    throw new KafkaException(new Error(ErrorCode.Local_TimedOut, $"Partition {stalled} has unread "
                        + $"messages, but its leader delivers none (last error: {_lastError ?? "none"})"));
                }
            }
        }
        catch (KafkaException failure)
        {
            Close();
            _unreported = Locate(failure);
        }

        Dictionary<int, MessageRun> result =
            runs.ToDictionary(run => run.Key, run => new MessageRun(run.Key, run.Value.Messages, run.Value.Next));
        foreach ((int partition, long offset) in _truncations)
        {
            result[partition] = new MessageRun(partition, [], offset) { IsTruncated = true };
        }

        // The messages before an error are returned first, and the next call fails.
        if (result.Count == 0 && _unreported is { } error)
        {
            _unreported = null;
            throw options.Translate(error);
        }

        return [.. result.Values];
    }

    public void Dispose() => Close();

    private static Error Locate(KafkaException failure) =>
        failure is ConsumeException { ConsumerRecord: { Partition.Value: >= 0, Offset.Value: >= 0 } at }
            ? new(failure.Error.Code, $"{failure.Error.Reason} (partition {at.Partition.Value}, offset {at.Offset})")
            : failure.Error;

    /// <summary>A producer can send any number as the time, and -1 means none.</summary>
    private static DateTimeOffset? ToTime(Timestamp time) =>
        time.Type != TimestampType.NotAvailable && time.UnixTimestampMs >= 0 && time.UnixTimestampMs <= MaxTimeMs
            ? DateTimeOffset.FromUnixTimeMilliseconds(time.UnixTimestampMs)
            : null;

    private void Close()
    {
        _consumer?.Dispose();
        _consumer = null;
        _positions.Clear();
        _lastError = null;
        _unreported = null;
    }

    private void EnsureConsumer(TopicDescription topic, int queueBytes)
    {
        // A running consumer would learn of a recreated topic or a new partition only later.
        string topicVersion = $"{topic.Id}/{topic.Partitions.Count}";

        // A consumer cannot resize its queue, and a small change is not worth new connections.
        bool hasSimilarSize = queueBytes < 2 * _queueBytes && _queueBytes < 2 * queueBytes;
        if (_consumer is not null && hasSimilarSize && topicVersion == _topicVersion)
        {
            return;
        }

        Close();
        _topicVersion = topicVersion;
        _queueBytes = queueBytes;
        ConsumerConfig config = new(options.Configure())
        {
            // The library requires a group and looks up its coordinator, but it joins only for a subscription.
            GroupId = "cairn",
            EnableAutoCommit = false,
            EnableAutoOffsetStore = false,
            AutoOffsetReset = AutoOffsetReset.Error,
            IsolationLevel = IsolationLevel.ReadCommitted,
            CheckCrcs = true,
            EnablePartitionEof = true,
            ConsumeResultFields = "timestamp",
            QueuedMaxMessagesKbytes = queueBytes >> 10,
            QueuedMinMessages = queueBytes / MessageOverheadBytes,
            FetchQueueBackoffMs = QueueBackoffMs,
            FetchWaitMaxMs = BrokerWaitMs,

            // The second limit must not exceed the first. A broker still returns a larger batch (KIP-74).
            FetchMaxBytes = queueBytes / 2,
            MessageMaxBytes = queueBytes / 2,
        };
        _consumer = new ConsumerBuilder<byte[], byte[]>(config)
            .SetLogHandler(static (_, _) => { })
            .SetErrorHandler((_, error) =>
                _lastError = error.Code == ErrorCode.Local_AllBrokersDown ? _lastError : error.Reason)
            .Build();
    }

    /// <summary>Every fetch response updates the high watermark, even if it has no messages of the partition.</summary>
    private bool HasBacklog(int partition) =>
        _positions.TryGetValue(partition, out long position)
        && _consumer!.GetWatermarkOffsets(new TopicPartition(options.Topic, partition)).High.Value > position;

    /// <summary>A partition keeps its prefetched messages if it continues where the last fetch ended.</summary>
    private void Assign(Dictionary<int, long> offsets)
    {
        Release([.. _positions.Except(offsets).Select(position => position.Key)]);
        List<TopicPartitionOffset> added = [];
        foreach ((int partition, long offset) in offsets)
        {
            if (_positions.TryAdd(partition, offset))
            {
                added.Add(new TopicPartitionOffset(options.Topic, partition, offset));
            }
        }

        if (added.Count > 0)
        {
            _consumer!.IncrementalAssign(added);
        }
    }

    private void Release(List<int> partitions)
    {
        if (partitions.Count > 0)
        {
            _consumer!.IncrementalUnassign(partitions.Select(number => new TopicPartition(options.Topic, number)));
            partitions.ForEach(partition => _positions.Remove(partition));
        }
    }

    /// <returns>The size of the messages that were added to the runs.</returns>
    private long Drain(
        IReadOnlyDictionary<int, long> offsets,
        Dictionary<int, GrowingRun> runs,
        long maxBytes,
        TimeSpan maxWait,
        CancellationToken cancellationToken)
    {
        long started = Stopwatch.GetTimestamp();
        long sizeBytes = 0;
        while (sizeBytes < maxBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            TimeSpan remaining = runs.Count > 0 ? TimeSpan.Zero : maxWait - Stopwatch.GetElapsedTime(started);
            int waitMs = (int)Math.Clamp(remaining.TotalMilliseconds, 0, PollMs);
            if (Poll(offsets, waitMs) is { } item)
            {
                sizeBytes += Append(runs, item);
            }
            else if (waitMs == 0)
            {
                break;
            }
        }

        return sizeBytes;
    }

    private ConsumeResult<byte[], byte[]>? Poll(IReadOnlyDictionary<int, long> offsets, int waitMs)
    {
        try
        {
            return _consumer!.Consume(waitMs);
        }
        catch (ConsumeException failure) when (failure.Error.Code == ErrorCode.GroupAuthorizationFailed)
        {
            // Only the lookup of the coordinator has failed, and fetches do not need it.
        }
        catch (ConsumeException failure) when (failure.Error.Code == ErrorCode.Local_AutoOffsetReset)
        {
            // The consumer has stopped the partition. The error has an offset if that is out of range, and none if a
            // new leader has truncated the log (KIP-320).
            int partition = failure.ConsumerRecord.Partition;
            if (failure.ConsumerRecord.Offset == Offset.Unset && offsets.TryGetValue(partition, out long offset))
            {
                _truncations.Add(new(partition, offset));
            }

            Release([.. _positions.Keys.Where(assigned => assigned == partition)]);
        }

        return null;
    }

    private long Append(Dictionary<int, GrowingRun> runs, ConsumeResult<byte[], byte[]> item)
    {
        // The end of a partition is queued after its messages, so it passes only markers and aborted transactions.
        long next = item.IsPartitionEOF ? item.Offset.Value : item.Offset.Value + 1;
        if (!_positions.TryGetValue(item.Partition, out long position) || next <= position)
        {
            return 0;
        }

        if (!runs.TryGetValue(item.Partition, out GrowingRun? run))
        {
            run = new GrowingRun();
            runs.Add(item.Partition, run);
        }

        _positions[item.Partition] = next;
        run.Next = next;
        if (item.IsPartitionEOF)
        {
            return 0;
        }

        TopicMessage message = new(item.Offset, ToTime(item.Message.Timestamp), item.Message.Key, item.Message.Value);
        run.Messages.Add(message);
        return message.SizeBytes;
    }

    private sealed class GrowingRun
    {
        public List<TopicMessage> Messages { get; } = [];

        public long Next { get; set; }
    }
}
