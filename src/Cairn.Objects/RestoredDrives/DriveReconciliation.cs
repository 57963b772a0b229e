using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Local;
using Cairn.Drives.Records;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Remedies;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Brings a drive whose history is broken back in line with the store, or says why it cannot.</summary>
/// <remarks>
/// Steps: (1) an outdated drive is pruned, after which healing rebuilds it; (2) an accepted drive is merged with the
/// others; (3) retained shards and copies of former positions return to their values, and the rest are freed.
/// Invariants: (1) and (3) take the absence of a value as proof of its deletion. They therefore need a read quorum of
/// sound drives, and wait while any drive is accepted.
/// Failure: the drive records durably which steps are due, and each step can be repeated.
/// See: docs/design/restored-drives.md.
/// </remarks>
internal sealed class DriveReconciliation(StoreEngine engine, MarkExchange marks, Healer healer, DriveBay bay)
{
    private const string WentBack = "went back in time, as after a restore from a snapshot";

    // Pruning that fails this often, although all drives respond, has met a key without a quorum.
    private const int MaxFailedPrunings = 5;

    // A pass that does not finish the work may have read whole drives, so such passes get a fifth of the time.
    private const int RestFactor = 4;

    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8));

    private readonly DriveHandle _target = engine.HandleOf(bay.Id);
    private Job? _job;
    private WantedJob? _run;
    private int _attempts;
    private int _failedPrunings;

    private LayoutDrive Member => engine.Layout.Drives[_target.Index];

    private string Subject => $"The drive at {bay.Name}";

    private Remedy Acceptance => CreateRemedy(Member.Node, marks.Bays);

    private bool IsNeeded => Member.Duty != LayoutDuty.Left
        && (bay.Drive is { Marks.IsRestored: true } or { Marks.IsAccepted: true } or { IsRetaining: true, Damage.IsEmpty: true }
            || healer.IsStuck(_target));

    /// <summary>Returns the command that accepts the drives of a node as they are.</summary>
    public static Remedy CreateRemedy(string node, IEnumerable<DriveBay> bays) =>
        new("drive accept", ["--accept-losses", .. bays.Select(own => own.Name)])
        {
            Node = node,
            NeedsStoppedNode = true,
            MayReviveData = true,
        };

    /// <summary>Whether the other drives hold every entry of this one.</summary>
    public bool IsDispensable() => HasQuorums(drive => drive.State == DriveState.Online);

    /// <summary>Only one caller may use this method.</summary>
    public void StartIfNeeded()
    {
        if (!IsNeeded)
        {
            bay.Obstacle = null;
        }
        else if (_run is not { IsRunning: true })
        {
            _job ??= engine.Jobs.Add("reconcile", bay.Id.ToString());
            _run ??= new WantedJob(engine.Background, _job, StepAsync);
            _attempts = 0;
            _failedPrunings = 0;
            _run.Want();
        }
    }

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        // The first delay lets the other nodes report the states of their drives.
        await Task.Delay(Retries.After(++_attempts), engine.Environment.Time, stopping);
        LocalDrive? drive = bay.Drive;
        Hearing hearing = (await marks.RunAsync(engine.Layout, isHearing: true)).Hearing!;
        if (drive is null || !IsNeeded)
        {
            return null;
        }

        DriveObstacle? obstacle = FindObstacle(drive, hearing);
        if (obstacle is not null && obstacle.Message != bay.Obstacle?.Message)
        {
            Log.RebuildWaits(engine.Jobs.Logger, obstacle.Message);
        }

        bay.Obstacle = obstacle;
        long began = engine.Environment.Time.GetTimestamp();
        try
        {
            if (await TryAdvanceAsync(drive, hearing, stopping))
            {
                bay.Obstacle = null;
                return null;
            }
        }
        catch (HealInterruptedException interruption)
        {
            NoteWait($"another attempt: {interruption.Message}");
            return TimeSpan.Zero;
        }

        // A merge that can finish is urgent, because reads may miss objects until then.
        bool isUrgent = drive.Status.Cleanup == DriveCleanup.Merge && hearing.IsComplete;
        return isUrgent ? TimeSpan.Zero : engine.Environment.Time.GetElapsedTime(began) * RestFactor;
    }

    private async ValueTask<bool> TryAdvanceAsync(LocalDrive drive, Hearing hearing, CancellationToken stopping)
    {
        NoteWait(null);
        HashSet<DriveHandle> sound = [.. engine.Drives.Where(other => IsVoter(other, hearing))];
        if (drive.Status.HasFinding) // (1)
        {
            // A rebuild that began before the finding would let the drive vote too early.
            if (!CanPrune(drive, hearing) || healer.IsBusy(_target))
            {
                return false;
            }

            _failedPrunings = hearing.IsComplete ? _failedPrunings + 1 : 0;
            await new DrivePruning(engine, drive, sound).RunAsync(_job!, stopping);
            Log.Pruned(engine.Jobs.Logger, bay.Name);
            NoteWait(null);
            return true;
        }

        bool isMerging = drive.Status.Cleanup == DriveCleanup.Merge;
        DriveHandle[] peers = [.. GetPartitions()
            .SelectMany(partition => partition.Drives).SelectMany(replica => replica.Members)
            .Select(member => member.Drive).Union(isMerging ? FormerHolders.ListAll(engine.Placement) : [])];
        DriveHandle[] present = [.. peers.Where(peer => peer.State != DriveState.Offline && hearing.IsSound(peer.Id))];
        bool areAllPresent = present.Length == peers.Length;
        NoteWait(areAllPresent ? null : "the drives that are offline");
        PeerWalk walk = new(engine, _target, present, _job!) { IncludesLeftovers = isMerging };
        if (isMerging) // (2)
        {
            if (!await new DriveMerge(engine).TryRunAsync(walk, stopping)
                || !areAllPresent
                || !(await drive.Marks.EndAcceptanceAsync()).IsOk)
            {
                return false;
            }

            Log.Merged(engine.Jobs.Logger, bay.Name);
            return true;
        }

        // (3) A full drive cannot wait for absent drives, because its rebuild needs the space.
        // The shards of an unproven range may be all that is left of a write.
        return drive.Status.Cleanup == DriveCleanup.Release
            && !hearing.HasAcceptedDrive
            && (areAllPresent || drive.IsFull)
            && GetPartitions().All(partition => CanRead(partition, sound.Contains))
            && (drive.IsFull || !await new UnprovenRanges(engine).ReadAsync(stopping).AnyAsync(stopping))
            && await new ShardRelease(engine, drive, _job!).TryRunAsync(walk, stopping);
    }

    private bool CanPrune(LocalDrive drive, Hearing hearing) =>
        drive.Status.Stage != DriveStage.Refused
        && !hearing.HasAcceptedDrive
        && !hearing.MayHoldOwnWrites(bay.Id)
        && HasQuorums(other => IsVoter(other, hearing));

    private DriveObstacle? FindObstacle(LocalDrive drive, Hearing hearing) => drive.Status.Stage switch
    {
        DriveStage.Unchecked or DriveStage.Trusted => FindRebuildObstacle(drive, hearing),

        // Accepting a clone would let the writes of a rehearsal replace real ones.
        var stage when hearing.HasRival(bay.Id) || (stage == DriveStage.Refused && !hearing.IsComplete) => new DriveObstacle(
            $"{Subject} and other drives have run in different copies of this store, so it is not used. Stop the "
            + "machines of the copy, and start the original ones. If an original is gone, use an empty drive instead."),
        DriveStage.Refused => new DriveObstacle(
            $"{Subject} remembers a history that most of the store has left, so it is not used. If it is a clone, "
            + "put the original back. If the other drives were restored from snapshots, accept it to keep its data.",
            Acceptance),
        _ => FindPruningObstacle(drive, hearing),
    };

    private DriveObstacle? FindRebuildObstacle(LocalDrive drive, Hearing hearing) =>
        drive.State != DriveState.Recovering || (CanOthersSuffice(hearing) && !healer.IsStuck(_target))
            ? null
            : new DriveObstacle($"{Subject} may have lost writes, and too few other drives are complete to rebuild it.", Acceptance);

    private DriveObstacle? FindPruningObstacle(LocalDrive drive, Hearing hearing)
    {
        if (CanPrune(drive, hearing) && _failedPrunings < MaxFailedPrunings)
        {
            return null;
        }

        bool areAllChecked = engine.Layout.Drives.All(other => other.Duty == LayoutDuty.Left
            || hearing.IsSuspected(other.Id)
            || engine.HandleOf(other.Id).State != DriveState.Offline);
        if (CanOthersSuffice(hearing) && !hearing.HasAcceptedDrive && !(hearing.IsComplete && areAllChecked))
        {
            return new DriveObstacle(
                $"{Subject} {WentBack}. It keeps its data, and waits for the drives that are offline. Bring them back, "
                + "or replace them if they are lost.");
        }

        return new DriveObstacle(
            $"{Subject} {WentBack}, and too few drives are up to date to show what was deleted since. Put the current "
            + "drives back, or accept the restored ones on each node, in any order.",
            Acceptance);
    }

    private bool CanOthersSuffice(Hearing hearing) =>
        HasQuorums(other => other.State != DriveState.Recovering && !hearing.IsSuspected(other.Id));

    private static bool IsVoter(DriveHandle drive, Hearing hearing) =>
        drive.State == DriveState.Online && hearing.IsSound(drive.Id);

    private static bool CanRead(Partition partition, Func<DriveHandle, bool> counts) =>
        partition.Quorums.CanRead(partition.Find(replica => counts(replica.Members[0].Drive)));

    private bool HasQuorums(Func<DriveHandle, bool> counts)
    {
        HashSet<DriveHandle> others = [.. engine.Drives.Where(drive => drive != _target && counts(drive))];
        return GetPartitions().All(partition => CanRead(partition, others.Contains));
    }

    private IEnumerable<Partition> GetPartitions() =>
        engine.Partitions.Where(partition => partition.PositionOf(_target) >= 0);

    private void NoteWait(string? reason) => _job!.Measure = () => new JobProgress(null, null, reason);
}
