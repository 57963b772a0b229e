using Cairn.Client.S3;
using Cairn.Http.Hosting;
using Cairn.Sql.Pool;
using Cairn.Tables;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Configuration;

/// <summary>The validated configuration of a node's tables. The server project builds it from the settings.</summary>
public sealed record ServiceModel
{
    /// <summary>Whether the node serves tables. If it is null, a single node does and a node of a cluster does not.</summary>
    public bool? IsEnabled { get; init; }

    /// <summary>The S3 server that holds the tables, or null if the node's own store holds them.</summary>
    public S3ClientOptions? Store { get; init; }

    /// <summary>How long cairn tables keeps accepting connections after it receives the signal to stop.</summary>
    public TimeSpan LeaveTime { get; init; }

    public bool IsJsonLog { get; init; }

    public LogLevel LogLevel { get; init; }

    /// <summary>Warnings for the log about settings that have no effect.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The listen address, or null if the port stays closed. An address without a host uses the host of the S3 API.</summary>
    public ListenAddress? Rest { get; init; }

    public ListenAddress? Grpc { get; init; }

    public ListenAddress? Metrics { get; init; }

    public ListenAddress? Postgres { get; init; }

    public int PostgresConnections { get; init; }

    public bool HasPostgresSemantics { get; init; }

    /// <summary>The name of the setting for <see cref="Rest"/>, for the message that its port is in use.</summary>
    public string RestSetting { get; init; } = "";

    public string GrpcSetting { get; init; } = "";

    public string MetricsSetting { get; init; } = "";

    public string PostgresSetting { get; init; } = "";

    public CertificateFiles? Certificate { get; init; }

    /// <summary>Whether TLS is required. If tables have no certificate of their own, they use that of the S3 API.</summary>
    public bool NeedsTls { get; init; }

    /// <summary>The YAML file that was read.</summary>
    public string? File { get; init; }

    public string Bucket { get; init; } = "";

    /// <summary>The configured API keys. If there are none and the tables are not open, one key is derived from the secret.</summary>
    public IReadOnlyList<ApiKey> Keys { get; init; } = [];

    /// <summary>Whether requests are accepted without an API key.</summary>
    public bool IsOpen { get; init; }

    public string? TokenSecret { get; init; }

    /// <summary>The options of the table engine. If their node ID is empty, the host chooses one.</summary>
    public TableOptions Tables { get; init; } = new() { NodeId = "" };

    public SqlEngineOptions Engine { get; init; } = new();

    /// <summary>Returns the derived API key, or null if keys are configured or not required.</summary>
    /// <param name="rootPassword">Returns the root password of the node's own store. It is called only if there is no other secret.</param>
    public string? FindDerivedKey(Func<string> rootPassword) =>
        IsOpen || Keys.Count > 0 ? null : SecretOf(rootPassword).ApiKey;

    /// <summary>Derives the key with which cairn tables encrypts the settings of Kafka sources.</summary>
    public byte[] DeriveSourceKey() =>
        SecretOf(static () => throw new InvalidOperationException("No store is configured.")).Derive("kafka sources");

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"Tables in {Bucket}";

    internal NodeSecret SecretOf(Func<string> rootPassword) => new(SelectSecret(rootPassword));

    internal string SelectSecret(Func<string> rootPassword) => TokenSecret ?? Store?.SecretKey ?? rootPassword();
}
