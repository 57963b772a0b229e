using Cairn.Drives;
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
/// Steps: (1) A partition becomes due when this node writes or heals such a version. The partitions that this node owns
/// also become due whenever a drive comes or goes. (2) Wait until the partition has been healthy at two checks.
/// (3) Announce it, if another node owns it. (4) Otherwise scan it, and re-encode what the scan finds.
/// Invariants: the node with the drive at position 0 owns a partition, so that no version is copied twice.
/// Failure: nothing is stored. A node that crashes, or that is upgraded from a release without this job, makes its
/// drives go and come, so all nodes scan for whatever it has written.
/// Concurrency: any caller.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class ExtraParityWatch
{
    /// <summary>Begins an announcement, which is sent like the name of a changed record. Older releases ignore it.</summary>
    public const string NewsPrefix = "!parity/";

    /// <summary>The job rests this many times as long as it has listed, which bounds its cost in a large store.</summary>
    private const int RestFactor = 20;

    /// <summary>A drive that flaps, and the next node of a rolling restart, usually go away again within this time.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private static readonly Backoff Retries = new(Period, TimeSpan.FromMinutes(15));

    private readonly StoreEngine _engine;
    private readonly VersionRequirement _requirement;
    private readonly ICachePeers? _peers;
    private readonly Recoder _recoder;
    private readonly Job _job;
    private readonly WantedJob _run;
    private readonly Lock _gate = new();
    private readonly HashSet<int> _due = [];
    private HashSet<int> _healthy = [];
    private bool _areOwnDue;
    private int _failures;
    private volatile string? _problem;

    public ExtraParityWatch(StoreEngine engine, VersionRequirement requirement, ICachePeers? peers)
    {
        _engine = engine;
        _requirement = requirement;
        _peers = peers;
        _recoder = new Recoder(engine);
        _job = engine.Jobs.Add("re-encode");
        _job.Measure = () => _problem is { } problem ? new JobProgress(null, null, $"another attempt: {problem}") : default;
        _run = new WantedJob(engine.Background, _job, StepAsync);
        engine.SuspectExtraParity = Suspect;
    }

    /// <summary>A partition is due, or is being scanned.</summary>
    public bool IsBusy => _run.IsRunning;

    // (1)
    public void OnDriveChanged()
    {
        // If writes need every drive, no data gets extra parity.
        if (_engine.Partitions[0].Quorums.Tolerance == 0)
        {
            return;
        }

        lock (_gate)
        {
            _areOwnDue = true;
        }

        _run.Want();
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
        }

        _run.Want();
    }

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        Partition[] ready = await TakeReadyAsync(stopping);
        Partition[] own = Array.FindAll(ready, IsOwn);
        IEnumerable<int> unfinished = ready.Select(partition => partition.Index);
        TimeSpan rest = TimeSpan.Zero;
        try
        {
            if (_peers is not null && own.Length < ready.Length) // (3)
            {
                PartitionFilter others = PartitionFilter.Of(ready.Except(own).Select(partition => partition.Index));
                await _peers.TryForgetAsync(NewsPrefix + Convert.ToBase64String(others.Bits.Span), stopping);
            }

            if (own.Length == 0)
            {
                unfinished = [];
            }
            else // (4)
            {
                ExtraParityPass pass = new(_engine, _requirement, _job);
                unfinished = await pass.RunAsync(own, stopping);
                _problem = pass.Problem;
                _failures = pass.Problem is null ? 0 : _failures + 1;
                rest = pass.ListingTime * RestFactor;
            }
        }
        finally
        {
            lock (_gate)
            {
                _due.UnionWith(unfinished);
            }
        }

        lock (_gate)
        {
            TimeSpan pause = rest > Retries.After(_failures) ? rest : Retries.After(_failures);
            return _due.Count > 0 || rest > Period ? pause : null;
        }
    }

    // (2)
    private async ValueTask<Partition[]> TakeReadyAsync(CancellationToken stopping)
    {
        if (_engine.Drives.Any(IsFull))
        {
            await _engine.Usages.RefreshAsync(stopping);
        }

        StorePlacement placement = _engine.Placement;
        bool[] isHealthy = [.. placement.Drives.Select(IsHealthy)];
        lock (_gate)
        {
            if (_areOwnDue)
            {
                _areOwnDue = false;
                _due.UnionWith(FindOwn());
            }

            HashSet<int> healthy = [.. _due.Where(index => IsHealthy(placement.Partitions[index], isHealthy))];
            int[] ready = [.. healthy.Intersect(_healthy).Order()];
            _due.ExceptWith(ready);
            healthy.ExceptWith(ready);
            _healthy = healthy;
            return [.. ready.Select(index => placement.Partitions[index])];
        }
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
