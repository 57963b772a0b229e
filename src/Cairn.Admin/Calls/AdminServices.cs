using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Delivery.Replication;
using Cairn.Federation.Running;
using Cairn.Http.Calls;
using Cairn.Http.Hosting;
using Cairn.Http.Tables;
using Cairn.Objects.Formation;
using Cairn.Objects.Jobs;
using Cairn.Objects.Store;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Calls;

/// <summary>What the operations of the admin API work on.</summary>
/// <param name="Store">Buckets and objects.</param>
/// <param name="Jobs">Background work of all nodes.</param>
/// <param name="Cluster">What is known of the nodes.</param>
/// <param name="Readiness">Says what is wrong.</param>
/// <param name="Serving">This process.</param>
/// <param name="Layout">Null where nodes do not agree on a layout.</param>
public sealed record AdminServices(
    ObjectStore Store,
    ClusterJobs Jobs,
    ClusterReport Cluster,
    ReadinessCheck Readiness,
    ServingState Serving,
    LayoutAdministration? Layout)
{
    /// <summary>Asks all nodes what only they know.</summary>
    public required ClusterQuestions Questions { get; init; }

    /// <summary>Replaces master keys.</summary>
    public required MasterKeyRotation Rotation { get; init; }

    /// <summary>How the node and its cluster are doing, for monitors.</summary>
    public required MetricSource Metrics { get; init; }

    /// <summary>The verdict that recent scrapes of the metrics share.</summary>
    internal SharedReading<VerdictReport> Verdicts { get; } = new();

    /// <summary>Of replication rules.</summary>
    public required RemoteTargets Targets { get; init; }

    /// <summary>Serves trace and followed log.</summary>
    public LiveStreams Streams { get; } = new();

    /// <summary>Lets people in to the web console.</summary>
    public ConsoleSignIn? SignIn { get; init; }

    /// <summary>What the console calls the store; null: it has no name.</summary>
    public string? StoreName { get; init; }

    /// <summary>Where people reach the S3 API; null: nobody knows.</summary>
    public StoreUrl? PublicAddress { get; init; }

    /// <summary>Null: this node serves no tables.</summary>
    public TableRoutes? Tables { get; init; }

    /// <summary>Stores the objects that SQL statements write.</summary>
    public required UserUploads Uploads { get; init; }

    public required ILoggerFactory Logs { get; init; }

    /// <summary>Null: the store is no site.</summary>
    public Site? Site { get; init; }

    /// <summary>Of the store's own account; null where there is only root.</summary>
    public IdentityStore? Identities { private get; init; }

    /// <summary>Of an account; null where there is only root.</summary>
    public IdentityStore? FindIdentities(Account account) => Identities?.Of(account);
}
