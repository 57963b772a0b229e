using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Healing;

/// <summary>Restores the ranges that a drive of this node has lost with part of its index.</summary>
/// <remarks>
/// Steps for each range: (1) restore the registers that are known to be damaged; (2) compare the range with the other
/// drives, and restore the registers that differ; (3) end the range, so that the drive votes in it again;
/// (4) release the registers that were flagged in the meantime.
/// Invariants: no step waits for another drive to become healthy, so drives with different damage restore each other.
/// Failure: the range stays until a pass has succeeded, and each step can be repeated.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class RangeRestore(StoreEngine engine, DriveHandle target, Job job, HealProgress progress, Action onEnded)
{
    private const int PageSize = 256;

    // These passes take about half a minute. Drives that restore each other need two or three.
    private const int MaxFruitlessPasses = 5;

    // These passes give the other drives a few seconds to find a proof, or to end their ranges.
    private const int PassesBeforeGuess = 2;

    private HashSet<DriveHandle> _outdated = [];
    private LocalDrive? _rested;
    private bool _isFirstRun = true;
    private int _fruitlessPasses;
    private volatile bool _lacksWitness;

    private IEnumerable<DriveHandle> Others =>
        engine.Drives.Where(drive => drive != target && engine.Layout.Drives[drive.Index].Duty != LayoutDuty.Left);

    /// <returns>False if a range is left that another attempt may restore.</returns>
    public async ValueTask<bool> RunAsync(CancellationToken stopping)
    {
        LocalDrive? drive = engine.Damage.FindBay(target.Id)?.Drive;
        if (_isFirstRun && engine.Drives.All(other => other.IsOwn))
        {
            // Only an earlier run of this node can have received the promises that the drive has lost.
            _rested = drive;
        }

        _isFirstRun = false;
        if (drive is not { Damage.IsEmpty: false })
        {
            return true;
        }

        // A drive that has lost only its status abstains through that range, which needs no quorum to end.
        // One that has lost writes stays recovering for now, so that an operator can accept it if all else fails.
        bool hasLostWrites = drive.Damage.Ranges.Any(range => range.IsOfLog);
        if (!hasLostWrites && drive.Damage.Ranges.Any(range => range.IsOfStatus) && !await TryEndRecoveryAsync(drive))
        {
            return false;
        }

        bool isOnlyDrive = drive.Damage.IsOnlyDrive();
        if (hasLostWrites && !isOnlyDrive && !drive.Marks.IsAccepted)
        {
            await RestAsync(drive, stopping);
        }

        _outdated = Others.Any(other => other.State == DriveState.Offline) ? await engine.FindOutdatedAsync() : [];
        _lacksWitness = false;
        bool isDone = true;
        foreach (LostRange range in drive.Damage.Ranges.Where(range => !isOnlyDrive || range.IsOfStatus))
        {
            // The rebuild fills an empty index much faster, and there is nothing outdated in it.
            bool isNeedless = isOnlyDrive
                || (range.IsOfLog ? drive.Marks.IsAccepted : range.IsOfEmptyIndex && drive.State == DriveState.Recovering);
            isDone &= (isNeedless || await TryRestoreAsync(drive, range, stopping))
                && await drive.Damage.EndAsync(range) == DriveFault.None // (3)
                && (isNeedless || await TryReleaseAsync(drive, range, stopping)); // (4)
        }

        if (isDone && drive.Damage.IsEmpty)
        {
            // Repairs that lacked the drive's vote can succeed now.
            onEnded();
        }

        bool isFruitless = _lacksWitness && Others.All(other => other.State != DriveState.Offline || _outdated.Contains(other));
        _fruitlessPasses = isFruitless ? _fruitlessPasses + 1 : 0;
        drive.Damage.LacksSources = _fruitlessPasses >= MaxFruitlessPasses;
        return isDone;
    }

    private async ValueTask<bool> TryEndRecoveryAsync(LocalDrive drive) =>
        drive.State != DriveState.Recovering || await target.EndRecoveryAsync() == DriveFault.None;

    // The promises in a gap of the log may be above the ballot of the repair, so the operations that rely on them must end first.
    private async ValueTask RestAsync(LocalDrive drive, CancellationToken stopping)
    {
        if (_rested != drive)
        {
            BeginProgress(drive);
            progress.Wait("operations that may have started before its index was repaired", engine.Options.OperationDeadline);
            await Task.Delay(engine.Options.OperationDeadline, engine.Environment.Time, stopping);
            progress.GoOn();
            _rested = drive;
        }
    }

    private void BeginProgress(LocalDrive drive)
    {
        if (progress.Activity == HealActivity.Idle)
        {
            progress.Begin(drive.State == DriveState.Recovering ? HealActivity.Rebuilding : HealActivity.Catching);
        }
    }

    private void NoteNoWitness() => _lacksWitness = true;

    private async ValueTask<bool> TryRestoreAsync(LocalDrive drive, LostRange range, CancellationToken stopping)
    {
        BeginProgress(drive);
        RangeAttempt attempt = new(engine, () => DescribeAsync(range), NoteNoWitness)
        {
            MayGuess = _fruitlessPasses >= PassesBeforeGuess,
        };
        bool isRestored = await TryRestoreDamagedAsync(drive, range, attempt, stopping); // (1)

        // A range that stays anyway needs no second entry in the verdict.
        attempt.MayGuess &= isRestored;
        RangeComparison comparison = new(engine, target, range, _outdated, attempt);
        isRestored &= await comparison.TryRunAsync(keys => TryRestoreAsync(drive, keys, attempt, stopping), stopping); // (2)
        if (!isRestored || !range.IsOfStatus)
        {
            return isRestored;
        }

        DriveHandle[] sources = [.. Others.Where(other => other.State != DriveState.Offline)];
        return await BucketGateCopy.TryBringAsync(sources, target)
            && await ChangeNoteCopy.TryBringAsync(engine, sources, target, stopping)
            && (!range.IsOfLog || await TryEndRecoveryAsync(drive));
    }

    // A request flags each register in doubt that it touches. If it has done so on several drives, too few vote for healing
    // to clear the flags. The comparison has shown that these registers are right.
    private async ValueTask<bool> TryReleaseAsync(LocalDrive drive, LostRange range, CancellationToken stopping)
    {
        RegisterKey? after = null;
        while (await drive.ListDamagedAsync(range, after, PageSize, stopping) is { IsOk: true, Value: [.., var last] page })
        {
            List<MissedWrite> stuck = [];
            foreach (MissedWrite line in page.Where(line => line.Slot.IsNull))
            {
                Partition partition = engine.PartitionOf(line.Key);
                PositionSet voters = default;
                foreach (int position in partition.All)
                {
                    DriveResult<RegisterView> view = await partition.Drives[position].ReadAsync(line.Key, line.Slot, withInline: false);
                    voters = view is { IsOk: true, Value.IsVoting: true } ? voters.With(position) : voters;
                }

                stuck.AddRange(partition.Quorums.CanWrite(voters) ? [] : [line with { Ballot = BallotWindow.All.UpTo }]);
            }

            if (stuck.Count > 0 && await target.ClearMissedAsync(stuck) != DriveFault.None)
            {
                return false;
            }

            after = last.Key;
        }

        return true;
    }

    // The doubt may stem from the gap of another drive, so the earliest gap of all counts.
    private async Task<string> DescribeAsync(LostRange range)
    {
        if (!range.IsOfLog)
        {
            return await new DamagedRanges(engine).DescribeRangeAsync(range);
        }

        Ballot start = (await RangeSources.ReadAsync(engine, _outdated)).Reports.Values
            .Where(report => report.Rows != BallotWindow.All)
            .Aggregate(range.Log, (period, report) => period.Join(report.Rows)).After;
        return start == Ballot.Zero ? "changes of any key" : $"changes of any key since {start.Time:u}";
    }

    private async ValueTask<bool> TryRestoreDamagedAsync(
        LocalDrive drive, LostRange range, RangeAttempt attempt, CancellationToken stopping)
    {
        bool isRestored = true;
        RegisterKey? after = null;
        while (await drive.ListDamagedAsync(range, after, PageSize, stopping) is { IsOk: true } page)
        {
            if (page.Value.Count == 0)
            {
                return isRestored;
            }

            isRestored &= await TryRestoreAsync(drive, [.. page.Value.Select(line => line.Key).Distinct()], attempt, stopping);
            after = page.Value[^1].Key;
        }

        return false;
    }

    private async ValueTask<bool> TryRestoreAsync(
        LocalDrive drive, IReadOnlyList<RegisterKey> keys, RangeAttempt attempt, CancellationToken stopping)
    {
        if (keys.Count == 0)
        {
            return true;
        }

        RegisterRestore registers = new(engine, target, await RangeSources.ReadAsync(engine, _outdated), attempt);
        bool[] isRestored = new bool[keys.Count];
        await engine.Pace.RunAsync(
            BackgroundKind.Repair,
            keys.Count,
            async number => await job.TryAsync(keys[number], () => RestoreAsync(number), stopping),
            stopping,
            drives: 1);
        return isRestored.All(isDone => isDone);

        async ValueTask RestoreAsync(int number)
        {
            HealOutcome outcome = await registers.RunAsync(drive, keys[number], stopping);
            progress.Count(keys[number], outcome);
            isRestored[number] = outcome.IsWhole;
        }
    }
}
