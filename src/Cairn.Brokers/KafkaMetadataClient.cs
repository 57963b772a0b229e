using Cairn.Tables;
using Cairn.Tables.Topics;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KafkaTopic = Confluent.Kafka.Admin.TopicDescription;
using TopicDescription = Cairn.Tables.Topics.TopicDescription;

namespace Cairn.Brokers;

/// <summary>Asks the brokers for the ID, the partitions and the offsets of a topic.</summary>
/// <remarks>Failure: librdkafka cannot cancel a request, but it ends each one at its timeout.</remarks>
internal sealed class KafkaMetadataClient : IDisposable
{
    /// <summary>It includes connecting to a distant broker with TLS and SASL. A user may be waiting.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(4);

    private readonly KafkaSourceOptions _options;
    private readonly IAdminClient _client;
    private volatile Error? _connectionError;
    private volatile string _topicVersion = "";

    public KafkaMetadataClient(KafkaSourceOptions options)
    {
        _options = options;
        try
        {
            _client = new AdminClientBuilder(options.Configure())
                .SetLogHandler(static (_, _) => { })
                .SetErrorHandler((_, error) => Remember(error))
                .Build();
        }
        catch (Exception failure) when (failure is InvalidOperationException or ArgumentException)
        {
            throw TableException.Invalid($"Kafka's client refuses the settings: {failure.Message}. "
                + "Check the certificates, and that the private key matches and is not encrypted.");
        }
    }

    /// <summary>Changes when a request finds that the topic was recreated or has new partitions.</summary>
    public string TopicVersion => _topicVersion;

    public async Task<TopicDescription> DescribeAsync()
    {
        KafkaTopic topic = await ReadTopicAsync();
        TopicPartitionOffsetError[][] bounds = await Task.WhenAll(
            ListOffsetsAsync(topic, OffsetSpec.Earliest()), ListOffsetsAsync(topic, OffsetSpec.Latest()));
        OffsetRange?[] ranges = [.. bounds[0].Zip(bounds[1], ToRange)];
        if (ranges.All(range => range is null))
        {
            RequireSuccess(bounds.SelectMany(offsets => offsets));
        }

        bool hasId = topic.TopicId is not (null or { MostSignificantBits.Value: 0, LeastSignificantBits.Value: 0 });
        return new TopicDescription(hasId ? $"{topic.TopicId}" : "", ranges);
    }

    public async Task<IReadOnlyList<long>> FindOffsetsAsync(DateTimeOffset time)
    {
        // The ends are read first. Otherwise, a message that arrives between the two requests would be skipped.
        KafkaTopic topic = await ReadTopicAsync();
        TopicPartitionOffsetError[] ends = await ListOffsetsAsync(topic, OffsetSpec.Latest());
        RequireSuccess(ends);

        // Negative times have special meanings in Kafka's protocol.
        long timeMs = Math.Max(0, time.ToUnixTimeMilliseconds());
        TopicPartitionOffsetError[] matches = await ListOffsetsAsync(topic, OffsetSpec.ForTimestamp(timeMs));
        RequireSuccess(matches);
        return [.. matches.Zip(ends, (match, end) => match.Offset.Value < 0 ? end.Offset.Value : match.Offset.Value)];
    }

    public void Dispose() => _client.Dispose();

    private static OffsetRange? ToRange(TopicPartitionOffsetError first, TopicPartitionOffsetError end)
    {
        if (first.Error.IsError || end.Error.IsError || first.Offset.Value < 0 || end.Offset.Value < 0)
        {
            return null;
        }

        // Kafka may delete messages between the two requests.
        return new OffsetRange(first.Offset.Value, Math.Max(first.Offset.Value, end.Offset.Value));
    }

    private async Task<KafkaTopic> ReadTopicAsync()
    {
        try
        {
            DescribeTopicsResult result = await _client.DescribeTopicsAsync(
                TopicCollection.OfTopicNames([_options.Topic]), new() { RequestTimeout = RequestTimeout });
            KafkaTopic topic = result.TopicDescriptions[0];
            _topicVersion = $"{topic.TopicId}/{topic.Partitions.Count}";
            return topic;
        }
        catch (DescribeTopicsException failure)
        {
            throw Translate(failure.Results.TopicDescriptions[0].Error);
        }
        catch (KafkaException failure)
        {
            throw Translate(failure.Error);
        }
    }

    /// <summary>Sends one request to each leader, and returns an offset or an error for every partition.</summary>
    private async Task<TopicPartitionOffsetError[]> ListOffsetsAsync(KafkaTopic topic, OffsetSpec wanted)
    {
        // A partition without a leader would delay all others until the timeout.
        TopicPartitionOffsetSpec[] requests = topic.Partitions
            .Where(partition => partition.Leader is { Id: >= 0, Port: > 0 })
            .Select(partition => new TopicPartition(topic.Name, partition.Partition))
            .Select(partition => new TopicPartitionOffsetSpec { TopicPartition = partition, OffsetSpec = wanted })
            .ToArray();
        ListOffsetsOptions options = new()
        {
            RequestTimeout = RequestTimeout,
            IsolationLevel = IsolationLevel.ReadCommitted,
        };
        List<ListOffsetsResultInfo> results = [];
        Error missing = ErrorCode.LeaderNotAvailable;
        try
        {
            if (requests.Length > 0)
            {
                results = (await _client.ListOffsetsAsync(requests, options)).ResultInfos;
                _connectionError = null;
            }
        }
        catch (ListOffsetsException failure)
        {
            results = failure.Result.ResultInfos;
        }
        catch (KafkaException failure)
        {
            missing = failure.Error;
        }

        var found = results.Select(result => result.TopicPartitionOffsetError).ToLookup(item => item.Partition.Value);
        return Enumerable.Range(0, topic.Partitions.Count)
            .Select(partition => found[partition].FirstOrDefault() ?? new(topic.Name, partition, Offset.Unset, missing))
            .ToArray();
    }

    private void RequireSuccess(IEnumerable<TopicPartitionOffsetError> offsets)
    {
        if (offsets.FirstOrDefault(offset => offset.Error.IsError) is { Error: var error })
        {
            // The topic exists, but a broker that has just started may not know its partitions yet.
            throw Translate(error.Code == ErrorCode.UnknownTopicOrPart ? ErrorCode.LeaderNotAvailable : error);
        }
    }

    private void Remember(Error error)
    {
        if (error.Code != ErrorCode.Local_AllBrokersDown || _connectionError is null)
        {
            _connectionError = error;
        }
    }

    /// <summary>A request without a connection only times out. The error handler receives the cause.</summary>
    private TableException Translate(Error error) =>
        _options.Translate(error.IsLocalError ? _connectionError ?? error : error);
}
