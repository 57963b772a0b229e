using Cairn.Admin.Sites;
using Cairn.Admin.Sts.OpenId;
using Cairn.Client.Admin;
using Cairn.Cluster.Membership;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Http.Hosting;
using Cairn.Objects.Events;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;
using Cairn.Provisioning.Declarations;
using Cairn.S3.Settings;
using Cairn.Security.Keys;
using Cairn.Security.Ldap;
using Cairn.TablesApi.Configuration;
using Cairn.Telemetry.Audit;
using Cairn.Telemetry.Otlp;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Options;

/// <summary>The checked and frozen configuration of a node; nothing below the host reads options.</summary>
internal sealed record ServerModel
{
    /// <summary>The drives of all nodes.</summary>
    public required ClusterTopology Topology { get; init; }

    /// <summary>Which node this one is; null: by its name and addresses.</summary>
    public required string? OwnNode { get; init; }

    /// <summary>The zone of this node, or empty.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Null: all interfaces, and the port by the topology.</summary>
    public required ListenAddress? ClusterAddress { get; init; }

    /// <summary>Null: none is given.</summary>
    public required string? ClusterSecret { get; init; }

    /// <summary>Null: no certificates between nodes.</summary>
    public required string? ClusterCertificates { get; init; }

    /// <summary>Shard data is sent to other nodes unencrypted.</summary>
    public bool HasPlainShards { get; init; }

    /// <summary>Pace of gossip and failure detection.</summary>
    public required MembershipOptions Membership { get; init; }

    public required ListenAddress Address { get; init; }

    /// <summary>Where people reach the S3 API; null: by the address of each request.</summary>
    public Uri? ServerUrl { get; init; }

    /// <summary>Null: the store is no site.</summary>
    public SiteModel? Site { get; init; }

    public ImageModel Image { get; init; } = new();

    public BackupModel Backup { get; init; } = new();

    /// <summary>Null: there is no web console.</summary>
    public required ListenAddress? ConsoleAddress { get; init; }

    /// <summary>Null: metrics have no port of their own.</summary>
    public ListenAddress? MetricsAddress { get; init; }

    /// <summary>Null if the node serves no static websites.</summary>
    public ListenAddress? WebsiteAddress { get; init; }

    /// <summary>Everybody may read the metrics.</summary>
    public bool AreMetricsOpen { get; init; }

    /// <summary>Null: nothing is sent to a collector.</summary>
    public OtlpOptions? Otlp { get; init; }

    /// <summary>Null: take it from <see cref="CredentialsFile"/>, or generate it there.</summary>
    public required RootCredential? RootCredential { get; init; }

    /// <summary>The file that holds nothing but the root password; null: it came from elsewhere.</summary>
    public string? RootPasswordFile { get; init; }

    /// <summary>Null: it is not being changed.</summary>
    public string? OldRootPassword { get; init; }

    public required string CredentialsFile { get; init; }

    public bool IsCredentialsFileGiven { get; init; }

    /// <summary>Whether the node saves the keys that it derives from the root password.</summary>
    public bool HasSpareKey { get; init; }

    /// <summary>Null unless the node runs in one of Cairn's images.</summary>
    public ContainerMounts? Container { get; init; } = ContainerMounts.Own;

    /// <summary>Null: it is in a file.</summary>
    public MasterKey? MasterKey { get; init; }

    /// <summary>The value that <see cref="MasterKey"/> was parsed from. A conversion decrypts MinIO's files with it.</summary>
    internal string? MasterKeyText { get; init; }

    public ConversionMode Conversion { get; init; }

    /// <summary>If this is set, the node refuses all clients with this sentence and applies no lifecycle rules.</summary>
    public string? ClosedReason { get; init; }

    /// <summary>Whether this node's drives are inside MinIO's. The endpoints still name MinIO's, so they match on all nodes.</summary>
    public bool HasNestedDrives { get; init; }

    /// <summary>What the node offers to other nodes during and after a conversion, or null if it has had none.</summary>
    public INodeService? ConversionService { get; init; }

    public required string MasterKeyFile { get; init; }

    /// <summary>The operator has named the file: it is there, or something is wrong.</summary>
    public bool IsMasterKeyFileGiven { get; init; }

    /// <summary>Where the node remembers its drives; null: in the folder that holds them.</summary>
    public required string? StateDirectory { get; init; }

    /// <summary>The store that the operator gives up; null: none.</summary>
    public required DeploymentId? ForgottenStore { get; init; }

    /// <summary>The drained drives that are erased before the node opens its drives.</summary>
    public IReadOnlyList<DriveId> ErasedDrives { get; init; } = [];

    public string? StoreName { get; init; }

    public required string? WalDirectory { get; init; }

    /// <summary>Null: by the number of drives.</summary>
    public required int? StandardParity { get; init; }

    /// <summary>Null: by the number of drives.</summary>
    public required int? ReducedParity { get; init; }

    /// <summary>Null: plain HTTP.</summary>
    public required CertificateFiles? Certificate { get; init; }

    /// <summary>Holds further certificate authorities to trust; null: there are none.</summary>
    public string? AuthoritiesDirectory { get; init; }

    public required S3Options S3 { get; init; }

    /// <summary>What the node creates at startup, or null if nothing is declared.</summary>
    public Declaration? Init { get; init; }

    public required bool IsRootAllowed { get; init; }

    public required bool HasStartSummary { get; init; }

    /// <summary>The sentences that <see cref="MinioMode"/> adds to the log.</summary>
    public IReadOnlyList<string> MinioWarnings { get; init; } = [];

    /// <summary>As in ClusterSources.</summary>
    public required TimeSpan AutoDrainAfter { get; init; }

    /// <summary>Between being told to stop and refusing connections.</summary>
    public required TimeSpan LeaveTime { get; init; }

    public required TimeSpan DrainTimeout { get; init; }

    /// <summary>From the end of a complete check of a drive to the next; zero: none; null: automatic.</summary>
    public required TimeSpan? ScrubPeriod { get; init; }

    /// <summary>How many bytes the check of a drive may read in a second, or null for no limit.</summary>
    public required long? ScrubBytesPerSecond { get; init; }

    /// <summary>The share of background work at the start, in percent.</summary>
    public required int BackgroundShare { get; init; }

    public required MemoryLimit Memory { get; init; }

    public required int WaitPercent { get; init; }

    /// <summary>Null: no audit log.</summary>
    public required AuditOptions? Audit { get; init; }

    /// <summary>Whose users may have temporary keys.</summary>
    public required IReadOnlyList<OpenIdOptions> OpenId { get; init; }

    public required IReadOnlyList<IEventTarget> EventTargets { get; init; }

    /// <summary>Null: no directory vouches for users.</summary>
    public LdapOptions? Ldap { get; init; }

    /// <summary>Null: this node serves no tables.</summary>
    public ServiceModel? Tables { get; init; }

    /// <summary>The clocks of the machine. No setting changes them; tests replace them to make the time jump.</summary>
    public TimeProvider MachineTime { get; init; } = TimeProvider.System;

    /// <summary>No setting changes it; tests turn it off to choose the moments at which the rules apply.</summary>
    public bool SchedulesLifecycle { get; init; } = true;

    public required bool IsJsonLog { get; init; }

    public required LogLevel LogLevel { get; init; }

    /// <summary>What was set and has no effect, as sentences for the log.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>Each setting with its origin, for the admin API.</summary>
    public IReadOnlyList<SettingReport> Settings { get; init; } = [];

    /// <summary>Returns the folder of one of this node's drives.</summary>
    public string GetDrivePath(Endpoint drive) =>
        HasNestedDrives ? NestedDrive.PathIn(NestedDrive.FindRoot(drive.Path) ?? drive.Path) : drive.Path;
}
