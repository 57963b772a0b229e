namespace Cairn.Api.Events.Brokers;

/// <summary>The brokers and databases that can receive events, with MinIO's names for their settings.</summary>
public static class BrokerKinds
{
    private const string Switch = "on|off";

    private static readonly BrokerSetting Tls = new("TLS", Switch, "Encrypts the connection.");
    private static readonly BrokerSetting SkipVerify = new("TLS_SKIP_VERIFY", Switch, "Accepts any certificate, also an attacker's.");
    private static readonly BrokerSetting Password = new("PASSWORD", "password", "The user's password.") { IsSecret = true };
    private static readonly BrokerSetting ClientCertificate = new("CLIENT_CERT", "file", "The certificate that the node shows, as PEM.");
    private static readonly BrokerSetting ClientKey = new("CLIENT_KEY", "file", "The key of that certificate, as PEM.");

    private static readonly BrokerSetting Authority =
        new(BrokerOptions.Authority, "file", "Certificates to trust in place of the system's, as PEM.");

    private static readonly BrokerSetting Format =
        new("FORMAT", "namespace|access", "Keeps the last event of each object (namespace, the default), or all events (access).");

    public static IReadOnlyList<BrokerKind> All { get; } =
    [
        new("AMQP", "amqp", static options => new AmqpLink(options),
        [
            new("URL", "url", "The AMQP 0-9-1 broker, with user and password.")
            {
                IsRequired = true,
                IsSecret = true,
                Accepted = "amqp://user:password@host:port/vhost, or amqps://...",
                HasForm = static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "amqp" or "amqps",
            },
            new("EXCHANGE", "name", "The exchange, which is made if it is missing. Without it the routing key names a queue."),
            new("EXCHANGE_TYPE", "type", "The type of the exchange; direct by default."),
            new("ROUTING_KEY", "key", "The routing key of all messages."),
            new("DURABLE", Switch, "The exchange outlasts a restart of the broker."),
            new("AUTO_DELETED", Switch, "The exchange goes with its last binding."),
            new("MANDATORY", Switch, "An event that no queue takes is sent again; on by default."),
            new("DELIVERY_MODE", "0|1|2", "2, the default, has the broker write messages to its drive."),
            Authority, ClientCertificate, ClientKey,
        ]),
        new("KAFKA", "kafka", static options => new KafkaLink(options),
        [
            Address("BROKERS", "Kafka brokers, with commas between them.") with
            {
                HasForm = static text => text.Split(',', StringSplitOptions.TrimEntries).All(IsAddress),
            },
            new("TOPIC", "name", "The topic.") { IsRequired = true },
            new("SASL", Switch, "Signs in with user and password; by default if a user is set."),
            new("SASL_USERNAME", "name", "The user."),
            Password with { Name = "SASL_PASSWORD" },
            new("SASL_MECHANISM", "plain|sha256|sha512", "PLAIN, the default, or SCRAM with that hash."),
            Tls, SkipVerify, Authority,
            ClientCertificate with { Name = "CLIENT_TLS_CERT" },
            ClientKey with { Name = "CLIENT_TLS_KEY" },
            new("TLS_CLIENT_AUTH", "number", "Has no effect: a certificate that is set is shown."),
        ]),
        new("NATS", "nats", static options => new NatsLink(options),
        [
            Address("ADDRESS", "The NATS server."),
            new("SUBJECT", "name", "The subject.")
            {
                IsRequired = true,
                Accepted = "a subject without spaces and wildcards",
                HasForm = static text => !text.Any(letter => letter is <= ' ' or '*' or '>'),
            },
            new("JETSTREAM", Switch, "Waits until a stream has stored each event. Without it, only present subscribers get events."),
            new("USERNAME", "name", "The user."),
            Password,
            new("TOKEN", "token", "A token in place of user and password.") { IsSecret = true },
            new("USER_CREDENTIALS", "file", "A credentials file in place of user and password."),
            Tls, SkipVerify, Authority, ClientCertificate, ClientKey,
        ]),
        new("REDIS", "redis", static options => new RedisLink(options),
        [
            Address("ADDRESS", "The Redis server."),
            new("KEY", "name", "The hash or list that takes the events.") { IsRequired = true },
            Format,
            new("USER", "name", "The user."),
            Password, Tls, SkipVerify, Authority, ClientCertificate, ClientKey,
        ]),
        new("POSTGRES", "postgresql", static options => new PostgresLink(options),
        [
            new("CONNECTION_STRING", "text", "The PostgreSQL database, with user and password.")
            {
                IsRequired = true,
                IsSecret = true,
                Accepted = $"postgres://user:password@host/database?name=value, or name=value with spaces between; {PostgresAddress.Names}",
                HasForm = static text => PostgresAddress.Parse(text) is not null,
            },
            new("TABLE", "name", "The table, which is made if it is missing.")
            {
                IsRequired = true,
                Accepted = "name or schema.name, of letters, digits and _",
                HasForm = static text => PostgresAddress.QuoteTable(text) is not null,
            },
            Format,
        ]),
    ];

    private static BrokerSetting Address(string name, string description) =>
        new(name, "host:port", description) { IsRequired = true, Accepted = "host:port", HasForm = IsAddress };

    private static bool IsAddress(string text) => !text.Any(letter => letter is '/' or '@' or ',' or '?' or '#' or ' ')
        && Uri.TryCreate("tcp://" + text, UriKind.Absolute, out Uri? address)
        && address.Port > 0;
}
