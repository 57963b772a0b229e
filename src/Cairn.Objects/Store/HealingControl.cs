using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Checks;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Passes;
using Cairn.Objects.Scanning;
using Cairn.Objects.Scrub;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Store;

/// <summary>Controls and reports the healing, scrubbing and verification of this node's drives.</summary>
public sealed class HealingControl
{
    private readonly StoreEngine _engine;
    private readonly Healer _healer;
    private readonly StoreCheck _check;
    private readonly IReadOnlyList<DriveBay> _bays;

    internal HealingControl(StoreEngine engine, ObjectStoreParts parts, ObjectKeys keys)
    {
        _engine = engine;
        _healer = new Healer(engine, parts.HealPace);
        _check = new StoreCheck(engine, parts.HealPace, keys);
        _bays = parts.Bays;
    }

    /// <summary>Called when healing of a drive begins and ends; the handler must return at once.</summary>
    public event Action<DriveHealStatus>? Healing
    {
        add => _healer.Changed += value;
        remove => _healer.Changed -= value;
    }

    /// <summary>A drive came, returned or went: what it missed is brought.</summary>
    public void OnDriveChanged() => _healer.OnDriveChanged();

    /// <summary>
    /// Drives whose nodes were found silent, or are about to go: until the next call all others are asked first, and a
    /// write that has its quorum without them counts as missed by them. Never changes what a quorum is.
    /// </summary>
    public void SetDoubted(IReadOnlyCollection<DriveId> drives)
    {
        ArgumentNullException.ThrowIfNull(drives);
        foreach (DriveHandle drive in _engine.Drives)
        {
            drive.Timing.IsDoubted = drives.Contains(drive.Id);
        }
    }

    /// <summary>Has a version looked at on every drive and repaired where it is damaged. Takes no time.</summary>
    public void RequestRepair(RegisterKey key, VersionId slot) => _engine.Repairs.Add(new RepairTicket(key, slot));

    /// <summary>
    /// Told once when a drive is set aside because it lags or is silent, as far as this node can tell, and once (None) when
    /// it has answered in time again; must return at once.
    /// </summary>
    public Action<DriveId, AsideReason> AsideChanged
    {
        set => _engine.AsideChanged = value;
    }

    /// <summary>
    /// Told of each drive on which something damaged or lost was replaced, and of the object that it belongs to; must return
    /// at once.
    /// </summary>
    public Action<DriveId, string> Repaired
    {
        set => _engine.Repaired = value;
    }

    /// <summary>Reads the drives of this node through once in a while, until the store is closed.</summary>
    public void StartScrubbing(IEnumerable<DriveBay> bays, ScrubOptions options)
    {
        ArgumentNullException.ThrowIfNull(bays);
        ArgumentNullException.ThrowIfNull(options);
        foreach (DriveBay bay in options.Period > TimeSpan.Zero ? bays : [])
        {
            Job job = _engine.Jobs.Add("scrub", bay.Id.ToString());
            DriveScrubbing scrubbing = new(bay, _engine.Repairs, _healer, options, _engine.Environment.Time, _engine.Jobs.Logger);
            job.Measure = scrubbing.Measure;
            _engine.Background.Start(stopping => job.RunAsync(scrubbing.TakeTurnAsync, stopping));
        }
    }

    /// <summary>Has the drives of this node looked through now, unless that goes on already.</summary>
    /// <returns>The check that goes on.</returns>
    public CheckReport StartCheck(CheckRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _check.Start(request);
    }

    /// <summary>The check that goes on, or the last one; null when there was none since the start.</summary>
    public CheckReport? GetCheck() => _check.GetReport();

    /// <summary>This node's drives by their places, also those that cannot be opened.</summary>
    public IReadOnlyList<OwnDriveStatus> GetOwnDrives() =>
        [.. _bays.Select(bay => new OwnDriveStatus(bay.Id.ToString(), bay.Name, bay.Problem))];

    /// <summary>How healing stands.</summary>
    public HealStatus GetStatus() => _healer.GetStatus();

    // Followed first: what changes while they are looked at is told as well.
    internal void Follow(IReadOnlyList<IDrive> drives)
    {
        foreach (IDrive drive in drives)
        {
            drive.Changed += _ => OnDriveChanged();
        }

        OnDriveChanged();
    }

    /// <summary>Includes the drives that a new layout has added.</summary>
    internal void TakeDrives(IReadOnlyList<IDrive> arrived)
    {
        _healer.TakeDrives();
        Follow(arrived);
    }
}
