using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Losses;
using Cairn.Drives.Marks;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Finds out whether the store would lose nothing if a drive's index were deleted.</summary>
/// <remarks>
/// Steps: (1) check that all drives that share a partition with it vote on every key, so that their listings show every
/// chosen value; (2) outlast the operations that still count on the drive; (3) read each value with a shard in the index
/// from the other drives alone; (4) repeat the first step.
/// Invariants: the drive is closed throughout, so no two drives can rely on each other's index.
/// Not checked: the files of committed values, because the drive retains its own.
/// See: docs/design/index-repair.md.
/// </remarks>
internal sealed class SpareIndexCheck(StoreEngine engine, MarkExchange marks, DriveBay bay, CancellationToken stopping)
{
    private readonly DriveHandle _target = engine.HandleOf(bay.Id);
    private readonly LossProbe _probe = new(engine) { UsesStrays = false };
    private Job? _job;

    /// <summary>Only one caller may use this method. It returns false if it is canceled.</summary>
    public async ValueTask<bool> RunAsync(Testimony? testimony, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stopping, cancellationToken);
        long epoch = engine.Layout.Epoch;
        DriveHandle[] peers = DrivePeers.List(engine, _target);
        try
        {
            if (stop.IsCancellationRequested || !await AreCompleteAsync(peers, testimony)) // (1)
            {
                return false;
            }

            await Task.Delay(engine.Options.OperationDeadline, engine.Environment.Time, stop.Token); // (2)
            if (!await AreReadableAsync(peers, stop) // (3)
                || !await AreCompleteAsync(peers, testimony) // (4)
                || engine.Layout.Epoch != epoch)
            {
                return false;
            }

            Log.IndexIsSpare(engine.Jobs.Logger, bay.Name);
            return true;
        }
        catch (Exception failure) when (failure is HealInterruptedException or OperationCanceledException)
        {
            return false;
        }
    }

    private async ValueTask<bool> AreCompleteAsync(DriveHandle[] peers, Testimony? testimony)
    {
        if (engine.Layout is { IsChanging: true } or { StandardParity: 0 } || peers.Any(peer => peer.State != DriveState.Online))
        {
            return false;
        }

        foreach (DriveHandle peer in peers)
        {
            if (await peer.ListMissedAsync(LossReport.Mark, after: null, limit: 1) is not { IsOk: true, Value: [] })
            {
                return false;
            }
        }

        Hearing hearing = (await marks.RunAsync(engine.Layout, isHearing: true)).Hearing!;
        return !hearing.IsRestoring
            && peers.All(peer => hearing.IsSound(peer.Id))
            && (testimony is null || !hearing.IsContradictedBy(testimony));
    }

    private async ValueTask<bool> AreReadableAsync(DriveHandle[] peers, CancellationTokenSource stop)
    {
        _job ??= engine.Jobs.Add("spare-index", bay.Id.ToString());
        foreach (DriveHandle source in peers)
        {
            if (!await new PeerWalk(engine, _target, [source], _job).TryRunAsync(VisitAsync, stop.Token))
            {
                return false;
            }

            async ValueTask<bool> VisitAsync(RegisterKey key, RegisterEntry entry)
            {
                if (!await IsReadableAsync(peers.TakeWhile(peer => peer != source), key, entry, stop.Token))
                {
                    // One value decides, and the drive should serve again as soon as possible.
                    stop.Cancel();
                    return false;
                }

                return true;
            }
        }

        return true;
    }

    private async ValueTask<bool> IsReadableAsync(
        IEnumerable<DriveHandle> walked, RegisterKey key, RegisterEntry entry, CancellationToken cancellationToken)
    {
        bool hasInlineShard = engine.PiecesOf(key, entry.Body, entry.Data)
            .Any(piece => new StripeGeometry(piece.Size, piece.Code.DataShards).ShardLength <= engine.Options.InlineShardLimit);
        if (entry.IsCommitted && !hasInlineShard)
        {
            return true;
        }

        // The walk of an earlier drive that holds the value has read it already.
        Partition partition = engine.PartitionOf(key);
        if (walked.FirstOrDefault(drive => partition.PositionOf(drive) >= 0) is { } earlier
            && await RegisterHealer.FindCommittedAsync(
                partition.MemberAt(partition.PositionOf(earlier), earlier), key, entry.Slot, entry.Ballot) is not null)
        {
            return true;
        }

        return (await _probe.ExamineAsync(key, entry.Slot, cancellationToken)).Kind is null;
    }
}
