namespace Cairn.Delivery.Brokers;

/// <summary>The brokers and databases that can receive events, with MinIO's names for their settings.</summary>
public static class BrokerKinds
{
    private const string Switch = "on|off";

    private static readonly BrokerSetting Tls = new("TLS", Switch, "Encrypts the connection with TLS.");
    private static readonly BrokerSetting SkipVerify = new("TLS_SKIP_VERIFY", Switch, "Accepts any server certificate. Insecure.");
    private static readonly BrokerSetting Password = new("PASSWORD", "password", "The password for authentication.") { IsSecret = true };
    private static readonly BrokerSetting ClientCertificate = new("CLIENT_CERT", "file", "The client certificate, in PEM format.");
    private static readonly BrokerSetting ClientKey = new("CLIENT_KEY", "file", "The client certificate's private key, in PEM format.");

    private static readonly BrokerSetting Authority =
        new(BrokerOptions.Authority, "file", "CA certificates to trust instead of the system's, in PEM format.");

    private static readonly BrokerSetting Format =
        new("FORMAT", "namespace|access", "Keeps only the latest event of each object (namespace, the default) or all events (access).");

    public static IReadOnlyList<BrokerKind> All { get; } =
    [
        new("AMQP", "amqp", static options => new AmqpLink(options),
        [
            new("URL", "url", "The URL of the AMQP 0-9-1 broker, including the user name and password.")
            {
                IsRequired = true,
                IsSecret = true,
                Accepted = "amqp://user:password@host:port/vhost, or amqps://...",
                HasForm = static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "amqp" or "amqps",
            },
            new(
                "EXCHANGE",
                "name",
                "The exchange to publish to. It is created if it does not exist. If unset, the routing key is the name of a queue."),
            new("EXCHANGE_TYPE", "type", "The exchange type. The default is direct."),
            new("ROUTING_KEY", "key", "The routing key for all messages."),
            new("DURABLE", Switch, "Makes the exchange survive a restart of the broker."),
            new("AUTO_DELETED", Switch, "Deletes the exchange when its last binding is removed."),
            new("MANDATORY", Switch, "Resends an event that could not be routed to any queue. On by default."),
            new("DELIVERY_MODE", "0|1|2", "The AMQP delivery mode. With 2, the default, the broker writes messages to disk."),
            Authority, ClientCertificate, ClientKey,
        ]),
        new("KAFKA", "kafka", static options => new KafkaLink(options),
        [
            Address("BROKERS", "A comma-separated list of Kafka brokers.") with
            {
                HasForm = static text => text.Split(',', StringSplitOptions.TrimEntries).All(IsAddress),
            },
            new("TOPIC", "name", "The topic to publish to.") { IsRequired = true },
            new("SASL", Switch, "Authenticates with a user name and password. On by default if a user name is set."),
            new("SASL_USERNAME", "name", "The user name for authentication."),
            Password with { Name = "SASL_PASSWORD" },
            new("SASL_MECHANISM", "plain|sha256|sha512", "The SASL mechanism: PLAIN (the default), or SCRAM with SHA-256 or SHA-512."),
            Tls, SkipVerify, Authority,
            ClientCertificate with { Name = "CLIENT_TLS_CERT" },
            ClientKey with { Name = "CLIENT_TLS_KEY" },
            new("TLS_CLIENT_AUTH", "number", "Has no effect. A client certificate is always presented if one is configured."),
        ]),
        new("NATS", "nats", static options => new NatsLink(options),
        [
            Address("ADDRESS", "The address of the NATS server."),
            new("SUBJECT", "name", "The subject to publish to.")
            {
                IsRequired = true,
                Accepted = "a subject without spaces or wildcards",
                HasForm = static text => !text.Any(letter => letter is <= ' ' or '*' or '>'),
            },
            new(
                "JETSTREAM",
                Switch,
                "Waits until a JetStream stream has stored each event. If off, only connected subscribers receive events."),
            new("USERNAME", "name", "The user name for authentication."),
            Password,
            new("TOKEN", "token", "A token to use instead of a user name and password.") { IsSecret = true },
            new("USER_CREDENTIALS", "file", "A credentials file to use instead of a user name and password."),
            Tls, SkipVerify, Authority, ClientCertificate, ClientKey,
        ]),
        new("REDIS", "redis", static options => new RedisLink(options),
        [
            Address("ADDRESS", "The address of the Redis server."),
            new("KEY", "name", "The key of the hash or list that stores the events.") { IsRequired = true },
            Format,
            new("USER", "name", "The user name for authentication."),
            Password, Tls, SkipVerify, Authority, ClientCertificate, ClientKey,
        ]),
        new("POSTGRES", "postgresql", static options => new PostgresLink(options),
        [
            new("CONNECTION_STRING", "text", "The PostgreSQL connection string, including the user name and password.")
            {
                IsRequired = true,
                IsSecret = true,
                Accepted = "postgres://user:password@host/database?name=value, "
                    + $"or space-separated name=value pairs; {PostgresAddress.Names}",
                HasForm = static text => PostgresAddress.Parse(text) is not null,
            },
            new("TABLE", "name", "The table that stores the events. It is created if it does not exist.")
            {
                IsRequired = true,
                Accepted = "name or schema.name, consisting of letters, digits and _",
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
