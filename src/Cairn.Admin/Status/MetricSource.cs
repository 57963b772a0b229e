using Cairn.Client.Admin;
using Cairn.Delivery.Replication;
using Cairn.Federation.Running;
using Cairn.Http.Tracing;
using Cairn.Objects;
using Cairn.Objects.Jobs;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Memory;
using Cairn.Security.Limits;
using Cairn.Telemetry.Audit;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Status;

/// <summary>Reads how the node and its cluster are doing, when somebody asks.</summary>
/// <remarks>
/// Purpose: any number of monitors may ask. Everything comes from what the node keeps anyhow;
/// no other node is asked for its metrics. Concurrency: callers within a second share one reading.
/// </remarks>
/// <param name="requests">Counts all the time.</param>
/// <param name="store">Of this node.</param>
/// <param name="jobs">Background work.</param>
/// <param name="cluster">What is known of the nodes.</param>
/// <param name="readiness">Says what is wrong.</param>
/// <param name="time">For the age of a reading.</param>
public sealed class MetricSource(
    RequestMeter requests, ObjectStore store, ClusterJobs jobs, ClusterReport cluster, ReadinessCheck readiness, TimeProvider time)
{
    /// <summary>Drives that hang must not delay the metrics that report them.</summary>
    private static readonly TimeSpan BackupTimeout = TimeSpan.FromSeconds(1);

    private readonly BucketFigures _buckets = new(store.Usage, time);
    private readonly SharedReading<MetricReading> _shared = new();

    public RequestMeter Requests => requests;

    public required MemoryBudget Memory { get; init; }

    public Allowances? Allowances { get; init; }

    /// <summary>Tells the end of the certificate that clients see; null: there is none.</summary>
    public Func<DateTimeOffset>? CertificateEnd { get; init; }

    /// <summary>The same of the certificate that other nodes see.</summary>
    public Func<DateTimeOffset?>? ClusterCertificateEnd { get; init; }

    /// <summary>Null: requests are not recorded.</summary>
    public AuditLog? Audit { get; init; }

    /// <summary>Null: the store is no site.</summary>
    public Site? Site { get; init; }

    /// <summary>Of replication rules.</summary>
    public RemoteTargets? Targets { get; init; }

    public Task<MetricReading> ReadAsync(CancellationToken cancellationToken) => _shared.GetAsync(ReadAsync, time, cancellationToken);

    /// <summary>Reads the state of the scheduled backup; null if too few drives respond.</summary>
    public async Task<BackupReport?> ReadBackupAsync(CancellationToken cancellationToken) =>
        (await BackupReports.ReadAsync(store, time.GetUtcNow(), cancellationToken)).Value;

    private async Task<BackupReport?> TryReadBackupAsync()
    {
        try
        {
            return await ReadBackupAsync(CancellationToken.None).WaitAsync(BackupTimeout, time);
        }
        catch (Exception failure) when (failure is TimeoutException or InvalidDataException or RecordFormatException)
        {
            return null;
        }
    }

    // Without the token of a caller: the others want the answer, too. Each step has a limit of its own.
    private async Task<MetricReading> ReadAsync()
    {
        ReadinessReport ready = await readiness.RunAsync(CancellationToken.None);
        QuorumStatus quorum = await store.ReadQuorumStatusAsync(withoutOwnDrives: false, CancellationToken.None);

        ClusterStatus status = cluster.Create([jobs.Own], ready);
        StoreSpace space = store.Safety.GetSpace();
        BackupReport? backup = quorum.CanRead ? await TryReadBackupAsync() : null;
        return new MetricReading(status, ready, quorum, store.Healing.GetStatus(), ProcessReading.Take())
        {
            Requests = requests,
            Space = space,
            Keys = store.GetKeyCoverage(),
            ExpiryDelay = (time as NodeClock)?.ExpiryDelay ?? TimeSpan.Zero,
            ExpiryHeldAt = time.FindExpiryHold(),
            WaitingBytes = store.Jobs.GetWaitingBytes(),
            OverrulingFloor = (time as NodeClock)?.OverrulingFloor,
            Shortages = readiness.Resources.FindShortages(),
            Backup = backup,
            Memory = MemoryExposition.Read(Memory),
            Allowances = [.. Allowances?.All ?? []],
            Machine = MachineReading.Take(),
            Buckets = _buckets.Get(),
            CertificateEnd = CertificateEnd?.Invoke(),
            ClusterCertificateEnd = ClusterCertificateEnd?.Invoke(),
            Site = Site?.GetStatus(),
            Targets = Targets?.GetMetrics() ?? TargetMetrics.None,
            QueuedAuditBytes = Audit?.QueuedBytes,
        };
    }
}
