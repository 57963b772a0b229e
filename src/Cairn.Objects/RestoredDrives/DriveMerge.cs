using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Copies the newest committed value of each slot to all drives, after an operator accepted a drive.</summary>
/// <remarks>
/// Purpose: accepted drives vote although they lack chosen values, so a quorum can miss such a value. Healing relies on
/// quorums and cannot repair this.
/// Steps: (1) read the slot on all drives of the partition, and on the others if one of them has a newer value; (2) send
/// the value under its own ballot; (3) if a drive has promised a higher ballot, have the value chosen again.
/// Failure: a value with too few shards is copied too. Healing first lists it as lost and keeps its predecessor.
/// </remarks>
internal sealed class DriveMerge(StoreEngine engine)
{
    private readonly RegisterHealer _healer = new(engine);
    private readonly ShardRestorer _restorer = new(engine);
    private readonly HashSet<(DriveHandle Drive, BucketId Bucket)> _closed = [];

    /// <returns>Whether the drives of the walk agree on all committed values.</returns>
    /// <exception cref="HealInterruptedException">A drive or the buckets cannot be listed.</exception>
    public async ValueTask<bool> TryRunAsync(PeerWalk walk, CancellationToken stopping)
    {
        // A drive that saw the deletion of a bucket never accepts its values again.
        foreach (DriveHandle drive in walk.Sources)
        {
            if (await BucketGateCopy.ListAsync(drive) is { IsOk: true } gates)
            {
                _closed.UnionWith(gates.Value.Values.Where(gate => gate.IsClosed).Select(gate => (drive, gate.Bucket)));
            }
        }

        return await walk.TryRunAsync(VisitAsync, stopping);

        async ValueTask<bool> VisitAsync(RegisterKey key, RegisterEntry entry)
        {
            bool isMerged = await TryMergeAsync(key, entry, stopping);
            if (isMerged && engine.Layout.Progress.HasBegun && entry is { IsCommitted: true, Data.Count: > 0 })
            {
                await ReplaceMisplacedAsync(key, entry, stopping);
            }

            return isMerged;
        }
    }

    // A snapshot may be from a time when its drive had another position in the partition.
    private async ValueTask ReplaceMisplacedAsync(RegisterKey key, RegisterEntry entry, CancellationToken stopping)
    {
        Partition partition = engine.PartitionOf(key);
        foreach (DriveReplica drive in partition.Drives.SelectMany(replica => replica.Members))
        {
            if (await RegisterHealer.FindCommittedAsync(drive, key, entry.Slot, entry.Ballot) is { } held
                && held.ShardIndex != drive.Position
                && !await RegisterHealer.HoldsAsync(drive, key, entry.Slot, entry.Ballot))
            {
                // What cannot be repaired now stays in the queue, and thus in the verdict.
                RepairTicket ticket = new(key, entry.Slot);
                if (!(await new VersionRepair(engine, _healer).RunAsync(ticket, stopping)).IsWhole)
                {
                    engine.Repairs.Add(ticket);
                }

                return;
            }
        }
    }

    private static ValueGroup? FindCommitted(ReplicaViews views, VersionId slot) =>
        views.GroupsOf(slot).Find(group => group.IsCommitted);

    /// <returns>The newest value on any drive if it replaces the known one, and whether all former holders have responded.</returns>
    private async ValueTask<(RegisterEntry? Newer, bool IsComplete)> FindStrayAsync(
        ReplicaViews views, VersionId slot, RegisterEntry? known)
    {
        var (strays, isComplete) = await new FormerHolders(engine, views.Partition).ReadAsync(views.Key, slot);
        RegisterEntry? newest = views.GroupsOf(slot).Select(value => value.Committed).OfType<RegisterEntry>()
            .Concat(strays.Select(stray => stray.Entry))
            .Aggregate(known, (best, entry) => ValueOrder.IsNewer(entry, best) ? entry : best);
        return (ReferenceEquals(newest, known) ? null : newest, isComplete);
    }

    private async ValueTask<bool> TryMergeAsync(RegisterKey key, RegisterEntry listed, CancellationToken stopping)
    {
        // (1)
        VersionId slot = listed.Slot;
        using StorePlacement.Use use = engine.Enter();
        Partition partition = use.Placement.PartitionOf(key);
        ReplicaViews views = await SlotSurvey.ReadAsync(engine, partition, key, slot);
        bool isDone = views.Heard == partition.All;
        ValueGroup? value = FindCommitted(views, slot);
        RegisterEntry? stray = null;
        if (ValueOrder.IsNewer(listed, value?.Committed))
        {
            (stray, bool isComplete) = await FindStrayAsync(views, slot, value?.Committed);
            isDone &= isComplete;
        }

        if ((stray ?? value?.Committed) is not { } entry
            || (entry.IsRemoved && views.GroupsOf(slot).Count == (stray is null ? 1 : 0)))
        {
            return isDone;
        }

        PositionSet closed = partition.Find(replica => _closed.Contains((replica.Members[0].Drive, key.Bucket)));
        PositionSet lacking = views.Heard - (stray is null ? value!.Holders : default) - closed;
        Proposal late = Proposal.Again(key, entry, views.DataShardsOf(entry), entry.Ballot) with { IsNoted = true };
        if (lacking.IsEmpty)
        {
            return isDone;
        }

        // Drives without the entry may have retained its files. The attempt to restore the shards makes them readable.
        if (lacking.Count > 1)
        {
            await _restorer.RestoreAsync(partition, late, lacking, stopping);
        }

        if (!await MayCommitAsync(partition, late, stopping))
        {
            return false;
        }

        // (2) A drive would take an older value with a higher ballot for the successor.
        bool? isCopied = value?.Committed!.Ballot > entry.Ballot ? null : await CopyAsync(partition, late, lacking, stopping);
        if (isCopied is null && partition.Quorums.CanWrite(partition.All - closed))
        {
            await _healer.SupplyAsync(partition, late, lacking, stopping);
            isCopied = await TryChooseAgainAsync(views, entry, lacking, isStray: stray is not null, stopping);
        }

        // The walk may have passed over a bucket that too few drives knew, so another pass must follow.
        return isDone && isCopied != false && key.Space != RegisterSpace.Buckets;
    }

    // A drive that has retained its shard would commit the value without noticing that the others are lost.
    private async ValueTask<bool> MayCommitAsync(Partition partition, Proposal chosen, CancellationToken stopping) =>
        chosen.Data.Count == 0
        || await new LossProbe(engine).FindLossAsync(chosen.Key, chosen.ToValue(), stopping) is null
        || await new LostShards(engine).TryRecordAsync(partition, chosen, stopping);

    /// <returns>Whether all targets hold the value; null if one of them has promised a higher ballot.</returns>
    private async ValueTask<bool?> CopyAsync(
        Partition partition, Proposal chosen, PositionSet targets, CancellationToken stopping)
    {
        List<HealOutcome?> outcomes = [];
        foreach (int position in targets)
        {
            foreach (DriveReplica member in partition.Drives[position].Members)
            {
                outcomes.Add(await _healer.BringAsync(partition, chosen, member.Drive, stopping));
            }
        }

        return outcomes.Contains(null) ? null : outcomes.TrueForAll(outcome => outcome is { IsWhole: true });
    }

    // (3) The quorum that promises may lack the value. The second survey shows that no client has replaced it, and the
    // promises ensure that none will under a lower ballot.
    private async ValueTask<bool> TryChooseAgainAsync(
        ReplicaViews first, RegisterEntry entry, PositionSet lacking, bool isStray, CancellationToken stopping)
    {
        // The new ballot would hide a newer value that has not been merged yet.
        RegisterKey key = first.Key;
        if (await FindStrayAsync(first, entry.Slot, entry) is not (null, true))
        {
            return false;
        }

        RegisterSettler settler = engine.Quorum.Settler;
        PreparedRegister prepared = await settler.PrepareAsync(key, entry.Slot, stopping, awaitsCommits: true);
        if (prepared is not { Error: ObjectError.None, Views: { } promised })
        {
            return false;
        }

        ReplicaViews views = await SlotSurvey.ReadAsync(engine, promised.Partition, key, entry.Slot);
        ValueGroup? value = FindCommitted(views, entry.Slot);
        RegisterEntry? winner = promised.Judge(entry.Slot).Winner?.Entry;
        bool isReplaced = winner?.Ballot > entry.Ballot && !ValueOrder.Hides(winner, entry);
        if (isStray && ValueOrder.IsNewer(entry, value?.Committed) && !isReplaced)
        {
            // Every drive has refused the old ballot, so none of them has an entry that could be written back.
            Proposal anew = Proposal.Again(key, entry, views.DataShardsOf(entry), prepared.Ballot) with { IsNoted = true };
            return await MayCommitAsync(promised.Partition, anew, stopping)
                && await CopyAsync(promised.Partition, anew, lacking, stopping) == true;
        }

        if (value is null || !value.IsSameValue(entry) || winner?.Ballot > value.Ballot)
        {
            return views.Heard == promised.Partition.All;
        }

        Proposal again = promised.ToProposal(value, prepared.Ballot) with { IsNoted = true };
        return (await settler.WriteBackAsync(promised, value, prepared.Ballot, stopping)).IsChosen
            && await CopyAsync(promised.Partition, again, lacking, stopping) == true;
    }
}
