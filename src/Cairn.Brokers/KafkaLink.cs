using Cairn.Delivery.Events;
using Cairn.Objects.Events;
using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>Produces events with bucket and key as the message's key, and waits until all replicas in sync have each.</summary>
internal sealed class KafkaLink(BrokerOptions options) : IBrokerLink
{
    /// <summary>The library tries by itself until then, and nobody hears why: so it is short.</summary>
    private const int DeliveryMs = 10_000;

    private IProducer<string, byte[]>? _producer;
    private volatile string? _cause;

    public Task OpenAsync(CancellationToken cancellationToken)
    {
        ProducerConfig config = new(KafkaConnection.Configure(options))
        {
            Acks = Acks.All,
            MessageTimeoutMs = DeliveryMs,
            SslCaLocation = options[BrokerOptions.Authority],
            SslCertificateLocation = options["CLIENT_TLS_CERT"],
            SslKeyLocation = options["CLIENT_TLS_KEY"],
        };

        // Without a handler the library writes to standard error.
        _producer = new ProducerBuilder<string, byte[]>(config)
            .SetLogHandler(static (_, _) => { })
            .SetErrorHandler((_, error) => _cause = error.Code == ErrorCode.Local_AllBrokersDown ? _cause : error.Reason)
            .Build();
        return Task.CompletedTask;
    }

    public async Task SendAsync(ObjectEvent told, string region, CancellationToken cancellationToken)
    {
        Message<string, byte[]> message = new() { Key = EventRecord.KeyOf(told), Value = EventRecord.ForTarget(told, region) };
        try
        {
            await _producer!.ProduceAsync(options["TOPIC"], message, cancellationToken);
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.Local_MsgTimedOut && _cause is { } cause)
        {
            throw new IOException(cause, failure);
        }
    }

    public ValueTask DisposeAsync()
    {
        _producer?.Dispose();
        return ValueTask.CompletedTask;
    }
}
