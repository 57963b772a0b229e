using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Confluent.Kafka;

namespace Cairn.SystemTests.Tables;

/// <summary>A Kafka cluster with one topic, written from the protocol guide. Its brokers are numbered from 0.</summary>
/// <remarks>
/// Purpose: unlike librdkafka's mock, it has transactions, SASL, new partitions, and responses of the requested size.
/// Limits: it speaks one version of each request. It has no leader epochs, no retention and no search by time.
/// </remarks>
internal sealed class StandInKafka : IAsyncDisposable
{
    public const string User = "reader", Password = "hush";
    public const short Fetch = 1, ListOffsets = 2, Metadata = 3, SaslHandshake = 17, ApiVersions = 18, SaslAuthenticate = 36;

    private const short Produce = 0, FindCoordinator = 10;

    /// <summary>librdkafka also derives its features from requests that it never sends here.</summary>
    private static readonly (short Key, short Version)[] Versions =
    [
        (Produce, 3), (Fetch, 4), (ListOffsets, 2), (Metadata, 12), (FindCoordinator, 0), (SaslHandshake, 1), (ApiVersions, 3),
        (SaslAuthenticate, 0),
    ];

    private readonly CancellationTokenSource _stop = new();
    private readonly TcpListener[] _listeners;
    private readonly Task _serving;

    /// <summary>Each broker leads one partition at first.</summary>
    public StandInKafka(int brokers = 1)
    {
        Partitions = [.. Enumerable.Range(0, brokers).Select(broker => new StandInPartition { Leader = broker })];
        _listeners = [.. Partitions.Select(_ => new TcpListener(IPAddress.Loopback, 0))];
        Array.ForEach(_listeners, listener => listener.Start());
        _serving = Task.WhenAll(Enumerable.Range(0, brokers).Select(broker => Task.Run(() => AcceptAsync(broker))));
    }

    public string Address => $"{_listeners[0].LocalEndpoint}";

    public ImmutableList<StandInPartition> Partitions { get; set; }

    public Guid TopicId { get; set; } = Guid.NewGuid();

    public int Controller { get; set; }

    /// <summary>With a mechanism, a connection must authenticate first.</summary>
    public string? SaslMechanism { get; init; }

    /// <summary>The brokers receive requests, but respond only when this task has ended.</summary>
    public Task Silence { get; set; } = Task.CompletedTask;

    public ConcurrentQueue<(int Broker, short Key)> Requests { get; } = new();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        Array.ForEach(_listeners, listener => listener.Dispose());
        _stop.Dispose();
    }

    private static List<(int Number, long Offset, long Limit)> ReadPartitions(KafkaWire request, int limitSize)
    {
        request.Take(4);
        request.ReadText();
        return [.. Enumerable.Range(0, (int)request.Read(4)).Select(_ => ((int)request.Read(4), request.Read(8), request.Read(limitSize)))];
    }

    private static KafkaWire StartTopic() => new KafkaWire().Int32(0).Int32(1).Text(MockTopic.Name);

    private static KafkaWire ListVersions()
    {
        KafkaWire response = new KafkaWire().Int16(0);
        response.Each(Versions, each => response.Int16(each.Key).Int16(0).Int16(each.Version).NoTags(), isCompact: true);
        return response.Int32(0).NoTags();
    }

    private static KafkaWire Authenticate(string? reply) => reply is null
        ? new KafkaWire().Int16((int)ErrorCode.SaslAuthenticationFailed).Text("The credentials are wrong").Block([])
        : new KafkaWire().Int16(0).Text("").Block(Encoding.ASCII.GetBytes(reply));

    private async Task AcceptAsync(int broker)
    {
        List<Task> connections = [];
        while (!_stop.IsCancellationRequested)
        {
            Task<TcpClient> accepting = _listeners[broker].AcceptTcpClientAsync(_stop.Token).AsTask();
            connections.Add(ServeAsync(broker, accepting));
            await Task.WhenAny(accepting);
        }

        await Task.WhenAll(connections);
    }

    private async Task ServeAsync(int broker, Task<TcpClient> accepting)
    {
        try
        {
            using TcpClient client = await accepting;
            client.NoDelay = true;
            StandInSasl? sasl = SaslMechanism is null ? null : new(SaslMechanism, User, Password);
            while (true)
            {
                KafkaWire request = await ReceiveAsync(client, (await ReceiveAsync(client, 4)).Read(4));
                (short key, _, int id, _) = ((short)request.Read(2), request.Read(2), (int)request.Read(4), request.ReadText());
                Requests.Enqueue((broker, key));
                await Silence.WaitAsync(_stop.Token);
                KafkaWire response = key switch
                {
                    ApiVersions => ListVersions(),
                    SaslHandshake => new KafkaWire().Int16(request.ReadText() == SaslMechanism ? 0 : 33).Int32(1).Text(SaslMechanism!),
                    SaslAuthenticate => Authenticate(sasl!.Respond(request.ReadText(lengthSize: 4))),
                    _ when sasl is { IsComplete: false } => throw new IOException("The client has not authenticated."),
                    Metadata => Describe(hasTopic: request.Take(2)[1] != 1),
                    ListOffsets => FindOffsets(request),
                    Fetch => await FetchAsync(request),
                    _ => throw new IOException("The request is not supported."),
                };
                byte[] body = new KafkaWire().Int32(id).Raw(response.ToArray()).ToArray();
                await client.GetStream().WriteAsync(new KafkaWire().Block(body).ToArray(), _stop.Token);
            }
        }
        catch (Exception failure) when (failure is IOException or InvalidOperationException or OperationCanceledException)
        {
            // The connection has ended, or the test is over.
        }
    }

    private async Task<KafkaWire> ReceiveAsync(TcpClient client, long size)
    {
        byte[] bytes = new byte[size];
        await client.GetStream().ReadExactlyAsync(bytes, _stop.Token);
        return new KafkaWire(bytes);
    }

    private KafkaWire Describe(bool hasTopic)
    {
        KafkaWire response = new KafkaWire().NoTags().Int32(0);
        response.Each(_listeners.Index(), each => WriteBroker(each.Index, (IPEndPoint)each.Item.LocalEndpoint), isCompact: true);
        response.CompactText("cluster").Int32(Controller).Unsigned(hasTopic ? 2 : 1);
        if (hasTopic)
        {
            response.Int16(0).CompactText(MockTopic.Name).Raw(TopicId.ToByteArray()).Raw(0);
            response.Each(Partitions.Index(), each => WritePartition(each.Index, each.Item.Leader), isCompact: true).Int32(0).NoTags();
        }

        return response.NoTags();

        void WriteBroker(int id, IPEndPoint address) => response.Int32(id).CompactText("127.0.0.1").Int32(address.Port).Raw(0).NoTags();

        // The leader is the only replica. It is in sync, and none is offline.
        void WritePartition(int number, int leader) => response.Int16(0).Int32(number).Int32(leader).Int32(-1)
            .Unsigned(2).Int32(leader).Unsigned(2).Int32(leader).Unsigned(1).NoTags();
    }

    private KafkaWire FindOffsets(KafkaWire request)
    {
        bool isCommitted = request.Take(5)[^1] == 1;
        KafkaWire response = StartTopic();
        return response.Each(ReadPartitions(request, limitSize: 0), each =>
            response.Int32(each.Number).Int16(0).Int64(-1).Int64(each.Offset == -1 ? Partitions[each.Number].FindEnd(isCommitted) : 0));
    }

    private async Task<KafkaWire> FetchAsync(KafkaWire request)
    {
        request.Take(12);
        (long limit, bool isCommitted) = (request.Read(4), request.Read(1) == 1);
        KafkaWire response = StartTopic();
        long size = 0;
        response.Each(ReadPartitions(request, limitSize: 4), each => size += Partitions[each.Number]
            .WriteFetch(response.Int32(each.Number), each.Offset, isCommitted, Math.Min(each.Limit, limit - size), isFirst: size == 0));

        // This stands for the long poll of a broker that has no messages.
        await Task.Delay(size == 0 ? 50 : 0, _stop.Token);
        return response;
    }
}
