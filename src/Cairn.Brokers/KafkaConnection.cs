using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>Translates the connection settings of event targets and sources for Kafka's client.</summary>
internal static class KafkaConnection
{
    public static bool UsesSasl(BrokerOptions options) =>
        options.IsOn("SASL", byDefault: options["SASL_USERNAME"] is not null);

    /// <summary>Omits the certificates, which are files for an event target and text for a source.</summary>
    public static ClientConfig Configure(BrokerOptions options)
    {
        bool signsIn = UsesSasl(options);
        return new ClientConfig
        {
            BootstrapServers = options["BROKERS"],
            ClientId = "cairn",
            EnableMetricsPush = false,
            SecurityProtocol = options.IsOn("TLS")
                ? signsIn ? SecurityProtocol.SaslSsl : SecurityProtocol.Ssl
                : signsIn ? SecurityProtocol.SaslPlaintext : SecurityProtocol.Plaintext,
            SaslMechanism = options["SASL_MECHANISM"]?.ToLowerInvariant() switch
            {
                "sha256" => SaslMechanism.ScramSha256,
                "sha512" => SaslMechanism.ScramSha512,
                _ => SaslMechanism.Plain,
            },
            SaslUsername = options["SASL_USERNAME"],
            SaslPassword = options["SASL_PASSWORD"],
            EnableSslCertificateVerification = !options.IsOn("TLS_SKIP_VERIFY"),
        };
    }
}
