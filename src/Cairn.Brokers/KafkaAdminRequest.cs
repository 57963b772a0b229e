using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>One request of librdkafka's admin API. It owns the options and the result.</summary>
/// <remarks>Failure: librdkafka cannot cancel a request, but it ends each one at its timeout.</remarks>
internal sealed unsafe class KafkaAdminRequest : IDisposable
{
    private const int AnyOperation = 0;

    private readonly nint _client;
    private readonly nint _options;
    private readonly nint _queue;
    private nint _result;

    public KafkaAdminRequest(KafkaClient client, TimeSpan timeout)
    {
        _client = client.Handle;
        _queue = Librdkafka.QueueNew(_client);
        _options = Librdkafka.AdminOptionsNew(_client, AnyOperation);
        Librdkafka.AdminOptionsSetRequestTimeout(_options, (int)timeout.TotalMilliseconds, null, 0);
    }

    /// <summary>Asks the given broker, or else the controller, and waits for the response.</summary>
    public TopicOutline Describe(string name, int? broker)
    {
        if (broker is { } number)
        {
            Librdkafka.AdminOptionsSetBroker(_options, number, null, 0);
        }

        nint names = Librdkafka.TopicCollectionOfTopicNames([name], 1);
        Librdkafka.DescribeTopics(_client, names, _options, _queue);
        Librdkafka.TopicCollectionDestroy(names);
        if (WaitForResult() is { } failure)
        {
            throw new KafkaException(failure);
        }

        nint* topics = Librdkafka.DescribeTopicsResultTopics(_result, out nuint count);
        nint topic = count > 0 ? topics[0] : throw new KafkaException(ErrorCode.Local_Partial);
        nint error = Librdkafka.TopicDescriptionError(topic);
        if (error != 0 && Librdkafka.ErrorCode(error) is not ErrorCode.NoError and var code)
        {
            throw new KafkaException(new Error(code, Librdkafka.ToText(Librdkafka.ErrorString(error))));
        }

        nint id = Librdkafka.TopicDescriptionTopicId(topic);
        (long high, long low) = (Librdkafka.UuidMostSignificantBits(id), Librdkafka.UuidLeastSignificantBits(id));
        nint[] partitions = new Span<nint>(Librdkafka.TopicDescriptionPartitions(topic, out count), (int)count).ToArray();
        return new TopicOutline(
            high == 0 && low == 0 ? "" : $"{new Uuid(high, low)}",
            partitions.Length,
            [.. partitions.Where(HasLeader).Select(Librdkafka.TopicPartitionInfoPartition)]);
    }

    /// <summary>Sends a request to each leader, without waiting for the responses.</summary>
    public void SendListOffsets(string topic, int[] partitions, OffsetQuery query)
    {
        nint list = Librdkafka.TopicPartitionListNew(partitions.Length);
        foreach (int partition in partitions)
        {
            Librdkafka.TopicPartitionListAdd(list, topic, partition)->Offset = query.TimeMs;
        }

        Librdkafka.AdminOptionsSetIsolationLevel(_options, query.Isolation);
        Librdkafka.ListOffsets(_client, list, _options, _queue);
        Librdkafka.TopicPartitionListDestroy(list);
    }

    /// <summary>Waits for the responses, and stores an offset or an error at the index of each partition.</summary>
    public void ReceiveOffsets(int[] partitions, OffsetQuery query, FoundOffset[] found)
    {
        if (WaitForResult() is { } failure)
        {
            Array.ForEach(partitions, partition => found[partition] = new FoundOffset(0, failure));
            return;
        }

        foreach (nint info in new Span<nint>(Librdkafka.ListOffsetsResultInfos(_result, out nuint count), (int)count))
        {
            // If the request to a leader fails, librdkafka leaves its offsets unset and reports no error.
            Librdkafka.PartitionOffset item = *Librdkafka.ListOffsetsResultInfoTopicPartition(info);
            bool isSet = item.Offset >= (query.IsSearch ? FoundOffset.NoMatch : 0);
            Error? error = item.Error != ErrorCode.NoError ? new(item.Error) : isSet ? null : new(ErrorCode.Local_TimedOut);
            found[item.Partition] = new FoundOffset(item.Offset, error);
        }
    }

    public void Dispose()
    {
        Librdkafka.EventDestroy(_result);
        Librdkafka.AdminOptionsDestroy(_options);
        Librdkafka.QueueDestroy(_queue);
    }

    private static bool HasLeader(nint partition) =>
        Librdkafka.TopicPartitionInfoLeader(partition) is not 0 and nint leader && Librdkafka.NodePort(leader) > 0;

    private Error? WaitForResult()
    {
        while (_result == 0)
        {
            _result = Librdkafka.QueuePoll(_queue, Timeout.Infinite);
        }

        ErrorCode code = Librdkafka.EventError(_result);
        return code == ErrorCode.NoError ? null : new Error(code, Librdkafka.ToText(Librdkafka.EventErrorString(_result)));
    }

    public sealed record TopicOutline(string Id, int PartitionCount, int[] WithLeader);

    /// <summary>Asks for the first offset at or after a time. Negative times have special meanings in Kafka's protocol.</summary>
    public sealed record OffsetQuery(long TimeMs, IsolationLevel Isolation = IsolationLevel.ReadCommitted)
    {
        public static readonly OffsetQuery First = new(-2), LastStable = new(-1), HighWatermark = new(-1, IsolationLevel.ReadUncommitted);

        public bool IsSearch => TimeMs >= 0;
    }

    public readonly record struct FoundOffset(long Offset, Error? Error)
    {
        public const long NoMatch = -1;
    }
}
