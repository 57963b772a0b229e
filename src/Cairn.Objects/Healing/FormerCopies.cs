using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Healing;

/// <summary>Decides whether a drive may drop an entry of a position that it no longer holds.</summary>
/// <remarks>
/// Purpose: a finished move does not prove that the partition has the value, because its drives may since have been
/// restored from snapshots, replaced or damaged.
/// Invariants: a copy stays while it may be needed to read a current value, or the last readable state of a lost one.
/// See: docs/design/restored-drives.md.
/// </remarks>
internal sealed class FormerCopies(StoreEngine engine)
{
    private readonly LossProbe _probe = new(engine);
    private readonly LossProbe _partitionProbe = new(engine) { UsesStrays = false };

    /// <summary>Whether the drive that now has the entry's position holds the same shards. This is the usual case.</summary>
    public async ValueTask<bool> IsDuplicateAsync(RegisterKey key, RegisterEntry copy)
    {
        Partition partition = engine.PartitionOf(key);
        return copy.ShardIndex < partition.Width && await HoldsSameAsync(partition.Drives[copy.ShardIndex], key, copy);
    }

    /// <summary>Whether the drives of the partition can supply the entry's data by themselves.</summary>
    public async ValueTask<bool> IsReadableAsync(RegisterKey key, RegisterEntry entry, CancellationToken cancellationToken) =>
        await _partitionProbe.FindLossAsync(key, RegisterValue.Of(entry), cancellationToken) is null;

    /// <summary>Brings the partition what it needs of the copy, and returns whether the copy may then be dropped.</summary>
    public async ValueTask<bool> TryReleaseAsync(RegisterKey key, RegisterEntry copy, CancellationToken cancellationToken)
    {
        if (await SurveyAsync(key, copy) is not { } views)
        {
            return false;
        }

        List<ValueGroup> values = views.GroupsOf(copy.Slot);
        RegisterEntry? newest = values.Find(value => value.IsCommitted)?.Committed;
        if (newest is not null && SharesData(newest, copy))
        {
            return await TrySecureAsync(views, newest, cancellationToken);
        }

        if (newest is not null && newest.Ballot >= copy.Ballot)
        {
            return copy.Data.Count == 0 || await TryReleaseReplacedAsync(views, newest, copy, cancellationToken);
        }

        if (!copy.IsCommitted)
        {
            return true;
        }

        // A quorum without the value proves its deletion, unless the quorum counts accepted drives.
        return !await engine.IsRestoringAsync()
            && (!values.Exists(value => SharesData(value.Entry, copy)) || await TrySecureAsync(views, copy, cancellationToken));
    }

    public static bool SharesData(RegisterEntry left, RegisterEntry right) => left.Data.Intersect(right.Data).Any();

    // If the successor cannot be read, the copy may be needed for the last readable state of the key.
    private async ValueTask<bool> TryReleaseReplacedAsync(
        ReplicaViews views, RegisterEntry successor, RegisterEntry copy, CancellationToken cancellationToken)
    {
        RegisterKey key = views.Key;
        if (successor.IsRemoved || await _probe.FindLossAsync(key, RegisterValue.Of(successor), cancellationToken) is null)
        {
            return true;
        }

        Proposal lost = Proposal.Again(key, successor, views.DataShardsOf(successor), successor.Ballot);
        RegisterKey fallback = Fallbacks.KeyOf(key);
        if (!await new LostShards(engine).TryRecordAsync(engine.PartitionOf(key), lost, cancellationToken)
            || await SurveyAsync(fallback, copy) is not { } kept)
        {
            return false;
        }

        return kept.GroupsOf(copy.Slot).Find(value => SharesData(value.Entry, copy)) is not { } same
            || await TrySecureAsync(kept, same.Entry, cancellationToken);
    }

    private static async Task<bool> HoldsSameAsync(Replica position, RegisterKey key, RegisterEntry entry) =>
        await RegisterHealer.FindCommittedAsync(position.Members[0], key, entry.Slot, entry.Ballot) is { } held
        && held.Data.SequenceEqual(entry.Data)
        && await RegisterHealer.HoldsShardsAsync(position.Members[0], held);

    private async ValueTask<bool> TrySecureAsync(ReplicaViews views, RegisterEntry entry, CancellationToken cancellationToken)
    {
        // While one drive is away, the others show that they have a shard to spare, so that no value is read in full.
        RegisterKey key = views.Key;
        bool[] holds = await Task.WhenAll(engine.PartitionOf(key).Drives.Select(position => HoldsSameAsync(position, key, entry)));
        if (holds.Count(isHeld => isHeld) > views.DataShardsOf(entry) || await IsReadableAsync(key, entry, cancellationToken))
        {
            return true;
        }

        await new VersionRepair(engine, new RegisterHealer(engine)).RunAsync(new(key, entry.Slot), cancellationToken);

        // A value that all drives together cannot supply must not hold up a change of the layout.
        return await IsReadableAsync(key, entry, cancellationToken)
            || await _probe.FindLossAsync(key, RegisterValue.Of(entry), cancellationToken) is not (null or LossKind.Unreachable);
    }

    private async ValueTask<ReplicaViews?> SurveyAsync(RegisterKey key, RegisterEntry copy)
    {
        using StorePlacement.Use use = engine.Enter();
        Partition partition = use.Placement.PartitionOf(key).AsLeaving;
        ReplicaViews views = await SlotSurvey.ReadAsync(engine, partition, key, copy.Slot);
        return partition.Quorums.CanRead(views.Voting) ? views : null;
    }
}
