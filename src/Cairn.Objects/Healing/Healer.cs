using Cairn.Drives;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Recoding;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Healing;

/// <summary>Keeps all drives of the store whole, and says how that stands.</summary>
/// <remarks>Idle costs nothing: everything starts from an event (a drive's state, a missed write, a damaged shard).</remarks>
internal sealed class Healer
{
    // Each attempt reads all shards of the version: one that fails for hours is tried every quarter of an hour.
    private const int MostDoublings = 4;

    private readonly StoreEngine _engine;
    private readonly HealOptions _options;
    private readonly Job _job;
    private readonly Lock _gate = new();
    private volatile DriveHealing[] _drives = [];
    private readonly VersionRepair _repair;
    private readonly LossWatch _losses;
    private int _isRepairing;
    private volatile int _changes;
    private long _repaired;

    public Healer(StoreEngine engine, HealOptions options)
    {
        _engine = engine;
        _options = options;
        _job = engine.Jobs.Add("repair");
        _job.Measure = () => engine.Repairs.Count is > 0 and int left
            ? new JobProgress(null, null, $"{left} damaged objects to repair")
            : default;
        TakeDrives();
        _repair = new VersionRepair(engine, new RegisterHealer(engine));
        _losses = new LossWatch(engine);
        engine.Repairs.Added = OnDamaged;
        engine.Commits.Missed = OnMissed;
        engine.Tombstones.IsCatchingUp = IsCatchingUp;
    }

    /// <summary>Called when healing of a drive begins and ends; must return at once.</summary>
    public Action<DriveHealStatus>? Changed { get; set; }

    /// <summary>Looks after drives that the layout has got since.</summary>
    public void TakeDrives()
    {
        lock (_gate)
        {
            DriveHealing[] fresh = [.. _engine.Drives.Skip(_drives.Length).Select(
                drive => new DriveHealing(_engine, drive, _options, OnDriveChanged) { Changed = Tell })];
            _drives = [.. _drives, .. fresh];
        }
    }

    /// <summary>A drive came, went, or returned: its own journal may name others, so all are looked after.</summary>
    public void OnDriveChanged()
    {
        Interlocked.Increment(ref _changes);
        _losses.OnDriveChanged();
        foreach (DriveHealing drive in _drives)
        {
            drive.ObserveState();
            if (drive.Target is { IsOwn: true, State: DriveState.Online or DriveState.Recovering })
            {
                drive.Want();
            }
            else if (drive.IsOwed)
            {
                OnMissed(drive.Target);
            }
        }
    }

    /// <summary>Whether this node is healing the drive or is about to.</summary>
    public bool IsBusy(DriveHandle drive) => _drives[drive.Index].IsBusy;

    /// <inheritdoc cref="DriveHealing.IsStuck"/>
    public bool IsStuck(DriveHandle drive) => _drives.ElementAtOrDefault(drive.Index)?.IsStuck == true;

    public HealStatus GetStatus()
    {
        StoreLayout layout = _engine.Layout;
        DriveHealing[] present =
            [.. _drives.Where(drive => layout.Drives[drive.Target.Index].Duty != LayoutDuty.Left)];
        DriveHealStatus[] drives = [.. present.Select(StatusOf)];
        // A version that cannot be repaired is reported, but does not hold up anybody who waits for the drives.
        bool isWhole = !_engine.Repairs.IsReady && drives.All(drive => drive.IsComplete);
        return new HealStatus(drives, _engine.Repairs.DamagedCount, Interlocked.Read(ref _repaired), isWhole);
    }

    private DriveHealStatus StatusOf(DriveHealing drive)
    {
        DriveUsage? usage = _engine.Usages.Find(drive.Target);
        return new DriveHealStatus(
            drive.Target.Id,
            NameOf(drive.Target.State),
            drive.Target.Timing.AsideReason,
            drive.Progress.Activity,
            drive.Progress.Objects,
            drive.Progress.Bytes,
            drive.Progress.Failed,
            drive.Progress.Progress,
            drive.Progress.Elapsed,
            drive.Progress.Remaining)
        {
            // A drive for which a run is about to start may lack something.
            IsComplete = drive is
                { IsExpected: false, IsBusy: false, Target.State: DriveState.Online, Progress.Activity: HealActivity.Idle },
            Unhealed = drive.Progress.Unhealed,
            WaitsFor = drive.Progress.WaitsFor,
            TotalBytes = usage?.TotalBytes,
            FreeBytes = usage?.FreeBytes,
            IsFull = usage is { IsFull: true },
            HealedBytes = drive.Progress.BytesOfAllRuns,
            Calls = drive.Target.Timing.Counts,
        };
    }

    private static string NameOf(DriveState state) => state switch
    {
        DriveState.Online => "online",
        DriveState.Recovering => "recovering",
        DriveState.Poisoned => "poisoned",
        _ => "offline",
    };

    // A run that only retries a few keys may go on for long, so it does not count.
    private bool IsCatchingUp(DriveHandle drive) =>
        drive.State == DriveState.Online
        && _drives.ElementAtOrDefault(drive.Index)
            is { IsExpected: true } or { IsBusy: true, Progress.Activity: not HealActivity.Waiting };

    private void Tell(DriveHealing drive) => Changed?.Invoke(StatusOf(drive));

    // A drive that is there and hiccupped is healed a little later. Its own node need not know of that, but it rebuilds it
    // alone. One that is away is healed by its own node when it returns; but that node may look at the journals before
    // this one's lines are in them, while the drive only seems to be away from here. So this node looks as well.
    private void OnMissed(DriveHandle drive)
    {
        _drives[drive.Index].IsOwed = true;
        if (!(drive.State == DriveState.Online || (drive.IsOwn && drive.State == DriveState.Recovering))
            || !_drives[drive.Index].TryExpect())
        {
            return;
        }

        if (!_engine.Background.Start(stopping => HealLaterAsync(drive, stopping)))
        {
            _drives[drive.Index].EndExpectation();
        }
    }

    private async Task HealLaterAsync(DriveHandle drive, CancellationToken stopping)
    {
        // One that is set aside would miss the repair, too. One that goes meanwhile is healed by its node when it is back.
        TimeProvider time = _engine.Environment.Time;
        do
        {
            await Task.Delay(_options.MissedDelay, time, stopping);
            long started = time.GetTimestamp();
            if (drive.Timing.Ejection.NeedsProbe && await drive.ProbeWritesAsync().WaitAsync(stopping))
            {
                drive.Timing.Ejection.NoteProbe(time.GetElapsedTime(started));
            }
        }
        while (drive.Timing.IsAside && drive.State != DriveState.Offline);

        _drives[drive.Index].EndExpectation();
        if (drive.IsOwn || drive.State == DriveState.Online)
        {
            _drives[drive.Index].IsOwed = false;
            _drives[drive.Index].Want();
        }
    }

    private async Task RetryLaterAsync(RepairTicket ticket, CancellationToken stopping)
    {
        int failures = _engine.Repairs.Fail(ticket);
        if (failures == 0)
        {
            return;
        }

        // What a drive that has come back may have changed is not waited for.
        int changes = _changes;
        TimeSpan left = _options.LastRetry * (1 << Math.Min(failures - 1, MostDoublings));
        Backoff looks = new(_options.FirstRetry, _options.LastRetry);
        for (TimeSpan pause = _options.FirstRetry; left > TimeSpan.Zero && _changes == changes; pause = looks.Next(pause))
        {
            await Task.Delay(pause < left ? pause : left, _engine.Environment.Time, stopping);
            left -= pause;
        }

        _engine.Repairs.Retry(ticket);
    }

    private void OnDamaged()
    {
        if (Interlocked.Exchange(ref _isRepairing, 1) == 0
            && !_engine.Background.Start(stopping => _job.RunAsync(RepairNextAsync, stopping)))
        {
            _isRepairing = 0;
        }
    }

    private async ValueTask<TimeSpan?> RepairNextAsync(CancellationToken stopping)
    {
        if (!_engine.Repairs.TryTake(out RepairTicket ticket))
        {
            Volatile.Write(ref _isRepairing, 0);
            bool isOver = !_engine.Repairs.IsReady || Interlocked.Exchange(ref _isRepairing, 1) != 0;
            return isOver ? null : TimeSpan.Zero;
        }

        bool isWhole = false;
        await _job.TryAsync(ticket.Key, async () => isWhole = await TryRepairAsync(ticket, stopping), stopping);
        if (isWhole)
        {
            _engine.Repairs.End(ticket);
        }
        else
        {
            // Too few drives for now. Forgotten, the damage would be met again only by the next unlucky read.
            _engine.Background.Start(later => RetryLaterAsync(ticket, later));
        }

        return TimeSpan.Zero;
    }

    // The value is read first, so that the line of a write that arrives during the re-encoding stays.
    private async ValueTask<bool> TryRecodeAsync(RepairTicket ticket, CancellationToken stopping)
    {
        Ballot began = _engine.Clock.Next();
        ObjectResult<ResolvedRegister> read =
            await _engine.Quorum.ReadAsync(ticket.Key, ticket.Slot, withInline: false, stopping);
        if (!read.IsOk)
        {
            return false;
        }

        RecodeOutcome outcome = await new Recoder(_engine).RecodeAsync(ticket.Key, ticket.Slot, stopping);
        if (outcome.Verdict == RecodeVerdict.Unavailable)
        {
            return false;
        }

        await new LateWrites(_engine).ForgetAsync(ticket.Key, ticket.Slot, read.Value.Slot?.Ballot ?? began);
        return true;
    }

    private async ValueTask<bool> TryRepairAsync(RepairTicket ticket, CancellationToken stopping)
    {
        if (ticket.NeedsRecoding)
        {
            return await TryRecodeAsync(ticket, stopping);
        }

        (int repaired, bool isWhole) = await _repair.RunAsync(ticket, stopping);
        Interlocked.Add(ref _repaired, repaired);

        // LossWatch takes over a version that is on the list of lost ones.
        return isWhole || await _engine.Losses.HasAsync(LossJournal.Unreadable, ticket.Key, ticket.Slot, stopping);
    }
}
