using Cairn.Brokers;
using Cairn.Delivery.Events;
using Cairn.Http.Calls;
using Cairn.Objects.Events;

namespace Cairn.Server.Options;

/// <summary>The settings of the brokers and databases that receive events. They have the same names as in MinIO.</summary>
internal static class BrokerSettings
{
    private const string Switch = "on|off";
    private const string Enable = "ENABLE";

    private static readonly Setting Tls = Row("TLS", Switch, "Encrypts the connection with TLS.");
    private static readonly Setting SkipVerify = Row("TLS_SKIP_VERIFY", Switch, "Accepts any server certificate. Insecure.");
    private static readonly Setting Password = Row("PASSWORD", "password", "The password for authentication.") with { IsSecret = true };
    private static readonly Setting ClientCertificate = Row("CLIENT_CERT", "file", "The client certificate, in PEM format.");
    private static readonly Setting ClientKey = Row("CLIENT_KEY", "file", "The client certificate's private key, in PEM format.");

    private static readonly Setting Authority =
        Row("CERT_AUTHORITY", "file", "CA certificates to trust instead of the system's, in PEM format.");

    private static readonly Setting Format =
        Row("FORMAT", "namespace|access", "Keeps only the latest event of each object (namespace, the default) or all events (access).");

    private static readonly (BrokerKind Kind, string Start, Setting[] Settings)[] Kinds =
    [
        Define(BrokerKind.Amqp, "AMQP",
        [
            Row("URL", "url", "The URL of the AMQP 0-9-1 broker, including the user name and password.") with
            {
                IsRequired = true,
                IsSecret = true,
                Accepted = "amqp://user:password@host:port/vhost, or amqps://...",
                IsValid = static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "amqp" or "amqps",
            },
            Row(
                "EXCHANGE",
                "name",
                "The exchange to publish to. It is created if it does not exist. If unset, the routing key is the name of a queue."),
            Row("EXCHANGE_TYPE", "type", "The exchange type. The default is direct."),
            Row("ROUTING_KEY", "key", "The routing key for all messages."),
            Row("DURABLE", Switch, "Makes the exchange survive a restart of the broker."),
            Row("AUTO_DELETED", Switch, "Deletes the exchange when its last binding is removed."),
            Row("MANDATORY", Switch, "Resends an event that could not be routed to any queue. On by default."),
            Row("DELIVERY_MODE", "0|1|2", "The AMQP delivery mode. With 2, the default, the broker writes messages to disk."),
            Authority, ClientCertificate, ClientKey,
        ]),
        Define(BrokerKind.Kafka, "KAFKA",
        [
            Address("BROKERS", "A comma-separated list of Kafka brokers.") with { IsValid = BrokerRules.IsAddressList },
            Row("TOPIC", "name", "The topic to publish to.") with { IsRequired = true },
            Row("SASL", Switch, "Authenticates with a user name and password. On by default if a user name is set."),
            Row("SASL_USERNAME", "name", "The user name for authentication."),
            Password with { Name = "SASL_PASSWORD" },
            Row(
                "SASL_MECHANISM",
                BrokerRules.SaslMechanisms,
                "The SASL mechanism: PLAIN (the default), or SCRAM with SHA-256 or SHA-512."),
            Tls, SkipVerify, Authority,
            ClientCertificate with { Name = "CLIENT_TLS_CERT" },
            ClientKey with { Name = "CLIENT_TLS_KEY" },
            Row("TLS_CLIENT_AUTH", "number", "Has no effect. A client certificate is always presented if one is configured."),
        ]),
        Define(BrokerKind.Nats, "NATS",
        [
            Address("ADDRESS", "The address of the NATS server."),
            Row("SUBJECT", "name", "The subject to publish to.") with
            {
                IsRequired = true,
                Accepted = "a subject without spaces or wildcards",
                IsValid = static text => !text.Any(letter => letter is <= ' ' or '*' or '>'),
            },
            Row(
                "JETSTREAM",
                Switch,
                "Waits until a JetStream stream has stored each event. If off, only connected subscribers receive events."),
            Row("USERNAME", "name", "The user name for authentication."),
            Password,
            Row("TOKEN", "token", "A token to use instead of a user name and password.") with { IsSecret = true },
            Row("USER_CREDENTIALS", "file", "A credentials file to use instead of a user name and password."),
            Tls, SkipVerify, Authority, ClientCertificate, ClientKey,
        ]),
        Define(BrokerKind.Redis, "REDIS",
        [
            Address("ADDRESS", "The address of the Redis server."),
            Row("KEY", "name", "The key of the hash or list that stores the events.") with { IsRequired = true },
            Format,
            Row("USER", "name", "The user name for authentication."),
            Password, Tls, SkipVerify, Authority, ClientCertificate, ClientKey,
        ]),
        Define(BrokerKind.Postgres, "POSTGRES",
        [
            Row("CONNECTION_STRING", "text", "The PostgreSQL connection string, including the user name and password.") with
            {
                IsRequired = true,
                IsSecret = true,
                Accepted = "postgres://user:password@host/database?name=value, "
                    + $"or space-separated name=value pairs; {PostgresAddress.Names}",
                IsValid = static text => PostgresAddress.Parse(text) is not null,
            },
            Row("TABLE", "name", "The table that stores the events. It is created if it does not exist.") with
            {
                IsRequired = true,
                Accepted = "name or schema.name, consisting of letters, digits and _",
                IsValid = static text => PostgresAddress.QuoteTable(text) is not null,
            },
            Format,
        ]),
    ];

    public static IEnumerable<Setting> All => Kinds.SelectMany(kind => kind.Settings);

    /// <summary>Validates the settings and creates the enabled targets, without connecting to them.</summary>
    /// <param name="options">The settings of the server.</param>
    /// <param name="refuse">Receives a message for each problem. No message contains a value.</param>
    public static IEnumerable<IEventTarget> Read(ServerOptions options, Action<string> refuse)
    {
        string region = options[ServerSettings.Region] ?? ApiOptions.DefaultRegion;
        foreach ((BrokerKind kind, string start, Setting[] settings) in Kinds)
        {
            foreach (IGrouping<string, (Setting Setting, string Value)> target in options.FindAll(settings))
            {
                Dictionary<string, string> values = target.DistinctBy(pair => pair.Setting)
                    .ToDictionary(pair => pair.Setting.Name[start.Length..], pair => pair.Value);
                string? ValueOf(Setting setting) => values.GetValueOrDefault(setting.Name[start.Length..]);
                void Refuse(Setting setting, string found) => refuse(setting.FormatProblem(found, setting.EnvironmentName + target.Key));

                // A target without an address is skipped, because an unknown variable of another product can look like one.
                string? enable = values.GetValueOrDefault(Enable);
                if (enable?.ToLowerInvariant() is "off" or "false" || (enable ?? ValueOf(settings[0])) is null)
                {
                    continue;
                }

                string id = target.Key.Length == 0 ? "_" : target.Key[1..];
                if (!EventWebhook.IsId(id))
                {
                    Refuse(settings[0], $"a target name can have at most {EventWebhook.LongestId} characters: letters, digits, _ and -");
                }

                bool lacksTls = BrokerRules.LacksTls(values);
                foreach (Setting row in settings)
                {
                    if (!Accepts(row, ValueOf(row)))
                    {
                        Refuse(row, "the value is missing or invalid");
                    }
                    else if (lacksTls && row.Name == start + Tls.Name)
                    {
                        Refuse(row, BrokerRules.TlsRequired);
                    }
                }

                string[] secrets = [.. settings.Where(setting => setting.IsSecret).Select(ValueOf).OfType<string>()];
                yield return kind.CreateTarget(id.ToLowerInvariant(), values, secrets, region);
            }
        }
    }

    /// <summary>Gives the rows of one kind their full names and aliases, and adds ENABLE. The first row must be the address.</summary>
    private static (BrokerKind Kind, string Start, Setting[] Settings) Define(BrokerKind kind, string variable, Setting[] rows)
    {
        string start = $"NOTIFY_{variable}_";
        string arns =
            $" Receives the events for arn:minio:sqs::_:{kind.Name}. Variables ending in _NAME configure arn:minio:sqs::NAME:{kind.Name}.";
        Setting[] settings = rows
            .Append(Row(Enable, Switch, "Enables this target. On by default if the target has an address."))
            .Select((row, index) => row with
            {
                Name = start + row.Name,
                Description = index == 0 ? row.Description + arns : row.Description,
                Aliases = ["MINIO_" + start + row.Name, "RUSTFS_" + start + row.Name],
                IsRepeatable = true,
            })
            .ToArray();
        return (kind, start, settings);
    }

    /// <summary>Creates a row with a short name. The value name "file" requires a file that exists, and "a|b" lists the choices.</summary>
    private static Setting Row(string name, string valueName, string description)
    {
        string accepted = FindChoices(valueName) is { } choices ? string.Join(", ", choices) : "any text";
        return new Setting(name, valueName, description, valueName == "file" ? "a readable file" : accepted);
    }

    private static Setting Address(string name, string description) =>
        new(name, "host:port", description, "host:port") { IsRequired = true, IsValid = BrokerRules.IsAddress };

    private static string[]? FindChoices(string valueName) =>
        valueName.Contains('|', StringComparison.Ordinal) ? valueName.Split('|') : null;

    private static bool Accepts(Setting setting, string? value)
    {
        if (value is null)
        {
            return !setting.IsRequired;
        }

        return setting.IsValid?.Invoke(value) ?? setting.ValueName switch
        {
            "file" => File.Exists(value),
            Switch => BrokerRules.IsSwitch(value),
            _ => FindChoices(setting.ValueName)?.Contains(value, StringComparer.OrdinalIgnoreCase) ?? true,
        };
    }
}
