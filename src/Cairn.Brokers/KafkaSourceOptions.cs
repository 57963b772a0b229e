using Cairn.Tables;
using Cairn.Tables.Topics;
using Cairn.Telemetry;
using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>The validated topic and connection settings of a source. No setting can name a file of the node.</summary>
internal sealed class KafkaSourceOptions
{
    /// <summary>This is Kafka's own limit.</summary>
    private const int MaxTopicLength = 249;

    /// <summary>These allow dozens of brokers, and dozens of certificates.</summary>
    private const int MaxTextLength = 4096, MaxPemLength = 65_536;

    /// <summary>The client's own messages have at most this many bytes.</summary>
    private const int MaxReasonLength = 512;

    /// <summary>By default, the client needs up to five minutes to notice a silent or replaced broker.</summary>
    private const int RefreshMs = 10_000;

    /// <summary>It is shorter than a request's timeout, so that the first request after an outage succeeds.</summary>
    private const int MaxReconnectBackoffMs = 1000;

    private readonly BrokerOptions _options;

    public KafkaSourceOptions(TopicAddress address)
    {
        Topic = address.Topic;
        Dictionary<string, string> values = new(address.Settings.Where(setting => setting.Value.Length > 0));
        _options = new BrokerOptions(values);
        values.TryAdd("BROKERS", "");
        string[] problems = [.. FindProblems(values)];
        if (problems.Length > 0)
        {
            throw TableException.Invalid(string.Join(' ', problems));
        }
    }

    public string Topic { get; }

    public ClientConfig Configure() => new(KafkaConnection.Configure(_options))
    {
        SslCaPem = _options[BrokerOptions.Authority],
        SslCertificatePem = _options["CLIENT_TLS_CERT"],
        SslKeyPem = _options["CLIENT_TLS_KEY"],
        AllowAutoCreateTopics = false,
        SocketConnectionSetupTimeoutMs = RefreshMs,
        TopicMetadataRefreshIntervalMs = RefreshMs,
        ReconnectBackoffMaxMs = MaxReconnectBackoffMs,
    };

    /// <summary>The result has no inner exception, because a broker's response could repeat the password.</summary>
    public TableException Translate(Error error)
    {
        if (error.Code is ErrorCode.UnknownTopicOrPart or ErrorCode.Local_UnknownTopic)
        {
            return new(TableError.NotFound, $"Kafka has no topic '{Topic}'. Check its name, or create it.");
        }

        string reason = error.Reason;
        if (_options["SASL_PASSWORD"] is { } password)
        {
            reason = reason.Replace(password, "***", StringComparison.Ordinal);
        }

        string remedy = error.Code switch
        {
            ErrorCode.TopicAuthorizationFailed => "Allow the Kafka user to read the topic.",
            ErrorCode.Local_Authentication => "Check the SASL user name, password and mechanism.",
            ErrorCode.Local_Ssl => "Check the TLS settings and the certificates.",
            ErrorCode.Local_BadMsg or ErrorCode.Local_BadCompression or ErrorCode.Local_NotImplemented =>
                "If this persists, repair the partition in Kafka, or delete its damaged records.",
            ErrorCode.Local_CritSysResource => "Give the node more memory.",
            _ => "Check the brokers, and the addresses, TLS and SASL settings of the source.",
        };
        reason = LiveText.Cut(reason, MaxReasonLength)!.TrimEnd('.');
        return new(TableError.Unavailable, $"The Kafka topic '{Topic}' cannot be read: {reason}. {remedy}");
    }

    private static string? FindProblem(string name, string value)
    {
        bool isPem = name is BrokerOptions.Authority or "CLIENT_TLS_CERT" or "CLIENT_TLS_KEY";
        int maxLength = isPem ? MaxPemLength : MaxTextLength;
        if (value.Length > maxLength || value.Contains('\0', StringComparison.Ordinal))
        {
            return $"must have at most {maxLength} characters, and no NUL character";
        }

        if (isPem)
        {
            return value.Contains("-----BEGIN ", StringComparison.Ordinal) ? null : "must be PEM text, not a path";
        }

        return name switch
        {
            "BROKERS" => BrokerRules.IsAddressList(value) ? null : "must be a comma-separated list of host:port",
            "SASL" or "TLS" or "TLS_SKIP_VERIFY" => BrokerRules.IsSwitch(value) ? null : "must be true or false",
            "SASL_MECHANISM" => BrokerRules.SaslMechanisms.Split('|').Contains(value, StringComparer.OrdinalIgnoreCase)
                ? null
                : $"must be one of {BrokerRules.SaslMechanisms}",
            "SASL_USERNAME" or "SASL_PASSWORD" => null,
            _ => "is unknown",
        };
    }

    private IEnumerable<string> FindProblems(Dictionary<string, string> values)
    {
        if (Topic is "" or "." or ".." or { Length: > MaxTopicLength }
            || !Topic.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-'))
        {
            yield return $"The name of a topic consists of 1 to {MaxTopicLength} letters, digits, '.', '_' and '-'.";
        }

        foreach ((string name, string value) in values)
        {
            if (FindProblem(name, value) is { } problem)
            {
                yield return $"The setting {name.ToLowerInvariant()} {problem}.";
            }
        }

        if (BrokerRules.LacksTls(values))
        {
            yield return $"{BrokerRules.TlsRequired}.";
        }

        if (values.ContainsKey("CLIENT_TLS_CERT") != values.ContainsKey("CLIENT_TLS_KEY"))
        {
            yield return "A client certificate needs both client_tls_cert and client_tls_key.";
        }

        bool hasPassword = values.ContainsKey("SASL_PASSWORD");
        bool hasCredentials = hasPassword && values.ContainsKey("SASL_USERNAME");
        if (!hasCredentials && (hasPassword || KafkaConnection.UsesSasl(_options)))
        {
            yield return "SASL needs both sasl_username and sasl_password.";
        }
    }
}
