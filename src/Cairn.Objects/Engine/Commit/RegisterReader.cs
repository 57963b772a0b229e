using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// Reads registers linearizably. A read takes one round trip if the newest value is known to be committed, and may have
/// to settle the register otherwise.
/// </summary>
/// <remarks>
/// Steps:
/// (1) Ask R drives. The winning value is chosen if any drive has committed it, or if W drives hold it under one
/// ballot. In that case, return it.
/// (2) If the value wins only because of an empty response from a drive that may have collected its tombstone, ask the
/// holders of the value again.
/// (3) If the state is still uncertain, ask the other drives too.
/// (4) If that does not help, settle the register and return the result.
/// Invariants: a value that is merely pending is never returned, because a later read could miss it.
/// </remarks>
internal sealed class RegisterReader(StoreEngine engine, RegisterSettler settler)
{
    // A pending value of this age has lost its coordinator. A younger one is about to be committed by its coordinator.
    private static readonly TimeSpan OrphanAge = TimeSpan.FromSeconds(2);

    /// <summary>A register that cannot be settled yields its <see cref="PossibleState"/> instead of an error.</summary>
    public bool ShowsUndecided { get; init; }

    /// <summary>Returns the reader for the registers of a listing.</summary>
    public RegisterReader For(ListRequest request) =>
        request.ShowsUndecided ? new RegisterReader(engine, settler) { ShowsUndecided = true } : this;

    public async ValueTask<ObjectResult<ResolvedRegister>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken)
    {
        // (1)
        Partition partition = engine.PartitionOf(key);
        (PositionSet first, PositionSet others) = Choose(partition, withInline);
        ReadRound round = new(partition, key, slot, withInline, engine);
        round.Start(first, others);
        if (!round.IsDecided)
        {
            await round.WaitHedgedAsync(isOpening: false, cancellationToken);
        }

        if (!round.HasVotes)
        {
            return ObjectError.ReadQuorumLost;
        }

        if (Unanimous(round, slot) is { } agreed)
        {
            return await InlineReads.CompleteAsync(engine, key, round, agreed, cancellationToken);
        }

        ReplicaViews views = new(key, slot, partition, engine.Records);
        AddTo(views, round);
        RegisterJudgement judgement = await RegisterSettler.JudgeAsync(views, slot);
        if (!judgement.Unbacked.IsEmpty)
        {
            // (2)
            views = await AskAgainAsync(round, views, judgement.Unbacked, cancellationToken);
            judgement = await RegisterSettler.JudgeAsync(views, slot);
        }

        if (!judgement.IsCertain)
        {
            // (3)
            // While the code changes, the first drives to respond may be those that the quorum does not lack.
            PositionSet unheard = partition.Reachable() - views.Heard;
            bool isQuorumEnough = partition.Layout.CodeChange is null
                && judgement.OpenVerdict.Winner is not { SpareShards: > 0 };
            int missing = isQuorumEnough ? partition.Quorums.CountMissingToWrite(views.Voting) : unheard.Count;
            ReadRound rest = round.Again(Math.Max(1, missing));
            rest.Start(unheard, default);
            await rest.WaitAsync(cancellationToken);
            AddTo(views, rest);
            judgement = await RegisterSettler.JudgeAsync(views, slot);
        }

        if (judgement.IsCertain)
        {
            CommitOrphans(views, judgement);
            return ToResolved(views, judgement);
        }

        return await SettleAsync(key, slot, cancellationToken);
    }

    private async ValueTask<ObjectResult<ResolvedRegister>> SettleAsync(
        RegisterKey key, VersionId? slot, CancellationToken cancellationToken)
    {
        // (4) If settling is outbid repeatedly, do not report a conflict, because a read cannot conflict with anything.
        // Report that the state is unavailable for now, so that the caller can retry.
        PreparedRegister prepared = await settler.PrepareAsync(key, slot, cancellationToken);
        if (ShowsUndecided
            && prepared is { Undecided: not null, Views: { } promised }
            && promised.Partition.Layout == engine.Layout
            && PossibleState.Find(promised, slot, engine.Records) is { } possible)
        {
            return possible;
        }

        return prepared.Error switch
        {
            ObjectError.None => prepared.ToResolved(),
            ObjectError.Conflict => ObjectError.ReadQuorumLost,
            _ => await FullDrives.ExplainAsync(engine, prepared.Error, [engine.PartitionOf(key)]),
        };
    }

    // Keep the earlier responses of the other drives. A new empty response from one of them would raise the same doubt
    // again.
    private static async ValueTask<ReplicaViews> AskAgainAsync(
        ReadRound round, ReplicaViews earlier, PositionSet holders, CancellationToken cancellationToken)
    {
        ReadRound again = round.Again(holders.Count);
        again.Start(holders, default);
        await again.WaitAsync(cancellationToken);
        PositionSet answered = default;
        foreach (int position in again.Answered)
        {
            answered = again.Replies[position].IsOk ? answered.With(position) : answered;
        }

        ReplicaViews views = earlier.AskingAgain(answered);
        foreach (int position in answered)
        {
            views.Add(position, again.Replies[position].Value);
        }

        return views;
    }

    /// <summary>Selects the drives to ask: the nearest ones first, and late or overloaded ones last.</summary>
    /// <remarks>
    /// A call to another node costs more than computing a small data shard from a local parity shard. Several calls to
    /// one node cost less than the same number of calls to different nodes.
    /// </remarks>
    private static (PositionSet First, PositionSet Others) Choose(Partition partition, bool withInline)
    {
        PositionSet all = partition.ReachableAtAll();
        PositionSet reachable = partition.Preferred(all);
        PositionSet prompt = default;
        foreach (int position in reachable)
        {
            bool isPrompt = partition.Drives[position] is { Timing.IsLate: false, State: DriveState.Online };
            prompt = isPrompt ? prompt.With(position) : prompt;
        }

        PositionSet first = default;
        for (int index = 0; index < partition.Quorums.Rules.Count; index++)
        {
            QuorumRule rule = partition.Quorums.Rules[index];
            AddNearest(PositionSet.First(rule.Width), rule.Read);
        }

        if (withInline)
        {
            AddNearest(partition.All, SmallPieces.GetDataShards(partition.Layout));
        }

        // While the code changes, not every position can take the place of another.
        if (partition.Layout.CodeChange is null)
        {
            first = new ReadBalance(partition, DriveCall.Read).Apply(first, prompt - first);
        }

        return (first, all - first);

        void AddNearest(PositionSet among, int wanted)
        {
            first |= partition.NearestOf((prompt & among) - first, wanted - (first & among).Count);
            first |= partition.NearestOf((reachable & among) - first, wanted - (first & among).Count);
        }
    }

    private static void AddTo(ReplicaViews views, ReadRound round)
    {
        foreach (int position in round.Answered)
        {
            if (round.Replies[position] is { IsOk: true } reply)
            {
                views.Add(position, reply.Value);
            }
        }
    }

    /// <summary>
    /// The fast path for the usual case, which builds no views: all drives hold the same single entry and it is
    /// committed, or all hold nothing. Returns null in any other case.
    /// </summary>
    private static ResolvedRegister? Unanimous(ReadRound round, VersionId? slot)
    {
        RegisterEntry? entry = null;
        bool isCommitted = false;
        bool isEmpty = false;
        foreach (int position in round.Answered)
        {
            if (round.Replies[position] is not { IsOk: true } reply)
            {
                continue;
            }

            IReadOnlyList<RegisterEntry> entries = reply.Value.Entries;
            if (entries.Count > 1 || (entries.Count == 0 && entry is not null) || (entries.Count == 1 && isEmpty))
            {
                return null;
            }

            if (entries.Count == 0)
            {
                isEmpty = true;
                continue;
            }

            if (entry is not null && (entry.Slot != entries[0].Slot || entry.Ballot != entries[0].Ballot))
            {
                return null;
            }

            entry = entries[0];
            isCommitted |= entry.IsCommitted;
        }

        if (entry is null)
        {
            return new ResolvedRegister(null, null);
        }

        if (!isCommitted || (slot is { } asked && asked != entry.Slot))
        {
            return null;
        }

        if (entry.IsRemoved)
        {
            return new ResolvedRegister(null, null);
        }

        RegisterValue value = RegisterValue.Of(entry) with { InlineShards = InlineShardsOf(round, entry) };
        return new ResolvedRegister(value, slot is null ? null : value);
    }

    private static ReadOnlyMemory<byte>?[] InlineShardsOf(ReadRound round, RegisterEntry entry)
    {
        ReadOnlyMemory<byte>?[]? shards = null;
        foreach (int position in round.Answered)
        {
            if (round.Replies[position] is { IsOk: true, Value: { HasInline: true } view }
                && view.Entries[0].ShardIndex == position)
            {
                shards ??= new ReadOnlyMemory<byte>?[round.Partition.Width];
                shards[position] = view.Inline;
            }
        }

        return entry.Data.Count == 0 || shards is null ? [] : shards;
    }

    private void CommitOrphans(ReplicaViews views, RegisterJudgement judgement)
    {
        foreach (ValueGroup? group in (ReadOnlySpan<ValueGroup?>)[judgement.Current, judgement.Asked])
        {
            if (group is { IsCommitted: false }
                && engine.Clock.LeadOf(group.Ballot) < -OrphanAge
                && group.HoldersAtBallot.Count >= views.CountSafeHolders(group))
            {
                engine.Commits.SendFound(views.Partition, views.Key, group);
            }
        }
    }

    private static ResolvedRegister ToResolved(ReplicaViews views, RegisterJudgement judgement) => new(
        judgement.Current is { } current ? views.ToValue(current) : null,
        judgement.Asked is { } asked ? views.ToValue(asked) : null);
}
