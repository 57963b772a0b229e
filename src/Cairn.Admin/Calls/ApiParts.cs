using System.Reflection;
using Cairn.Admin.Status;
using Cairn.Admin.Sts.OpenId;
using Cairn.Federation.Running;
using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Hosting;
using Cairn.Http.Tables;
using Cairn.Objects.Store;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.S3.Settings;
using Cairn.Security.Identities;
using Cairn.Security.Ldap;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Calls;

/// <summary>What the HTTP surfaces of a node are made of.</summary>
public sealed record ApiParts
{
    public required S3Options Options { get; init; }

    public required ObjectStore Store { get; init; }

    public required CredentialDirectory Credentials { get; init; }

    /// <summary>The node among others.</summary>
    public required ClusterSources Cluster { get; init; }

    /// <summary>The memory budget of the node.</summary>
    public MemoryBudget Memory { get; init; } = MemoryBudget.CreateAmple(TimeProvider.System);

    /// <summary>The node's bounded resources.</summary>
    public NodeResources Resources { get; init; } = new();

    public ServingState Serving { get; init; } = new();

    /// <summary>Whose users may have temporary keys.</summary>
    public IReadOnlyList<OpenIdOptions> OpenId { get; init; } = [];

    /// <summary>The directory whose users may have them, too; null: there is none.</summary>
    public LdapSignIn? Ldap { get; init; }

    /// <summary>Null: requests are not recorded.</summary>
    public AuditLog? Audit { get; init; }

    /// <summary>Everybody may read the metrics.</summary>
    public bool AreMetricsOpen { get; init; }

    /// <summary>Tells the end of the certificate that clients see; null: there is none.</summary>
    public Func<DateTimeOffset>? CertificateEnd { get; init; }

    /// <summary>Where people reach the S3 API: links to objects begin with it. Null: there are no such links.</summary>
    public StoreUrl? PublicAddress { get; init; }

    /// <summary>What the console calls the store; null: it has no name.</summary>
    public string? StoreName { get; init; }

    /// <summary>Log, settings and mounts of the node; null where no host tells them.</summary>
    public NodeSetup? Setup { get; init; }

    /// <summary>Holds the files of the web console's page; null: there are none.</summary>
    public Assembly? ConsolePage { get; init; }

    /// <summary>Null: this node serves no tables.</summary>
    public TableRoutes? Tables { get; init; }

    /// <summary>If it is null, credentials that were vended to a user are refused.</summary>
    public TableNameLookup? FindTableNameAsync { get; init; }

    /// <summary>Null: the store is no site.</summary>
    public Site? Site { get; init; }

    /// <summary>As SiteModel.IsStatusOpen.</summary>
    public bool IsSiteStatusOpen { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Checks the dates of signatures. If it is null, they are compared with <see cref="Time"/>.</summary>
    public SignatureClock? SignatureClock { get; init; }

    public required ILoggerFactory Logs { get; init; }
}
