using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Healing;

/// <summary>Keeps the list of unreadable versions true, and settles the undecided ones.</summary>
/// <remarks>
/// Steps: (1) Examine the suspected slots, and list those that cannot be read. (2) Settle an undecided value once its
/// writer has given up and absent drives have had time to return. (3) Go through the lines on this node's drives.
/// Repair each version that is readable again, and remove its line.
/// Concurrency: one step at a time, alongside other nodes. The job runs only while a slot is suspected or listed.
/// See: docs/design/lost-versions.md.
/// </remarks>
internal sealed class LossWatch
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly Backoff Reviews = new(Period, TimeSpan.FromMinutes(15));

    private readonly StoreEngine _engine;
    private readonly LossProbe _probe;
    private readonly Job _job;
    private readonly WantedJob _run;
    private readonly Dictionary<RepairTicket, (DataId Data, long Since)> _undecided = [];
    private bool _hasDriveChanged;
    private bool _hasLines;
    private bool _readsAllDrives;
    private TimeSpan _pause;
    private long _reviewed;

    public LossWatch(StoreEngine engine)
    {
        _engine = engine;
        _probe = new LossProbe(engine);
        _job = engine.Jobs.Add("lost");
        _run = new WantedJob(engine.Background, _job, StepAsync);
        engine.Losses.Suspected = _run.Want;
    }

    private TimeProvider Time => _engine.Environment.Time;

    public void OnDriveChanged()
    {
        Volatile.Write(ref _hasDriveChanged, true);
        _run.Want();
    }

    /// <summary>Repairs a listed slot that was found readable or empty, and takes it off the list.</summary>
    public static async ValueTask ReleaseAsync(
        StoreEngine engine, MissedWrite line, RegisterValue? readable, CancellationToken cancellationToken)
    {
        VersionRepair repair = new(engine, new RegisterHealer(engine));
        if ((readable is null || (await repair.RunAsync(new(line.Key, line.Slot), cancellationToken)).IsWhole)
            && await new Fallbacks(engine).TryDropAsync(line.Key, line.Slot, readable, cancellationToken))
        {
            await engine.Losses.RemoveAsync(line);
        }
    }

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        RepairTicket[] suspects = [.. _engine.Losses.TakeSuspects().Union(_undecided.Keys)];
        foreach (RepairTicket suspect in suspects)
        {
            await _job.TryAsync(suspect.Key, () => ExamineAsync(suspect, stopping), stopping);
        }

        if (Interlocked.Exchange(ref _hasDriveChanged, false) || !_hasLines)
        {
            _pause = TimeSpan.Zero;
        }

        if (_pause == TimeSpan.Zero || Time.GetElapsedTime(_reviewed) >= _pause)
        {
            // A suspect may belong to a partition in which this node has no drive.
            _readsAllDrives = suspects.Length > 0 || (_readsAllDrives && _hasLines);
            _hasLines = await ReviewAsync(stopping);
            _reviewed = Time.GetTimestamp();
            _pause = _pause == TimeSpan.Zero ? Period : Reviews.Next(_pause);
        }

        return _hasLines || suspects.Length > 0 ? Period : null;
    }

    private async ValueTask ExamineAsync(RepairTicket suspect, CancellationToken stopping)
    {
        // (1)
        (RegisterKey key, VersionId slot) = suspect;
        Partition partition = _engine.PartitionOf(key);
        if (!partition.Quorums.CanRead(partition.WritableAtAll()))
        {
            return;
        }

        LossFinding found = await _probe.ExamineAsync(key, slot, stopping);
        if (found is { Kind: LossKind.Undecided, Value: { } value })
        {
            await SettleAsync(suspect, value, stopping);
        }
        else if (found is { Kind: LossKind.Unreachable, Value: null })
        {
            return;
        }
        else if (_undecided.Remove(suspect))
        {
            _pause = TimeSpan.Zero;
        }
        else if (found.Kind is LossKind.Lost or LossKind.Unparsable
            || (found.Kind is not null && partition.Quorums.CanWrite(partition.WritableAtAll())))
        {
            // Without a write quorum, an unreachable value is only one of many that the outage affects.
            _ = await _engine.Losses.TryAddAsync(key, slot, isUndecided: false);
        }
    }

    // (2)
    private async ValueTask SettleAsync(RepairTicket suspect, RegisterValue value, CancellationToken stopping)
    {
        if (!_undecided.TryGetValue(suspect, out (DataId Data, long Since) seen) || seen.Data != value.Data[0])
        {
            _undecided[suspect] = (value.Data[0], Time.GetTimestamp());
            _ = await _engine.Losses.TryAddAsync(suspect.Key, suspect.Slot, isUndecided: false);
            return;
        }

        Partition partition = _engine.PartitionOf(suspect.Key);
        TimeSpan waited = Time.GetElapsedTime(seen.Since);
        if (waited <= _engine.Options.OperationDeadline || !partition.Quorums.CanWrite(partition.WritableAtAll()))
        {
            return;
        }

        if (waited >= LostShards.AbsenceTimeout || await HearsAllAsync(partition, suspect))
        {
            _ = await new LostShards(_engine).TrySettleAsync(suspect.Key, value, stopping);
        }
    }

    private static async ValueTask<bool> HearsAllAsync(Partition partition, RepairTicket suspect)
    {
        DriveResult<RegisterView>[] views = await Task.WhenAll(
            partition.Drives.Select(drive => drive.ReadAsync(suspect.Key, suspect.Slot, withInline: false).AsTask()));
        return partition.WritableAtAll() == partition.All && views.All(view => view.IsOk);
    }

    // (3) Returns whether there were any lines.
    private async ValueTask<bool> ReviewAsync(CancellationToken stopping)
    {
        bool hasLines = false;
        IEnumerable<DriveHandle> drives = _engine.Drives.Where(drive => drive.IsOwn || _readsAllDrives);
        await foreach (MissedWrite line in LossJournal.ReadAsync(LossJournal.Corrupt, drives, null, stopping))
        {
            // Release 0.4.0 takes a corrupt value off the list, because it can read it, but leaves the second line.
            if (!await _engine.Losses.HasAsync(LossJournal.Unreadable, line.Key, line.Slot, stopping))
            {
                hasLines |= await _engine.Losses.TryAddAsync(line.Key, line.Slot, isUndecided: false);
            }
        }

        await foreach (MissedWrite line in LossJournal.ReadAsync(LossJournal.Unreadable, drives, null, stopping))
        {
            hasLines = true;
            await _job.TryAsync(line.Key, () => ReviewAsync(line, stopping), stopping);
        }

        return hasLines;
    }

    private async ValueTask ReviewAsync(MissedWrite line, CancellationToken stopping)
    {
        LossFinding found = await _probe.ExamineAsync(line.Key, line.Slot, stopping);
        if (found.Kind is null)
        {
            await ReleaseAsync(_engine, line, found.Value, stopping);
        }
        else if (found.Kind == LossKind.Undecided)
        {
            _engine.Losses.Suspect(line.Key, line.Slot);
        }
    }
}
