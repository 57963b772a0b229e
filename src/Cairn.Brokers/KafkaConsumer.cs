using System.Runtime.InteropServices;
using Cairn.Tables.Topics;
using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>Prefetches the messages of some partitions into a buffer of limited size. It has no consumer group.</summary>
/// <remarks>
/// Invariants: a response is admitted only when the library's queue is empty and the buffer has room. The consumer
/// therefore holds its buffer, one decompressed response, and one compressed response for each broker.
/// Concurrency: one caller at a time. A thread of its own fills the buffer.
/// </remarks>
internal sealed unsafe class KafkaConsumer : IDisposable
{
    /// <summary>Errors arrive without a response, and the disposal waits for the end of a poll.</summary>
    private const int PollMs = 50;

    /// <summary>Before Kafka 3.8, a read from tiered storage must finish within this time (KIP-1018).</summary>
    private const int BrokerWaitMs = 1000;

    /// <summary>The gate limits the library's queue. A full queue would restart the rotation of the partitions.</summary>
    private const int UnlimitedMessages = 10_000_000, UnlimitedKibibytes = 2_097_151;

    private static readonly long MaxTimeMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private readonly ResponseGate _gate = new();
    private readonly List<Item> _buffer = [];
    private readonly HashSet<int> _started = [];
    private readonly KafkaClient _client;
    private readonly string _topicName;
    private readonly nint _topic;
    private readonly nint _queue;
    private readonly Thread _filler;
    private long _bufferedBytes;
    private long _capacityBytes;
    private volatile bool _isDisposed;

    public KafkaConsumer(KafkaSourceOptions options, int responseBytes)
    {
        ConsumerConfig config = new(options.Configure())
        {
            EnableAutoCommit = false,
            EnableAutoOffsetStore = false,
            AutoOffsetReset = AutoOffsetReset.Error,
            IsolationLevel = IsolationLevel.ReadCommitted,
            CheckCrcs = true,
            EnablePartitionEof = true,
            QueuedMaxMessagesKbytes = UnlimitedKibibytes,
            QueuedMinMessages = UnlimitedMessages,
            FetchWaitMaxMs = BrokerWaitMs,

            // The second limit must not exceed the first. A broker still returns a larger batch (KIP-74).
            FetchMaxBytes = responseBytes,
            MessageMaxBytes = responseBytes,
        };

        // A consumer without a group has this setting in addition.
        config.Set("auto.commit.enable", "false");
        _client = new KafkaClient(config, _gate);
        _topicName = options.Topic;
        _topic = Librdkafka.TopicNew(_client.Handle, _topicName, 0);
        _queue = Librdkafka.QueueNew(_client.Handle);
        _filler = new Thread(Fill) { IsBackground = true, Name = "Kafka prefetch" };
        _filler.Start();
    }

    public Error? ConnectionError => _client.ConnectionError;

    public void Start(int partition, long offset)
    {
        if (Librdkafka.ConsumeStartQueue(_topic, partition, offset, _queue) != 0)
        {
            throw new KafkaException(Librdkafka.LastError());
        }

        _started.Add(partition);
    }

    /// <summary>Stops partitions, and discards what was prefetched for them.</summary>
    public void Stop(IReadOnlyCollection<int> partitions)
    {
        foreach (int partition in partitions)
        {
            _ = Librdkafka.ConsumeStop(_topic, partition);
            _started.Remove(partition);

            // A response that is on its way is still decompressed, and would stay in the partition's own queue.
            if (Librdkafka.QueueGetPartition(_client.Handle, _topicName, partition) is not 0 and nint own)
            {
                Librdkafka.QueueForward(own, _queue);
                Librdkafka.QueueDestroy(own);
            }
        }

        lock (_buffer)
        {
            _buffer.RemoveAll(item => item.Partition >= 0 && !_started.Contains(item.Partition));
            _bufferedBytes = _buffer.Sum(item => item.Message.SizeBytes);
            Monitor.PulseAll(_buffer);
        }
    }

    /// <summary>Returns the oldest items, and waits only if there are none.</summary>
    /// <param name="maxBytes">The limit for the result and for the buffer. The last message may exceed it.</param>
    /// <param name="waitMs">The longest wait.</param>
    public List<Item> Take(long maxBytes, int waitMs)
    {
        lock (_buffer)
        {
            _capacityBytes = maxBytes;
            if (_buffer.Count == 0)
            {
                Monitor.PulseAll(_buffer);
                Monitor.Wait(_buffer, waitMs);
            }

            int count = 0;
            long sizeBytes = 0;
            while (count < _buffer.Count && sizeBytes < maxBytes)
            {
                sizeBytes += _buffer[count++].Message.SizeBytes;
            }

            List<Item> items = _buffer.GetRange(0, count);
            _buffer.RemoveRange(0, count);
            _bufferedBytes -= sizeBytes;
            Monitor.PulseAll(_buffer);
            return items;
        }
    }

    public void Dispose()
    {
        lock (_buffer)
        {
            _isDisposed = true;
            Monitor.PulseAll(_buffer);
        }

        _filler.Join();
        foreach (int partition in _started)
        {
            _ = Librdkafka.ConsumeStop(_topic, partition);
        }

        Librdkafka.QueueDestroy(_queue);
        Librdkafka.TopicDestroy(_topic);
        _gate.ShutDown(_client);
    }

    private static byte[]? Copy(nint start, nint length) => start == 0 ? null : new Span<byte>((void*)start, (int)length).ToArray();

    private static Item Read(Librdkafka.Message* message)
    {
        if (message->Error != ErrorCode.NoError)
        {
            Error error = new(message->Error, Librdkafka.ToText(Librdkafka.MessageErrstr(message)));
            return new Item(message->Topic == 0 ? -1 : message->Partition, new(message->Offset, null, null, null), error);
        }

        // A producer can send any number as the time, and -1 means none.
        long timeMs = Librdkafka.MessageTimestamp(message, out TimestampType type);
        bool hasTime = type != TimestampType.NotAvailable && timeMs >= 0 && timeMs <= MaxTimeMs;
        DateTimeOffset? time = hasTime ? DateTimeOffset.FromUnixTimeMilliseconds(timeMs) : null;
        TopicMessage copy = new(message->Offset, time, Copy(message->Key, message->KeyBytes), Copy(message->Value, message->ValueBytes));
        return new Item(message->Partition, copy, null);
    }

    private void Fill()
    {
        while (!_isDisposed)
        {
            long compressedBytes = _gate.AdmitNext(PollMs);
            _client.PollErrors();
            NativeHeap.NoteFreed(EmptyQueue() - compressedBytes);
        }
    }

    /// <summary>Moves the library's queue into the buffer, and waits whenever that is full.</summary>
    /// <returns>The size of the messages.</returns>
    private long EmptyQueue()
    {
        long sizeBytes = 0;
        lock (_buffer)
        {
            while (!_isDisposed)
            {
                if (_bufferedBytes >= _capacityBytes)
                {
                    Monitor.PulseAll(_buffer);
                    Monitor.Wait(_buffer);
                }
                else if (TryMoveItem() is { } item)
                {
                    _bufferedBytes += item.Message.SizeBytes;
                    sizeBytes += item.Message.SizeBytes;
                }
                else
                {
                    break;
                }
            }

            if (sizeBytes > 0)
            {
                Monitor.PulseAll(_buffer);
            }
        }

        return sizeBytes;
    }

    private Item? TryMoveItem()
    {
        Librdkafka.Message* message = Librdkafka.ConsumeQueue(_queue, 0);
        if (message is null)
        {
            return null;
        }

        try
        {
            _buffer.Add(Read(message));
            return _buffer[^1];
        }
        catch (OutOfMemoryException)
        {
            // An exception on this thread would end the process. The error replaces all that was prefetched, for any partition.
            _buffer.Clear();
            _bufferedBytes = _capacityBytes = 0;
            _buffer.Add(new Item(-1, default, ErrorCode.Local_CritSysResource));
            return _buffer[0];
        }
        finally
        {
            Librdkafka.MessageDestroy(message);
        }
    }

    /// <summary>A message, or an error with its offset. The end of a partition is reported as an error.</summary>
    [StructLayout(LayoutKind.Auto)]
    public readonly record struct Item(int Partition, TopicMessage Message, Error? Error);
}
