using Cairn.Tables;
using Cairn.Tables.Topics;
using Confluent.Kafka;
using static Cairn.Brokers.KafkaAdminRequest;

namespace Cairn.Brokers;

/// <summary>Asks the brokers for the ID, the partitions and the offsets of a topic.</summary>
/// <remarks>
/// Concurrency: calls may run at the same time. Every call blocks its thread.
/// Failure: a description always has the ID that a broker has sent, so no failure can hide a recreated topic.
/// Compatibility: librdkafka asks the controller for a topic. If the cluster announces none among its brokers, as
/// librdkafka's mock does, another broker is asked. If that one knows no topic IDs either, it gets a request for each
/// partition, because the mock in Debian's kcat garbles a response with several offsets.
/// </remarks>
internal sealed class KafkaMetadataClient(KafkaSourceOptions options) : IDisposable
{
    /// <summary>It includes connecting to a distant broker with TLS and SASL. A user may be waiting.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(4);

    /// <summary>To find a time, a broker may have to read from tiered storage.</summary>
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(30);

    private readonly KafkaClient _client = new(options.Configure());
    private volatile TopicDescription _latest = new("", []);
    private volatile bool _hasController;

    /// <summary>The last description. It has no partitions at first.</summary>
    public TopicDescription Latest => _latest;

    public TopicDescription Describe()
    {
        TopicOutline topic = ReadTopic();
        FoundOffset[][] bounds = ListOffsets(topic, OffsetQuery.First, OffsetQuery.HighWatermark);

        // The stable offset is read last, so only an open transaction keeps it below the watermark. A silent leader is not awaited twice.
        int[] responsive = Array.FindAll(topic.WithLeader, partition => bounds.All(offsets => offsets[partition].Error is null));
        FoundOffset[] ends = ListOffsets(topic with { WithLeader = responsive }, OffsetQuery.LastStable)[0];
        OffsetRange?[] ranges = [.. ends.Select((stable, partition) => ToRange(bounds[0][partition], stable, bounds[1][partition]))];
        _client.PollErrors();
        if (ranges.All(range => range is null))
        {
            RequireSuccess([.. bounds[0], .. bounds[1], .. ends]);
        }
        else if (ranges.All(range => range is not null))
        {
            _client.ConnectionError = null;
        }

        TopicDescription description = new(topic.Id, ranges);
        _latest = description;
        return description;
    }

    public IReadOnlyList<long> FindOffsets(DateTimeOffset time)
    {
        // The ends are read first. Otherwise, a message that arrives between the two requests would be skipped.
        TopicOutline topic = ReadTopic();
        FoundOffset[] ends = ListOffsets(topic, OffsetQuery.LastStable)[0];
        RequireSuccess(ends);
        FoundOffset[] matches = ListOffsets(topic, new OffsetQuery(Math.Max(0, time.ToUnixTimeMilliseconds())))[0];
        RequireSuccess(matches);
        return [.. matches.Zip(ends, (match, end) => (match.Offset == FoundOffset.NoMatch ? end : match).Offset)];
    }

    public void Dispose() => _client.Dispose();

    private static OffsetRange? ToRange(FoundOffset first, FoundOffset stable, FoundOffset high)
    {
        if ((first.Error ?? stable.Error ?? high.Error) is not null)
        {
            return null;
        }

        // Kafka may delete messages between the requests.
        long end = Math.Max(first.Offset, stable.Offset);
        return new OffsetRange(first.Offset, end) { Withheld = Math.Max(0, high.Offset - end) };
    }

    private TopicOutline ReadTopic()
    {
        try
        {
            int? broker = _hasController ? null : FindSubstitute();
            using KafkaAdminRequest request = new(_client, RequestTimeout);
            TopicOutline topic = request.Describe(options.Topic, broker);
            _hasController = broker is null;
            return topic;
        }
        catch (KafkaException failure)
        {
            _hasController = false;
            throw Translate(failure.Error);
        }
    }

    /// <summary>Returns a broker to ask instead of the controller, or null if the controller is one of the brokers.</summary>
    private unsafe int? FindSubstitute()
    {
        // Without a topic, the library can ask for those that it remembers, and let the broker create them.
        nint topic = Librdkafka.TopicNew(_client.Handle, options.Topic, 0);
        ErrorCode error = Librdkafka.GetMetadata(_client.Handle, 0, topic, out var cluster, (int)RequestTimeout.TotalMilliseconds);
        Librdkafka.TopicDestroy(topic);
        if (error != ErrorCode.NoError)
        {
            throw new KafkaException(new Error(error, $"The request for the list of brokers failed: {error.GetReason()}"));
        }

        Librdkafka.Broker[] brokers = new Span<Librdkafka.Broker>((void*)cluster->Brokers, cluster->BrokerCount).ToArray();
        Librdkafka.MetadataDestroy(cluster);
        int controller = Librdkafka.ControllerId(_client.Handle, 0);
        return brokers.Length == 0 || brokers.Any(broker => broker.Id == controller) ? null : brokers.Shuffle().First().Id;
    }

    /// <summary>Sends the queries at the same time. Each result has an offset or an error for every partition.</summary>
    private FoundOffset[][] ListOffsets(TopicOutline topic, params OffsetQuery[] queries)
    {
        // A partition without a leader would delay all others until the timeout.
        int[][] groups = [.. topic.WithLeader.Chunk(_hasController || topic.Id.Length > 0 ? int.MaxValue : 1)];
        FoundOffset missing = new(0, ErrorCode.LeaderNotAvailable);
        FoundOffset[][] found = Array.ConvertAll(queries, _ => Enumerable.Repeat(missing, topic.PartitionCount).ToArray());
        List<(KafkaAdminRequest Request, int[] Group, int Index)> sent = [];
        try
        {
            foreach ((int index, OffsetQuery query) in queries.Index())
            {
                foreach (int[] group in groups)
                {
                    sent.Add((new KafkaAdminRequest(_client, query.IsSearch ? SearchTimeout : RequestTimeout), group, index));
                    sent[^1].Request.SendListOffsets(options.Topic, group, query);
                }
            }

            sent.ForEach(each => each.Request.ReceiveOffsets(each.Group, queries[each.Index], found[each.Index]));
            return found;
        }
        finally
        {
            sent.ForEach(each => each.Request.Dispose());
        }
    }

    private void RequireSuccess(FoundOffset[] offsets)
    {
        if (Array.Find(offsets, offset => offset.Error is not null).Error is { } error)
        {
            // The topic exists, but a broker that has just started may not know its partitions yet.
            throw Translate(error.Code == ErrorCode.UnknownTopicOrPart ? ErrorCode.LeaderNotAvailable : error);
        }
    }

    /// <summary>A request without a connection only times out. The client knows the cause.</summary>
    private TableException Translate(Error error)
    {
        _client.PollErrors();
        return options.Translate(error.IsLocalError ? _client.ConnectionError ?? error : error);
    }
}
