using Cairn.Client.Admin;
using Cairn.Delivery.Replication;
using Cairn.Federation.Reporting;
using Cairn.Http.Tracing;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Usage;
using Cairn.Primitives.Resources;
using Cairn.Security.Limits;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Status;

/// <summary>A node and its cluster at one moment, as the node sees them.</summary>
/// <param name="Cluster">Nodes, drives, layout, and the background work of this node.</param>
/// <param name="Readiness">Whether requests are welcome, and what is wrong.</param>
/// <param name="Quorum">Whether reads and writes find their drives.</param>
/// <param name="Healing">What is missing, and being replaced.</param>
/// <param name="Process">This process.</param>
public sealed record MetricReading(
    ClusterStatus Cluster, ReadinessReport Readiness, QuorumStatus Quorum, HealStatus Healing, ProcessReading Process)
{
    private readonly Dictionary<string, DriveHealStatus> _healing = Healing.Drives.ToDictionary(drive => drive.Drive.ToString());

    /// <summary>Requests of this node.</summary>
    public required RequestMeter Requests { get; init; }

    public MemoryReport? Memory { get; init; }

    public IReadOnlyList<Allowance> Allowances { get; init; } = [];

    /// <summary>The sizes and locations of the drives of all nodes.</summary>
    public StoreSpace Space { get; init; } = new();

    public MachineReading? Machine { get; init; }

    /// <summary>Null: the store does not keep the sizes of buckets, or cannot read them now.</summary>
    public IReadOnlyList<BucketUsage>? Buckets { get; init; }

    /// <summary>The buckets whose sizes are known.</summary>
    public IEnumerable<(string Name, UsageTotals Totals)> CountedBuckets =>
        (Buckets ?? []).Where(bucket => bucket.Totals is not null).Select(bucket => (bucket.Bucket.Name, bucket.Totals!.Value));

    /// <summary>The sum of all buckets; null unless all are known.</summary>
    public UsageTotals? Stored =>
        Buckets?.Aggregate((UsageTotals?)new UsageTotals(), (sum, bucket) => bucket.Totals is { } totals ? sum?.Plus(totals) : null);

    /// <summary>The end of the certificate that clients see; null: there is none.</summary>
    public DateTimeOffset? CertificateEnd { get; init; }

    /// <summary>The same of the certificate that other nodes see.</summary>
    public DateTimeOffset? ClusterCertificateEnd { get; init; }

    /// <summary>Audit records that wait for their receiver, in bytes; null: there is no queue.</summary>
    public long? QueuedAuditBytes { get; init; }

    /// <summary>The targets of replication rules.</summary>
    public TargetMetrics Targets { get; init; } = TargetMetrics.None;

    /// <summary>The resources that this node has run out of, or is about to run out of.</summary>
    public IReadOnlyList<ResourceShortage> Shortages { get; init; } = [];

    /// <summary>The master keys that stored objects need and this node lacks.</summary>
    public MasterKeyCoverage Keys { get; init; } = MasterKeyCoverage.Complete;

    /// <summary>How far the time by which locks end and data expires lags behind, after a step of the clock.</summary>
    public TimeSpan ExpiryDelay { get; init; }

    /// <summary>The store's recorded time, if the clock is so far ahead of it that expiry waits for an operator.</summary>
    public DateTimeOffset? ExpiryHeldAt { get; init; }

    /// <summary>By bucket, the expired bytes that this node has kept because a replication target lacks them.</summary>
    public IReadOnlyDictionary<string, long> WaitingBytes { get; init; } = new Dictionary<string, long>();

    /// <summary>The later time that the store uses because the clock is behind it, or null.</summary>
    public DateTimeOffset? OverrulingFloor { get; init; }

    /// <summary>It takes a question to every node, so it is filled in only for the monitors that show it.</summary>
    public VerdictReport? Verdict { get; init; }

    /// <summary>Null if the status of the scheduled backup could not be read.</summary>
    public BackupReport? Backup { get; init; }

    /// <summary>Null: the store is no site.</summary>
    public SiteStatus? Site { get; init; }

    /// <summary>What the layout calls the node that tells.</summary>
    public string Node => Cluster.AnsweredBy;

    /// <summary>The node that tells.</summary>
    public NodeStatus? Own => Cluster.Nodes.FirstOrDefault(node => node.Name == Node);

    /// <summary>All drives, each with its node.</summary>
    public IEnumerable<(NodeStatus Node, DriveStatus Drive)> Drives =>
        Cluster.Nodes.SelectMany(node => node.Drives, (node, drive) => (node, drive));

    /// <summary>This node's calls to a drive.</summary>
    public DriveCallCounts CallsOf(DriveStatus drive) => _healing.GetValueOrDefault(drive.Id)?.Calls ?? default;

    /// <summary>Adds up the drives that report their size. Each file system counts once.</summary>
    public CapacityReport ComputeCapacity(DateTimeOffset now)
    {
        (long raw, long free) = DriveSpace.Sum(Space.Drives.Values);
        long used = raw - free;
        double share = CodeChangeReports.GetDataShare(Cluster.Layout);
        return new CapacityReport((long)(raw * share), (long)(used * share), raw, used)
        {
            AsOf = now,
            Missing = [.. Drives.Where(pair => pair.Drive.FreeBytes is null).Select(pair => pair.Node.Name).Distinct()],
        };
    }
}
