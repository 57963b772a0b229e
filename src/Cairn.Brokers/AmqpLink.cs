using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Cairn.Delivery.Events;
using Cairn.Objects.Events;
using RabbitMQ.Client;

namespace Cairn.Brokers;

/// <summary>Publishes events to an exchange, and waits for the broker's confirmation of each.</summary>
internal sealed class AmqpLink(BrokerOptions options) : IBrokerLink
{
    private readonly string _exchange = options["EXCHANGE"] ?? "";
    private IConnection? _connection;
    private IChannel? _channel;

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        ConnectionFactory factory = new() { Uri = new Uri(options["URL"]!), AutomaticRecoveryEnabled = false };
        SslClientAuthenticationOptions tls = new();
        options.ApplyTls(tls);

        // For an address with amqps the library lets a certificate for another name pass.
        factory.Ssl.AcceptablePolicyErrors = SslPolicyErrors.None;
        factory.Ssl.Certs = tls.ClientCertificates;
        if (tls.CertificateChainPolicy is { } trust)
        {
            factory.Ssl.CertificateValidationCallback = (_, shown, chain, errors) => IsTrusted(trust, shown, chain, errors);
        }

        if (!factory.Ssl.Enabled && (tls.CertificateChainPolicy is not null || tls.ClientCertificates is not null))
        {
            throw new IOException("a certificate is configured, so the address must begin with amqps://");
        }

        _connection = await factory.CreateConnectionAsync("cairn", cancellationToken);
        _channel = await _connection.CreateChannelAsync(
            new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true), cancellationToken);
        if (_exchange.Length > 0)
        {
            await _channel.ExchangeDeclareAsync(
                _exchange,
                options["EXCHANGE_TYPE"] ?? ExchangeType.Direct,
                options.IsOn("DURABLE"),
                options.IsOn("AUTO_DELETED"),
                passive: _exchange.StartsWith("amq.", StringComparison.Ordinal),
                cancellationToken: cancellationToken);
        }
    }

    public async Task SendAsync(ObjectEvent told, string region, CancellationToken cancellationToken)
    {
        BasicProperties properties = new()
        {
            ContentType = "application/json",
            Persistent = options["DELIVERY_MODE"] is null or "2",
            Headers = new Dictionary<string, object?> { ["minio-bucket"] = told.Bucket, ["minio-event"] = EventNames.Of(told.Kind) },
        };
        await _channel!.BasicPublishAsync(
            _exchange,
            options["ROUTING_KEY"] ?? "",
            options.IsOn("MANDATORY", byDefault: true),
            properties,
            EventRecord.ForTarget(told, region),
            cancellationToken);
    }

    public ValueTask DisposeAsync() => _connection?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static bool IsTrusted(X509ChainPolicy trust, X509Certificate? shown, X509Chain? sent, SslPolicyErrors errors)
    {
        using X509Chain chain = new() { ChainPolicy = trust };
        trust.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
        return (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == 0 && shown is X509Certificate2 leaf && chain.Build(leaf);
    }
}
