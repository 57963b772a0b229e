using Cairn.Client.S3;
using Cairn.Http.Hosting;
using Cairn.Sql.Workers;
using Cairn.Tables;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Configuration;

/// <summary>The checked and frozen configuration of a node's tables.</summary>
public sealed record ServiceModel
{
    /// <summary>Null: a single node serves tables, and a node of a cluster does not.</summary>
    public bool? IsEnabled { get; init; }

    /// <summary>Null: the node's own store holds the tables.</summary>
    public S3ClientOptions? Store { get; init; }

    /// <summary>Between being told to stop and refusing connections, for cairn tables.</summary>
    public TimeSpan LeaveTime { get; init; }

    public bool IsJsonLog { get; init; }

    public LogLevel LogLevel { get; init; }

    /// <summary>What was set and has no effect, as warnings for the log.</summary>
    internal IReadOnlyList<string> Ignored { get; init; } = [];

    internal IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Null: this port stays closed. Without a host it is on that of the S3 API.</summary>
    internal ListenAddress? Rest { get; init; }

    internal ListenAddress? Grpc { get; init; }

    internal ListenAddress? Metrics { get; init; }

    internal CertificateFiles? Certificate { get; init; }

    /// <summary>The node needs a certificate, and takes that of the S3 API if tables have none.</summary>
    internal bool NeedsTls { get; init; }

    /// <summary>The YAML file that was read.</summary>
    internal string? File { get; init; }

    public string Bucket { get; init; } = "";

    /// <summary>Empty: one key is derived from the secret, unless the tables are open.</summary>
    internal IReadOnlyList<ApiKey> Keys { get; init; } = [];

    /// <summary>No key is asked for.</summary>
    internal bool IsOpen { get; init; }

    internal string? TokenSecret { get; init; }

    /// <summary>An empty node id means that the host chooses one.</summary>
    internal TableOptions Tables { get; init; } = new() { NodeId = "" };

    internal SqlEngineOptions Engine { get; init; } = new();

    /// <summary>The API key of a node that names none; null if keys are named, or if none is asked for.</summary>
    /// <param name="rootPassword">Gives the root password of the node's own store, if that is needed.</param>
    public string? FindDerivedKey(Func<string> rootPassword) =>
        IsOpen || Keys.Count > 0 ? null : SecretOf(rootPassword).ApiKey;

    internal NodeSecret SecretOf(Func<string> rootPassword) => new(TokenSecret ?? Store?.SecretKey ?? rootPassword());
}
