using System.Diagnostics;
using Cairn.Tables.Topics;
using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>Turns what a consumer has prefetched into runs that start at the wanted offsets.</summary>
/// <remarks>
/// Invariants: the consumer continues each assigned partition at its entry in _positions.
/// Concurrency: one call at a time. Every call may block its thread.
/// Failure: an error discards the consumer. It would otherwise continue after a batch with a wrong checksum, and it
/// reports a missing permission only once.
/// </remarks>
internal sealed class KafkaFetcher(KafkaSourceOptions options, StallDetector stalls) : IDisposable
{
    /// <summary>A response is decompressed as a whole. At gzip's highest ratio, it then takes a sixteenth of the memory.</summary>
    private const int MemoryPerResponseByte = 16_384;
    private const int MinResponseBytes = 4 << 10, MaxResponseBytes = 8 << 20;

    /// <summary>A cancellation waits for the end of a poll.</summary>
    private const int PollMs = 100;

    private readonly Dictionary<int, long> _positions = [];

    // Kafka reports a truncation once. It is repeated until the caller moves or releases the partition.
    private readonly HashSet<KeyValuePair<int, long>> _truncations = [];
    private KafkaConsumer? _consumer;
    private string? _topicVersion;
    private int _responseBytes;
    private Error? _unreported;

    public List<MessageRun> Fetch(
        TopicDescription topic,
        IReadOnlyDictionary<int, long> offsets,
        long maxBytes,
        long memoryBytes,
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
                EnsureConsumer(topic, (int)Math.Clamp(memoryBytes / MemoryPerResponseByte, MinResponseBytes, MaxResponseBytes));
                Assign(new(offsets.Except(_truncations)));
                long started = Stopwatch.GetTimestamp();
                Drain(offsets, runs, maxBytes, maxWait, cancellationToken);
                if (stalls.Record(topic, _positions, runs.Keys, Stopwatch.GetElapsedTime(started)) is { } stalled)
                {
                    throw new KafkaException(new Error(ErrorCode.Local_TimedOut, $"Partition {stalled} has unread "
                        + $"messages, but its leader delivers none (last error: {_consumer!.ConnectionError?.Reason ?? "none"})"));
                }
            }
        }
        catch (KafkaException failure)
        {
            Close();
            _unreported = failure.Error;
        }
        catch (OutOfMemoryException)
        {
            // The consumer would continue after the messages that were taken from it.
            Close();
            throw;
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

    private void Close()
    {
        _consumer?.Dispose();
        _consumer = null;
        _positions.Clear();
        _unreported = null;
    }

    private void EnsureConsumer(TopicDescription topic, int responseBytes)
    {
        // A running consumer would learn of a recreated topic or a new partition only later.
        string topicVersion = $"{topic.Id}/{topic.Partitions.Count}";

        // A consumer cannot resize its responses, and a small change is not worth new connections.
        bool hasSimilarSize = responseBytes < 2 * _responseBytes && _responseBytes < 2 * responseBytes;
        if (_consumer is not null && hasSimilarSize && topicVersion == _topicVersion)
        {
            return;
        }

        Close();
        _topicVersion = topicVersion;
        _responseBytes = responseBytes;
        _consumer = new KafkaConsumer(options, responseBytes);
    }

    /// <summary>A partition keeps its prefetched messages if it continues where the last fetch ended.</summary>
    private void Assign(Dictionary<int, long> offsets)
    {
        Release([.. _positions.Except(offsets).Select(position => position.Key)]);
        foreach ((int partition, long offset) in offsets)
        {
            if (_positions.TryAdd(partition, offset))
            {
                _consumer!.Start(partition, offset);
            }
        }
    }

    private void Release(List<int> partitions)
    {
        if (partitions.Count > 0)
        {
            _consumer!.Stop(partitions);
            partitions.ForEach(partition => _positions.Remove(partition));
        }
    }

    private void Drain(
        IReadOnlyDictionary<int, long> offsets,
        Dictionary<int, GrowingRun> runs,
        long maxBytes,
        TimeSpan maxWait,
        CancellationToken cancellationToken)
    {
        long started = Stopwatch.GetTimestamp();
        int waitMs;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            waitMs = (int)Math.Clamp((maxWait - Stopwatch.GetElapsedTime(started)).TotalMilliseconds, 0, PollMs);
            foreach (KafkaConsumer.Item item in _consumer!.Take(maxBytes, waitMs))
            {
                if (item.Error is null or { Code: ErrorCode.Local_PartitionEOF })
                {
                    Append(runs, item);
                }
                else
                {
                    HandleError(offsets, item.Partition, item.Message.Offset, item.Error);
                }
            }
        }
        while (runs.Count == 0 && waitMs > 0);
    }

    private void HandleError(IReadOnlyDictionary<int, long> offsets, int partition, long failedOffset, Error error)
    {
        if (error.Code != ErrorCode.Local_AutoOffsetReset)
        {
            bool hasPlace = partition >= 0 && failedOffset >= 0;
            throw new KafkaException(hasPlace ? new(error.Code, $"{error.Reason} (partition {partition}, offset {failedOffset})") : error);
        }

        // The consumer has stopped the partition. The error has an offset if that is out of range, and none if a new
        // leader has truncated the log (KIP-320).
        if (failedOffset == Offset.Unset.Value && offsets.TryGetValue(partition, out long offset))
        {
            _truncations.Add(new(partition, offset));
        }

        Release([.. _positions.Keys.Where(assigned => assigned == partition)]);
    }

    private void Append(Dictionary<int, GrowingRun> runs, KafkaConsumer.Item item)
    {
        // The end of a partition is queued after its messages, so it passes only markers and aborted transactions.
        bool isEnd = item.Error is not null;
        long next = isEnd ? item.Message.Offset : item.Message.Offset + 1;
        if (!_positions.TryGetValue(item.Partition, out long position) || next <= position)
        {
            return;
        }

        if (!runs.TryGetValue(item.Partition, out GrowingRun? run))
        {
            run = new GrowingRun();
            runs.Add(item.Partition, run);
        }

        _positions[item.Partition] = next;
        run.Next = next;
        if (!isEnd)
        {
            run.Messages.Add(item.Message);
        }
    }

    private sealed class GrowingRun
    {
        public List<TopicMessage> Messages { get; } = [];

        public long Next { get; set; }
    }
}
