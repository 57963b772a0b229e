using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Objects.Caching;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Recoding;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Gives back the space of the extra parity that versions got while drives were offline, slow or full.</summary>
/// <remarks>
/// Steps: (1) A partition becomes due when this node writes or heals such a version, and at a start, unless the previous
/// run is known to have left no work. (2) Wait until the partition has been healthy at two checks. (3) Announce it, if
/// another node owns it. (4) Otherwise scan it, and re-encode what the scan finds. (5) Retry the versions that failed.
/// Invariants: the node with the drive at position 0 owns a partition, so that no version is copied twice.
/// Failure: ExtraParityState remembers that work is left, but not where, so all partitions are then due after a start.
/// Concurrency: any caller.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class ExtraParityWatch
{
    /// <summary>Begins an announcement, which is sent like the name of a changed record. Older releases ignore it.</summary>
    public const string NewsPrefix = "!parity/";

    /// <summary>The job rests this many times as long as it has listed, which bounds its cost in a large store.</summary>
    private const int RestFactor = 20;

    /// <summary>With the longest keys, this many versions take 1 MB.</summary>
    private const int MaxRetries = 1000;

    /// <summary>An announcement stays unconfirmed while any node is offline, and each repetition causes listings.</summary>
    private const int MaxAnnouncements = 3;

    /// <summary>A drive that flaps, and the next node of a rolling restart, usually go away again within this time.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private static readonly Backoff VersionBackoff = new(Period, TimeSpan.FromMinutes(15));

    /// <summary>An interrupted listing starts from the beginning, so one that keeps failing is repeated rarely.</summary>
    private static readonly Backoff ListingBackoff = new(Period, TimeSpan.FromDays(1));

    private readonly StoreEngine _engine;
    private readonly VersionRequirement _requirement;
    private readonly ICachePeers? _peers;
    private readonly ExtraParityState _state;
    private readonly ExtraParityRetries _retries = new(MaxRetries);
    private readonly Recoder _recoder;
    private readonly Job _job;
    private readonly WantedJob _run;
    private readonly Lock _gate = new();
    private readonly HashSet<int> _due = [];
    private HashSet<int> _healthy = [];
    private bool _isRecalled;
    private int _announcements;
    private int _failedListings;
    private int _failedRetries;
    private long _retriedAt;
    private volatile string? _problem;

    public ExtraParityWatch(StoreEngine engine, VersionRequirement requirement, ICachePeers? peers, IReadOnlyList<DriveBay> bays)
    {
        _engine = engine;
        _requirement = requirement;
        _peers = peers;
        _state = new ExtraParityState(engine, bays);
        _recoder = new Recoder(engine);
        _job = engine.Jobs.Add("re-encode");
        _job.Measure = () => _problem is { } problem ? new JobProgress(null, null, $"another attempt: {problem}") : default;
        _run = new WantedJob(engine.Background, _job, StepAsync);
        engine.SuspectExtraParity = Suspect;
    }

    /// <summary>A partition is due or is being scanned, or a version waits for another attempt.</summary>
    public bool IsBusy => _run.IsRunning;

    /// <summary>Resumes the work that the previous run may have left.</summary>
    public void Start()
    {
        // If writes need every drive, no data gets extra parity.
        if (_engine.Partitions[0].Quorums.Tolerance > 0)
        {
            _run.Want();
        }
    }

    /// <summary>Takes the announcement of another node. It ignores a malformed one.</summary>
    public void Receive(string news)
    {
        byte[] bits = new byte[PartitionFilter.Size];
        if (Convert.TryFromBase64Chars(news.AsSpan(NewsPrefix.Length), bits, out _))
        {
            AddDue(FindOwn().Where(index => (bits[index / 8] & (1 << (index % 8))) != 0));
        }
    }

    private static bool IsOwn(Partition partition) => partition.Drives[0].Members[0].Drive.IsOwn;

    private IEnumerable<int> FindOwn() => _engine.Partitions.Where(IsOwn).Select(partition => partition.Index);

    // (1)
    private void Suspect(RegisterKey key, ReadOnlyMemory<byte> body)
    {
        if (_recoder.HasExtraParity(key, body))
        {
            AddDue([StoreLayout.PartitionOf(key)]);
        }
    }

    private void AddDue(IEnumerable<int> partitions)
    {
        lock (_gate)
        {
            _due.UnionWith(partitions);
            if (_due.Count > 0)
            {
                _state.Report(isDue: true);
            }
        }

        _run.Want();
    }

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        if (!_isRecalled)
        {
            await RecallAsync(stopping);
            _isRecalled = true;
        }

        if (_engine.Drives.Any(IsFull))
        {
            await _engine.Usages.RefreshAsync(stopping);
        }

        StorePlacement placement = _engine.Placement;
        bool[] isHealthy = [.. placement.Drives.Select(IsHealthy)];
        ExtraParityPass pass = new(_engine, _requirement, _job, _retries);
        await ProcessAsync(pass, TakeReady(placement, isHealthy), stopping);
        await RetryAsync(pass, index => IsHealthy(placement.Partitions[index], isHealthy), stopping);
        lock (_gate)
        {
            bool isDone = _due.Count == 0 && _retries.Count == 0;
            _problem = isDone ? null : pass.Problem ?? _problem;
            if (isDone)
            {
                _state.Report(isDue: false);
            }

            TimeSpan rest = pass.ListingTime * RestFactor;
            TimeSpan backoff = ListingBackoff.After(_failedListings);
            TimeSpan pause = rest > backoff ? rest : backoff;
            return !isDone || rest > Period ? pause : null;
        }
    }

    // (1)
    private async ValueTask RecallAsync(CancellationToken stopping)
    {
        bool? isDue = await _state.ReadAsync(stopping);
        if (isDue == true)
        {
            AddDue(Enumerable.Range(0, StoreLayout.PartitionCount));
        }
        else if (isDue is null)
        {
            // An older release may have healed this node's drives. The state stays unknown until they are scanned.
            lock (_gate)
            {
                _due.UnionWith(_engine.Partitions.Where(HasOwnDrive).Select(partition => partition.Index));
            }
        }

        static bool HasOwnDrive(Partition partition) => partition.Drives.Any(replica => replica.Members[0].Drive.IsOwn);
    }

    // (2)
    private Partition[] TakeReady(StorePlacement placement, bool[] isHealthy)
    {
        lock (_gate)
        {
            HashSet<int> healthy = [.. _due.Where(index => IsHealthy(placement.Partitions[index], isHealthy))];
            int[] ready = [.. healthy.Intersect(_healthy).Order()];
            _due.ExceptWith(ready);
            healthy.ExceptWith(ready);
            _healthy = healthy;
            return [.. ready.Select(index => placement.Partitions[index])];
        }
    }

    private async ValueTask ProcessAsync(ExtraParityPass pass, Partition[] ready, CancellationToken stopping)
    {
        Partition[] own = Array.FindAll(ready, IsOwn);
        Partition[] others = [.. ready.Except(own)];
        try
        {
            if (others.Length > 0 && await TryAnnounceAsync(others, stopping)) // (3)
            {
                others = [];
            }

            if (own.Length > 0) // (4)
            {
                bool isListed = await pass.TryRunAsync(own, stopping);
                _failedListings = isListed ? 0 : _failedListings + 1;
                own = isListed ? [] : own;
            }
        }
        finally
        {
            lock (_gate)
            {
                _due.UnionWith(own.Concat(others).Select(partition => partition.Index));
            }
        }
    }

    /// <returns>False if the announcement must be repeated.</returns>
    private async ValueTask<bool> TryAnnounceAsync(Partition[] partitions, CancellationToken stopping)
    {
        PartitionFilter filter = PartitionFilter.Of(partitions.Select(partition => partition.Index));
        bool isConfirmed = _peers is null
            || await _peers.TryForgetAsync(NewsPrefix + Convert.ToBase64String(filter.Bits.Span), stopping);
        _announcements = isConfirmed ? 0 : (_announcements + 1) % MaxAnnouncements;
        return _announcements == 0;
    }

    // (5)
    private async ValueTask RetryAsync(ExtraParityPass pass, Func<int, bool> isHealthy, CancellationToken stopping)
    {
        TimeProvider time = _engine.Environment.Time;
        RepairTicket[] versions = _retries.Find(isHealthy);
        if (versions.Length == 0 || (_failedRetries > 0 && time.GetElapsedTime(_retriedAt) < VersionBackoff.After(_failedRetries)))
        {
            return;
        }

        AddDue(await pass.RetryAsync(versions, stopping));
        _retriedAt = time.GetTimestamp();
        _failedRetries = _retries.Count == 0 ? 0 : _failedRetries + 1;
    }

    private static bool IsHealthy(Partition partition, bool[] isHealthy) =>
        partition.Layout.CodeChange is null
        && partition.FindMarked(isHealthy) == partition.All
        && !partition.Drives.Any(replica => replica.IsJoint);

    // Healing goes first, because it restores redundancy.
    private bool IsHealthy(DriveHandle drive) =>
        drive is { State: DriveState.Online, Timing.IsAside: false } && !IsFull(drive) && !_engine.Tombstones.IsCatchingUp(drive);

    private bool IsFull(DriveHandle drive) => _engine.Usages.Find(drive) is { IsFull: true };
}
