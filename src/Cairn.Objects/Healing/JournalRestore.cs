using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Losses;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Healing;

/// <summary>Makes up for the missed writes that a drive of this node has lost from its journal.</summary>
/// <remarks>
/// Steps: (1) wait until the drive is whole and all of its peers are online; (2) bring each peer the committed values of
/// the drive that it lacks, so that no lost line is needed any more; (3) remove the record of the loss (<see cref="JournalLoss"/>).
/// Failure: the record stays, and the next run of the drive's healing starts another pass.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class JournalRestore(StoreEngine engine, DriveHandle target)
{
    // A pass that fails has read the whole index, so such passes get a fifth of the time.
    private const int RestFactor = 4;

    private readonly RegisterHealer _healer = new(engine);
    private Job? _job;
    private WantedJob? _run;

    /// <summary>Only one caller may use this method.</summary>
    public async ValueTask StartIfNeededAsync(CancellationToken stopping)
    {
        if (await FindLossAsync(stopping) is not null)
        {
            _job ??= engine.Jobs.Add("journal", target.Id.ToString());
            _run ??= new WantedJob(engine.Background, _job, StepAsync);
            _run.Want();
        }
    }

    private async ValueTask<(LocalDrive Drive, MissedWrite Line)?> FindLossAsync(CancellationToken stopping) =>
        engine.Damage.FindBay(target.Id)?.Drive is { State: DriveState.Online, Damage.IsEmpty: true } drive
        && await drive.ListMissedAsync(JournalLoss.Mark, after: null, limit: 1, stopping) is { IsOk: true, Value: [var line] }
            ? (drive, line)
            : null;

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        DriveHandle[] peers = DrivePeers.List(engine, target);
        if (await FindLossAsync(stopping) is not { } loss || peers.Any(peer => peer.State != DriveState.Online)) // (1)
        {
            return null;
        }

        long began = engine.Environment.Time.GetTimestamp();
        if (peers.Length == 0 || await TryWalkAsync(stopping)) // (2)
        {
            // This fails if the drive was closed meanwhile, so the record of a later loss stays.
            _ = await loss.Drive.ClearMissedAsync([loss.Line], stopping); // (3)
        }
        else
        {
            await Task.Delay(engine.Environment.Time.GetElapsedTime(began) * RestFactor, engine.Environment.Time, stopping);
        }

        return null;
    }

    private async ValueTask<bool> TryWalkAsync(CancellationToken stopping)
    {
        PartitionFilter held = PartitionFilter.Of(
            engine.Partitions.Where(partition => partition.PositionOf(target) >= 0).Select(partition => partition.Index));
        bool isComplete = true;
        try
        {
            await foreach (WalkPage page in new RegisterWalk(engine).ReadAsync(target, held, stopping))
            {
                bool[] isDone = new bool[page.Rows.Count];
                await engine.Pace.RunAsync(BackgroundKind.Repair, isDone.Length, VisitAsync, stopping, drives: 1);
                isComplete &= !isDone.Contains(false);

                async ValueTask VisitAsync(int row)
                {
                    RegisterKey key = RegisterKey.Of(page.Space, page.Bucket, page.Rows[row].Name.Span);
                    await _job!.TryAsync(key, async () => isDone[row] = await TryBringAsync(key, page.Rows[row], stopping), stopping);
                }
            }
        }
        catch (HealInterruptedException)
        {
            return false;
        }

        return isComplete;
    }

    // Lower ballots come first, because a drive refuses them once it has accepted a higher one.
    private async ValueTask<bool> TryBringAsync(RegisterKey key, ListRow row, CancellationToken stopping)
    {
        Partition partition = engine.PartitionOf(key);
        DriveReplica[] peers = [.. partition.Drives.SelectMany(replica => replica.Members).Where(member => member.Drive != target)];
        bool isDone = true;
        foreach (RegisterEntry entry in row.Entries.Where(entry => entry.IsCommitted).OrderBy(entry => entry.Ballot))
        {
            foreach (DriveReplica peer in peers)
            {
                isDone &= await RegisterHealer.FindCommittedAsync(peer, key, entry.Slot, entry.Ballot) is not null
                    || (await _healer.HealSlotAsync(key, entry.Slot, peer.Drive, stopping)).IsWhole;
            }
        }

        return isDone;
    }
}
