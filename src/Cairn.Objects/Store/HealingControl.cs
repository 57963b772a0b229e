using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Objects.Checks;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Rebalance;
using Cairn.Objects.RestoredDrives;
using Cairn.Objects.Scanning;
using Cairn.Objects.Scrub;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Store;

/// <summary>Controls and reports the healing, scrubbing and verification of this node's drives.</summary>
public sealed class HealingControl
{
    private readonly StoreEngine _engine;
    private readonly VersionRequirement _requirement;
    private readonly Healer _healer;
    private readonly StoreCheck _check;
    private readonly ExtraParityWatch _parity;
    private readonly IReadOnlyList<DriveBay> _bays;

    internal HealingControl(
        StoreEngine engine, ObjectStoreParts parts, ObjectKeys keys, ExtraParityWatch parity, VersionRequirement requirement)
    {
        _engine = engine;
        _requirement = requirement;
        _healer = new Healer(engine, parts.HealOptions);
        ContentCheck contents = new(engine, keys);
        engine.TryRepairContentAsync = contents.TryRepairAsync;
        engine.IsCorruptAsync = contents.IsCorruptAsync;
        _check = new StoreCheck(engine, contents);
        _parity = parity;
        _bays = parts.Bays;
    }

    /// <summary>Raised when the healing of a drive starts or ends. The handler must not block.</summary>
    public event Action<DriveHealStatus>? Changed
    {
        add => _healer.Changed += value;
        remove => _healer.Changed -= value;
    }

    /// <summary>Whether a version waits for a repair, or for its re-encoding after a late write or an outage.</summary>
    internal bool HasQueuedWork => _engine.Repairs.Count > 0 || _parity.IsBusy;

    /// <inheritdoc cref="DriveScrubbing.SaveVoteAsync"/>
    internal Func<CancellationToken, ValueTask>? SaveVoteAsync { get; set; }

    /// <summary>Reports that a drive was added, came back or went offline, so that it receives the writes it missed.</summary>
    public void OnDriveChanged() => _healer.OnDriveChanged();

    /// <summary>
    /// Marks the drives whose nodes are silent or about to stop. Until the next call, requests prefer other drives, and a write that
    /// reaches its quorum without them is recorded as missed by them. The quorum sizes do not change.
    /// </summary>
    public void SetDoubted(IReadOnlyCollection<DriveId> drives)
    {
        ArgumentNullException.ThrowIfNull(drives);
        foreach (DriveHandle drive in _engine.Drives)
        {
            drive.Timing.IsDoubted = drives.Contains(drive.Id);
        }
    }

    /// <summary>
    /// Called when this node quarantines a slow or silent drive, and with None when the drive responds in time again. The handler
    /// must not block.
    /// </summary>
    public Action<DriveId, AsideReason> AsideChanged
    {
        set => _engine.AsideChanged = value;
    }

    /// <summary>Called with the drive and the object for each repair of damaged or lost data. The handler must not block.</summary>
    public Action<DriveId, string> Repaired
    {
        set => _engine.Repaired = value;
    }

    /// <summary>Scrubs this node's drives periodically until the store is closed.</summary>
    public void StartScrubbing(IEnumerable<DriveBay> bays, ScrubOptions options)
    {
        ArgumentNullException.ThrowIfNull(bays);
        ArgumentNullException.ThrowIfNull(options);
        foreach (DriveBay bay in options.Period != TimeSpan.Zero ? bays : [])
        {
            Job job = _engine.Jobs.Add("scrub", bay.Id.ToString());
            DriveScrubbing scrubbing = new(_engine, _healer, options, bay.Name)
            {
                SaveVoteAsync = SaveVoteAsync,
                IsUpgradeCompleteAsync = async stop => await _requirement.FindObstacleAsync(ProtocolRange.WithIntegrity, stop) is null,
            };
            job.Measure = scrubbing.Measure;
            _engine.Background.Start(
                stopping => job.RunAsync(stop => scrubbing.TakeTurnAsync(bay.Drive, stop), stopping));
        }
    }

    /// <summary>Starts a check of this node's drives, unless one is already running.</summary>
    /// <returns>The running check.</returns>
    public CheckReport StartCheck(CheckRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _check.Start(request);
    }

    /// <summary>The running check, or the last one; null if there has been none since the node started.</summary>
    public CheckReport? GetCheck() => _check.GetReport();

    /// <summary>Lists this node's drives by path, including those that cannot be opened.</summary>
    public IReadOnlyList<OwnDriveStatus> GetOwnDrives() =>
        [.. _bays.Select(bay => new OwnDriveStatus(bay.Id.ToString(), bay.Name, bay.Problem) { Remedy = bay.Remedy })];

    /// <summary>Returns the progress of healing.</summary>
    public HealStatus GetStatus()
    {
        // Settling a write turns it into work for healing, so the state of healing is read afterward.
        bool isInterrupted = new AbandonedWrites(_engine).AreLeftFromCrash;
        HealStatus status = _healer.GetStatus();
        status = isInterrupted ? status with { IsWhole = false, HasInterruptedWrites = true } : status;

        // No journal says what an accepted drive lacks, so the drive is incomplete until it has been merged.
        return !status.Drives.Any(IsAccepted) ? status : status with
        {
            IsWhole = false,
            Drives = [.. status.Drives.Select(drive => IsAccepted(drive) ? drive with { IsComplete = false } : drive)],
        };

        bool IsAccepted(DriveHealStatus drive) =>
            _bays.Any(bay => bay.Id == drive.Drive && bay.Drive is { Marks.IsAccepted: true });
    }

    /// <summary>Finds the bay of a drive that is on this node and has not left the layout.</summary>
    internal DriveBay? FindBay(DriveId id) =>
        _engine.Layout.Drives.Any(drive => drive.Id == id && drive.Duty != Layout.LayoutDuty.Left)
            ? _bays.FirstOrDefault(bay => bay.Id == id)
            : null;

    /// <summary>Whether this node is healing a drive of the layout, or is about to.</summary>
    internal bool IsHealing(DriveId id) => _healer.IsBusy(_engine.HandleOf(id));

    // Subscribe before the first scan, so that a change during the scan is not missed.
    internal void Follow(IReadOnlyList<IDrive> drives)
    {
        foreach (IDrive drive in drives)
        {
            drive.Changed += _ => OnDriveChanged();
        }

        OnDriveChanged();
    }

    /// <summary>Announces the marks of this node's drives, and rebuilds drives that went back in time, until the store is closed.</summary>
    internal void WatchSnapshots(MarkExchange marks) => _engine.Background.Start(new SnapshotWatch(_engine, marks, _healer).RunAsync);

    /// <summary>Includes the drives that a new layout has added.</summary>
    internal void TakeDrives(IReadOnlyList<IDrive> arrived)
    {
        _healer.TakeDrives();
        Follow(arrived);
    }
}
