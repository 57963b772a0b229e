using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Keeps the last readable value of a slot whose newest value cannot be read.</summary>
/// <remarks>
/// A commit drops the values that it supersedes. Before an unreadable value is committed, the record of its predecessor
/// is therefore copied to a register of the same partition. Drives keep shards as long as any register refers to them.
/// </remarks>
internal sealed class Fallbacks(StoreEngine engine)
{
    private readonly LossProbe _probe = new(engine);

    public static RegisterKey KeyOf(RegisterKey key) =>
        RegisterKey.Of(RegisterSpace.Fallbacks, key.Bucket, key.Name.Span);

    /// <returns>False if a predecessor may be readable, but cannot be kept at the moment.</returns>
    public async ValueTask<bool> TryKeepAsync(RegisterKey key, RegisterValue lost, CancellationToken cancellationToken)
    {
        RegisterEntry[]? candidates = key.Space == RegisterSpace.Objects ? await ListOlderAsync(key, lost) : [];
        if (candidates is null)
        {
            return false;
        }

        foreach (RegisterEntry older in candidates)
        {
            RegisterValue value = RegisterValue.Of(older);
            LossKind? loss = await _probe.FindLossAsync(key, value, cancellationToken);
            if (loss == LossKind.Lost && older.IsCommitted)
            {
                // A drive that has lost the entry may have retained the file, which this attempt makes readable.
                Partition partition = engine.PartitionOf(key);
                int dataShards = VersionDrafts.MostDataShards(engine.PiecesOf(key, value.Body, value.Data));
                Proposal again = Proposal.Again(key, older, dataShards, older.Ballot);
                await new ShardRestorer(engine).RestoreAsync(partition, again, partition.All, cancellationToken);
                loss = await _probe.FindLossAsync(key, value, cancellationToken);
            }

            if (loss is null)
            {
                return await TryWriteAsync(key, value, cancellationToken);
            }

            if (loss == LossKind.Unreachable && older.IsCommitted)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Examines the kept value of a slot.</summary>
    public async ValueTask<LossFinding> FindAsync(
        RegisterKey key, VersionId slot, CancellationToken cancellationToken) =>
        key.Space == RegisterSpace.Objects ? await _probe.ExamineAsync(KeyOf(key), slot, cancellationToken) : default;

    /// <summary>Frees the kept value, provided that the slot is still empty or still has this readable value.</summary>
    public async ValueTask<bool> TryDropAsync(
        RegisterKey key, VersionId slot, RegisterValue? readable, CancellationToken cancellationToken)
    {
        if (await HasSuccessorAsync(key, slot, readable))
        {
            return false;
        }

        if (key.Space != RegisterSpace.Objects || await ReadAsync(KeyOf(key)) is { IsOk: true, Value.Slot: null })
        {
            return true;
        }

        return (await engine.Quorum.MutateAsync(KeyOf(key), slot, DecideAsync, cancellationToken)).IsOk;

        // This runs under promises, so a node that keeps a value for a newer loss in the meantime outbids the removal.
        async ValueTask<MutationDecision> DecideAsync(ResolvedRegister state, CancellationToken token) =>
            await ReadAsync(key) is { IsOk: true } read && read.Value.Slot?.Birth == readable?.Birth
            && !await HasSuccessorAsync(key, slot, readable)
                ? MutationDecision.Accept(new RegisterDraft { Slot = slot, IsRemoval = true })
                : MutationDecision.Stop(ObjectError.PreconditionFailed);

        ValueTask<ObjectResult<ResolvedRegister>> ReadAsync(RegisterKey register) =>
            engine.Quorum.ReadAsync(register, slot, withInline: false, cancellationToken);
    }

    private async ValueTask<bool> TryWriteAsync(
        RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        if (!await engine.TryAllowFallbacksAsync(cancellationToken) || !await engine.FollowAsync(value.Ballot, cancellationToken))
        {
            return false;
        }

        RegisterDraft draft = new()
        {
            Slot = value.Slot,
            OwnBirth = value.Birth,
            Body = value.Body,
            Data = value.Data,
            DataShards = VersionDrafts.MostDataShards(engine.PiecesOf(key, value.Body, value.Data)),
        };
        return (await engine.Quorum.MutateAsync(KeyOf(key), value.Slot, Decide, cancellationToken)).IsOk;

        MutationDecision Decide(ResolvedRegister state) =>
            state.Slot is { } kept && kept.Birth >= value.Birth
                ? MutationDecision.Nothing
                : MutationDecision.Accept(draft);
    }

    // Until accepted drives are merged, a quorum of them can miss the lost value and return its predecessor.
    private async ValueTask<bool> HasSuccessorAsync(RegisterKey key, VersionId slot, RegisterValue? readable)
    {
        ReplicaViews views = await SlotSurvey.ReadAsync(engine, engine.PartitionOf(key), key, slot);
        return views.GroupsOf(slot) is [{ IsCommitted: true, Entry: { IsRemoved: false } newest }, ..]
            && newest.Birth != readable?.Birth;
    }

    // Lists the values with other data that the drives hold below the lost one, newest first, down to the last delete.
    // Returns null if too few drives respond to be sure of seeing the last chosen one.
    private async ValueTask<RegisterEntry[]?> ListOlderAsync(RegisterKey key, RegisterValue lost)
    {
        Partition partition = engine.PartitionOf(key);
        DriveReplica[] drives = [.. partition.Drives.SelectMany(replica => replica.Members)];
        DriveResult<RegisterView>[] views =
            await Task.WhenAll(drives.Select(drive => drive.ReadAsync(key, lost.Slot, withInline: false).AsTask()));
        HashSet<DriveReplica> votes =
            [.. drives.Where((_, index) => views[index] is { IsOk: true, Value.IsVoting: true })];
        if (!partition.Quorums.CanRead(partition.Find(replica => votes.Contains(replica.Members[0]))))
        {
            return null;
        }

        return
        [
            .. views.Where(view => view.IsOk)
                .SelectMany(view => view.Value!.Entries)
                .Where(entry => entry.Slot == lost.Slot && entry.Ballot < lost.Ballot)
                .OrderByDescending(entry => (entry.Ballot, entry.IsCommitted))
                .DistinctBy(entry => entry.Ballot)
                .TakeWhile(entry => entry is not { IsRemoved: true, IsCommitted: true })
                .Where(entry => !entry.IsRemoved && !entry.Data.SequenceEqual(lost.Data)),
        ];
    }
}
