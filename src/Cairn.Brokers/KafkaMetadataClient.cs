using Cairn.Tables;
using Cairn.Tables.Topics;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KafkaTopic = Confluent.Kafka.Admin.TopicDescription;
using TopicDescription = Cairn.Tables.Topics.TopicDescription;

namespace Cairn.Brokers;

/// <summary>Asks the brokers for the ID, the partitions and the offsets of a topic.</summary>
/// <remarks>
/// Failure: librdkafka cannot cancel a request, but it ends each one at its timeout. It gets a topic's ID only from the
/// controller. Without one, a real cluster is unavailable, because a recreated topic would go unnoticed.
/// Compatibility: librdkafka's mock cluster has no controller by default, so it is read without an ID. It also gets a
/// request for each partition, because the mock in Debian's kcat garbles a response with several offsets.
/// </remarks>
internal sealed class KafkaMetadataClient : IDisposable
{
    private const long NoMatch = -1;

    /// <summary>It includes connecting to a distant broker with TLS and SASL. A user may be waiting.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(4);

    /// <summary>To find a time, a broker may have to read from tiered storage.</summary>
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(30);

    private readonly KafkaSourceOptions _options;
    private readonly IAdminClient _client;
    private volatile Error? _connectionError;
    private volatile TopicDescription _latest = new("", []);
    private volatile bool _isPlainMock;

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

    /// <summary>The last description. It has no partitions at first.</summary>
    public TopicDescription Latest => _latest;

    public async Task<TopicDescription> DescribeAsync()
    {
        Outline topic = await ReadTopicAsync();
        TopicPartitionOffsetError[][] bounds = await Task.WhenAll(
            ListOffsetsAsync(topic, OffsetSpec.Earliest()), ListOffsetsAsync(topic, OffsetSpec.Latest()));
        OffsetRange?[] ranges = [.. bounds[0].Zip(bounds[1], ToRange)];
        if (ranges.All(range => range is null))
        {
            RequireSuccess(bounds.SelectMany(offsets => offsets));
        }
        else if (ranges.All(range => range is not null))
        {
            _connectionError = null;
        }

        TopicDescription description = new(topic.Id, ranges);
        _latest = description;
        return description;
    }

    public async Task<IReadOnlyList<long>> FindOffsetsAsync(DateTimeOffset time)
    {
        // The ends are read first. Otherwise, a message that arrives between the two requests would be skipped.
        Outline topic = await ReadTopicAsync();
        TopicPartitionOffsetError[] ends = await ListOffsetsAsync(topic, OffsetSpec.Latest());
        RequireSuccess(ends);

        // Negative times have special meanings in Kafka's protocol.
        long timeMs = Math.Max(0, time.ToUnixTimeMilliseconds());
        TopicPartitionOffsetError[] matches = await ListOffsetsAsync(topic, OffsetSpec.ForTimestamp(timeMs));
        RequireSuccess(matches);
        return [.. matches.Zip(ends, (match, end) => (match.Offset == NoMatch ? end : match).Offset.Value)];
    }

    public void Dispose() => _client.Dispose();

    private static OffsetRange? ToRange(TopicPartitionOffsetError first, TopicPartitionOffsetError end)
    {
        if (first.Error.IsError || end.Error.IsError)
        {
            return null;
        }

        // Kafka may delete messages between the two requests.
        return new OffsetRange(first.Offset.Value, Math.Max(first.Offset.Value, end.Offset.Value));
    }

    private async Task<Outline> ReadTopicAsync()
    {
        try
        {
            if (!_isPlainMock && await TryAskControllerAsync() is { } topic)
            {
                bool hasId = topic.TopicId is { } id && (id.MostSignificantBits != 0 || id.LeastSignificantBits != 0);
                return new Outline(
                    hasId ? $"{topic.TopicId}" : "",
                    topic.Partitions.Count,
                    [.. topic.Partitions.Where(each => each.Leader?.Port > 0).Select(each => each.Partition)]);
            }

            return await Task.Factory.StartNew(
                ReadMockTopic, CancellationToken.None, KafkaTopicReader.OwnThread, TaskScheduler.Default);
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

    /// <returns>Null if the cluster is a mock whose controller has never responded.</returns>
    private async Task<KafkaTopic?> TryAskControllerAsync()
    {
        try
        {
            DescribeTopicsResult result = await _client.DescribeTopicsAsync(
                TopicCollection.OfTopicNames([_options.Topic]), new() { RequestTimeout = RequestTimeout });
            return result.TopicDescriptions[0];
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.Local_TimedOut
            && _latest.Id.Length == 0
            && _client.ClusterId(TimeSpan.Zero)?.StartsWith("mockCluster", StringComparison.Ordinal) == true)
        {
            _isPlainMock = true;
            return null;
        }
    }

    private Outline ReadMockTopic()
    {
        TopicMetadata topic = _client.GetMetadata(_options.Topic, RequestTimeout).Topics[0];
        if (topic.Error.IsError)
        {
            throw Translate(topic.Error);
        }

        return new Outline("", topic.Partitions.Count, [.. topic.Partitions.Select(each => each.PartitionId)]);
    }

    /// <summary>Sends one request to each leader, and returns an offset or an error for every partition.</summary>
    private async Task<TopicPartitionOffsetError[]> ListOffsetsAsync(Outline topic, OffsetSpec wanted)
    {
        // A partition without a leader would delay all others until the timeout.
        IEnumerable<int[]> groups = topic.WithLeader.Chunk(_isPlainMock ? 1 : int.MaxValue);
        var found = (await Task.WhenAll(groups.Select(group => RequestOffsetsAsync(group, wanted))))
            .SelectMany(offsets => offsets)
            .ToLookup(offset => offset.Partition.Value);
        return Enumerable.Range(0, topic.PartitionCount)
            .Select(partition => found[partition].FirstOrDefault() ?? Failed(partition, ErrorCode.LeaderNotAvailable))
            .ToArray();
    }

    private async Task<IEnumerable<TopicPartitionOffsetError>> RequestOffsetsAsync(int[] partitions, OffsetSpec wanted)
    {
        IEnumerable<TopicPartitionOffsetSpec> requests = partitions.Select(partition =>
            new TopicPartitionOffsetSpec { TopicPartition = new(_options.Topic, partition), OffsetSpec = wanted });
        ListOffsetsOptions options = new()
        {
            RequestTimeout = wanted is OffsetSpec.TimestampSpec ? SearchTimeout : RequestTimeout,
            IsolationLevel = IsolationLevel.ReadCommitted,
        };
        List<ListOffsetsResultInfo> results;
        try
        {
            results = (await _client.ListOffsetsAsync(requests, options)).ResultInfos;
        }
        catch (ListOffsetsException failure)
        {
            results = failure.Result.ResultInfos;
        }
        catch (KafkaException failure)
        {
            return partitions.Select(partition => Failed(partition, failure.Error));
        }

        // If the request to a leader fails, librdkafka leaves its offsets unset and reports no error.
        long minOffset = wanted is OffsetSpec.TimestampSpec ? NoMatch : 0;
        return results.Select(result => result.TopicPartitionOffsetError).Select(item =>
            item.Error.IsError || item.Offset >= minOffset ? item : Failed(item.Partition, ErrorCode.Local_TimedOut));
    }

    private TopicPartitionOffsetError Failed(int partition, Error error) =>
        new(_options.Topic, partition, Offset.Unset, error);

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

    private sealed record Outline(string Id, int PartitionCount, int[] WithLeader);
}
