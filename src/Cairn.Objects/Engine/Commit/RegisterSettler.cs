using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// Makes the state of a register certain. It runs phase 1, resolves the responses, and writes back any value that may
/// have been chosen.
/// </summary>
/// <remarks>
/// Steps:
/// (1) Prepare with a fresh ballot until R voting drives promise.
/// (2) Judge their entries. Before concluding that a value has too few shards (TooThin), also wait for the slow and the
/// quarantined drives.
/// (3) If a value may have been chosen, have W drives accept it again under the ballot, and restore its shards on
/// drives that lack them. Then start over, so that no two slots are ever written under one ballot.
/// Failure: giving up between steps decides nothing. The next operation that needs the register starts again.
/// </remarks>
internal sealed class RegisterSettler(StoreEngine engine)
{
    // This many entries are enough to get past a handful of removed versions in one call.
    private const int DeepLimit = 64;

    // Most conflicts end within this many attempts, so these keep the short backoff.
    private const int QuickAttempts = 4;

    // A competitor needs up to three rounds to settle a register, whereas an attempt that is outbid may take only one.
    private const int AttemptsPerPause = 4;

    // A restore also fails if a competitor replaces the value. If it keeps failing, the shards are damaged.
    private const int MaxFailedRestores = 3;

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    private readonly ShardRestorer _restorer = new(engine);

    /// <remarks>
    /// A write-back repeats a value's event unless a write quorum has shown its commit. Background work that writes
    /// back a chosen value therefore sets awaitsCommits, which waits for the slow drives that could show it.
    /// </remarks>
    public async ValueTask<PreparedRegister> PrepareAsync(
        RegisterKey key, VersionId? slot, CancellationToken cancellationToken, bool awaitsCommits = false)
    {
        Partition partition = engine.PartitionOf(key);
        int failedRestores = 0;
        PositionSet holders = default;
        long began = engine.Environment.Time.GetTimestamp();
        for (int attempt = 0; attempt < engine.Options.MaxAttempts; attempt++)
        {
            await PauseAsync(attempt, began, cancellationToken);

            // (1)
            PrepareRound round = new(partition, key, engine.Clock.Next(), slot, engine) { Awaited = holders };
            round.Start();
            await round.WaitAsync(cancellationToken);
            ReplicaViews views = round.ToViews();
            if (!await engine.FollowAsync(round.Highest, cancellationToken))
            {
                return PreparedRegister.Failed(ObjectError.ReadQuorumLost);
            }

            if (!views.HasQuorum)
            {
                if (round.Highest > round.Ballot)
                {
                    continue;
                }

                return PreparedRegister.Failed(ObjectError.ReadQuorumLost);
            }

            // (2)
            bool mayHearMore = awaitsCommits;
            while (mayHearMore && slot is { } awaited && views.WouldBeNotedAgain(awaited))
            {
                mayHearMore = await round.HearSlowAsync(views, cancellationToken);
            }

            RegisterJudgement judgement = await JudgePromisesAsync(round, views, slot, cancellationToken);
            if (judgement.IsCertain)
            {
                return new PreparedRegister(ObjectError.None, round.Ballot, views, judgement);
            }

            if (judgement.Open is null || judgement.OpenVerdict.Certainty == SlotCertainty.TooThin)
            {
                if (judgement.IsTorn || WasOutbid(round.Highest, round.Ballot))
                {
                    continue;
                }

                return new PreparedRegister(ObjectError.ReadQuorumLost, round.Ballot, views, judgement);
            }

            // (3)
            AcceptRound again = await WriteBackAsync(
                views, judgement.OpenVerdict.Winner!, round.Ballot, cancellationToken);
            holders = again.IsCommitHeld ? again.Accepted : default;
            failedRestores += partition.Quorums.CanWrite(again.Proposal.Positions) ? 0 : 1;
            bool maySucceed = failedRestores < MaxFailedRestores && HasWriteQuorum(partition);
            if (!again.IsChosen && !(WasOutbid(again.Highest, round.Ballot) && maySucceed))
            {
                return new PreparedRegister(ObjectError.ReadQuorumLost, round.Ballot, views, judgement);
            }
        }

        return PreparedRegister.Failed(ObjectError.Conflict);
    }

    /// <summary>
    /// Makes one slot certain and clears away values that were never chosen. The drives accept the winning value again
    /// under a new ballot, or a tombstone if there is no winning value. Younger open versions are settled first.
    /// </summary>
    /// <remarks>
    /// Below its newest live version, a drive shows its uncommitted entries, but shows committed entries only for the
    /// requested slot. Each slot must therefore be judged from responses to a request for that slot. In other
    /// responses, the one drive that missed a removal may report the version, while the tombstone stays hidden on the
    /// other drives.
    /// </remarks>
    /// <param name="key">The register.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="cancellationToken">Cancellation leaves the slot to the next operation that needs it.</param>
    /// <param name="onHeld">Receives the round that has chosen the slot's value, if it holds back its commit.</param>
    /// <returns>False if the slot cannot be cleared at the moment.</returns>
    public async ValueTask<bool> ClearAsync(
        RegisterKey key, VersionId slot, CancellationToken cancellationToken, Action<AcceptRound>? onHeld = null)
    {
        Partition partition = engine.PartitionOf(key);
        VersionId due = slot;
        PositionSet holders = default;
        long began = engine.Environment.Time.GetTimestamp();
        for (int attempt = 0; attempt < engine.Options.MaxAttempts; attempt++)
        {
            await PauseAsync(attempt, began, cancellationToken);
            PrepareRound round = new(partition, key, engine.Clock.Next(), due, engine) { Awaited = holders };
            round.Start();
            await round.WaitAsync(cancellationToken);
            ReplicaViews views = round.ToViews();
            if (!await engine.FollowAsync(round.Highest, cancellationToken) || (!views.HasQuorum && round.Highest <= round.Ballot))
            {
                return false;
            }

            if (!views.HasQuorum)
            {
                continue;
            }

            VersionId? above = views.OpenAbove(due);
            SlotVerdict verdict = views.Judge(due);
            while (above is null
                && verdict.Certainty == SlotCertainty.TooThin
                && (await round.HearMoreAsync(views, cancellationToken) || views.TryMarkFinal()))
            {
                above = views.OpenAbove(due);
                verdict = views.Judge(due);
            }

            if (above is { } younger)
            {
                due = younger;
                continue;
            }

            (bool isClear, Ballot highest, AcceptRound? held) = verdict.Certainty == SlotCertainty.TooThin
                ? (false, round.Highest, null)
                : await ClearAsync(views, due, verdict.Winner, round.Ballot, cancellationToken);
            holders = held?.Accepted ?? default;
            if (isClear && due == slot)
            {
                if (held is not null)
                {
                    onHeld?.Invoke(held);
                }

                return true;
            }

            if (!isClear && !(WasOutbid(highest, round.Ballot) && HasWriteQuorum(partition)))
            {
                return false;
            }

            due = isClear ? slot : due;
        }

        return false;
    }

    /// <summary>
    /// Judges the views, and fetches older entries from drives whose horizon hides something relevant.
    /// </summary>
    /// <remarks>
    /// The older entries are fetched later than the drive's first response. If the register has changed in between, a
    /// removal may have exposed them, while the versions written before that removal are missing from the first
    /// response. The responses are then torn.
    /// </remarks>
    /// <returns>
    /// A judgment that is certain, has an open slot, or is torn. If a drive does not respond, the judgment remains too
    /// shallow.
    /// </returns>
    public static async ValueTask<RegisterJudgement> JudgeAsync(ReplicaViews views, VersionId? slot)
    {
        while (true)
        {
            RegisterJudgement judgement = RegisterJudgement.Of(views, slot);
            if (judgement.TooShallow.IsEmpty)
            {
                return judgement;
            }

            foreach (int position in judgement.TooShallow)
            {
                DriveResult<ListReply> below = await LookBelowAsync(views, position);
                DriveResult<RegisterView> again = await views.Partition.Drives[position].ReadAsync(
                    views.Key, null, withInline: false);
                if (!below.IsOk || !again.IsOk)
                {
                    return judgement;
                }

                if (!views.IsStillTrue(position, again.Value))
                {
                    return judgement with { IsTorn = true };
                }

                Deepen(views, position, below.Value);
            }
        }
    }

    /// <summary>
    /// Has the drives accept a value again under a ballot that a quorum promised, and restores shards on drives that
    /// lack them.
    /// </summary>
    public async ValueTask<AcceptRound> WriteBackAsync(
        ReplicaViews views, ValueGroup group, Ballot ballot, CancellationToken cancellationToken)
    {
        CommitInvariants.CheckPromises(views);
        Proposal proposal = views.ToProposal(group, ballot);
        AcceptRound round;
        RestoredShards restored;
        int attempt = 0;

        // Healing may be writing the same shards. The drives then accept the value once it has finished.
        do
        {
            await PauseAsync(attempt++, cancellationToken);
            round = await ProposeAsync(views.Partition, proposal, cancellationToken, canRestoreShards: true);
            if (round.IsChosen || round.LackingShards.IsEmpty)
            {
                return round;
            }

            restored = await _restorer.RestoreAsync(views.Partition, proposal, round.LackingShards, cancellationToken);
        }
        while (attempt < engine.Options.MaxAttempts && IsBlocked(round, restored));

        return await ProposeAsync(
            views.Partition,
            proposal with
            {
                Positions = (views.Partition.All - round.LackingShards) | restored.Positions,
                InlineShards = restored.Inline,
                InlinePositions = restored.Inline is null ? default : restored.Positions,
            },
            cancellationToken);
    }

    /// <summary>Sends a proposal and waits until it is chosen or has failed.</summary>
    public async ValueTask<AcceptRound> ProposeAsync(
        Partition partition, Proposal proposal, CancellationToken cancellationToken, AcceptRound? earlier = null,
        bool canRestoreShards = false)
    {
        AcceptRound round = new(partition, proposal, engine.Commits, engine)
        {
            Earlier = earlier,
            CanRestoreShards = canRestoreShards,
        };
        round.Start();
        await round.WaitAsync(cancellationToken);
        if (round.MayWaiveSpareShards)
        {
            // The holders must record the waiver before the value counts, or a coordinator could still rule it out.
            Proposal waived = proposal with { SpareShards = 0, Positions = round.Accepted, AsksEveryDrive = true };
            return await ProposeAsync(partition, waived, cancellationToken, earlier: round);
        }

        if (round.IsChosen)
        {
            round.CheckHolders();
        }

        return round;
    }

    /// <summary>
    /// Backs off so that a competing coordinator can finish. The delay grows with the attempts, and is random so that
    /// the two do not retry in step.
    /// </summary>
    public ValueTask PauseAsync(int attempt, CancellationToken cancellationToken) =>
        PauseAsync(attempt, engine.Options.RetryPause, cancellationToken);

    /// <summary>Slow drives delay the competitor too, so this backoff grows with the time that the attempts have taken.</summary>
    public ValueTask PauseAsync(int attempt, long began, CancellationToken cancellationToken)
    {
        TimeSpan limit = engine.Options.RetryPause;
        if (attempt >= QuickAttempts)
        {
            TimeSpan needed = engine.Environment.Time.GetElapsedTime(began) * AttemptsPerPause / attempt;
            limit = TimeSpan.FromTicks(Math.Max(limit.Ticks, Math.Min(needed.Ticks, MaxPause.Ticks)));
        }

        return PauseAsync(attempt, limit, cancellationToken);
    }

    private async ValueTask PauseAsync(int attempt, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (attempt <= 0)
        {
            return;
        }

        double fraction = (engine.Environment.Entropy.NextUInt64() >> 11) / (double)(1UL << 53);
        TimeSpan pause = limit * (fraction * Math.Min(attempt, 8) / 8);
        await Task.Delay(pause, engine.Environment.Time, cancellationToken);
    }

    private async ValueTask<(bool IsClear, Ballot Highest, AcceptRound? Held)> ClearAsync(
        ReplicaViews views, VersionId slot, ValueGroup? winner, Ballot ballot, CancellationToken cancellationToken)
    {
        List<ValueGroup> groups = views.GroupsOf(slot);
        if (groups.Count == 0)
        {
            return (true, default, null);
        }

        AcceptRound again = winner is not null
            ? await WriteBackAsync(views, winner, ballot, cancellationToken)
            : await ProposeAsync(
                views.Partition,
                Proposal.Again(views.Key, groups[0].Entry, 0, ballot).AsRemoval(ballot, views.NothingChosenSince(slot)),
                cancellationToken);
        return (again.IsChosen, again.Highest, again.IsCommitHeld ? again : null);
    }

    // A value that seems to have too few shards may have more on the drives that have not responded yet.
    private static async ValueTask<RegisterJudgement> JudgePromisesAsync(
        PrepareRound round, ReplicaViews views, VersionId? slot, CancellationToken cancellationToken)
    {
        RegisterJudgement judgement = await JudgeAsync(views, slot);
        while (judgement.OpenVerdict.Certainty == SlotCertainty.TooThin
            && (await round.HearMoreAsync(views, cancellationToken) || views.TryMarkFinal()))
        {
            judgement = await JudgeAsync(views, slot);
        }

        return judgement;
    }

    private bool IsBlocked(AcceptRound round, RestoredShards restored) =>
        restored.WasRefused
        && !round.Partition.Quorums.CanWrite(round.Votes | round.Outstanding | restored.Positions)
        && engine.Environment.Time.GetElapsedTime(round.Began) < engine.Options.StragglerDelay;

    // Without one, coordinators would only outbid each other until their attempts run out.
    private static bool HasWriteQuorum(Partition partition) =>
        partition.Quorums.CanWrite(partition.Acceptors(partition.WritableAtAll()));

    // Whether a fresh ballot may succeed. An equal ballot counts as outbid, because a drive that has collected a
    // tombstone since its promise refuses even the ballot that it promised.
    private bool WasOutbid(Ballot highest, Ballot ballot) => highest >= ballot && engine.Follow(highest);

    private static ValueTask<DriveResult<ListReply>> LookBelowAsync(ReplicaViews views, int position)
    {
        RegisterKey key = views.Key;
        return views.Partition.Drives[position].ListAsync(new ListRequest
        {
            Space = key.Space,
            Bucket = key.Bucket,
            Prefix = key.Name,
            From = key.Name,
            AllVersions = true,
            OlderThan = views.HorizonOf(position),
            Limit = DeepLimit,
        });
    }

    private static void Deepen(ReplicaViews views, int position, ListReply below)
    {
        Ballot horizon = Ballot.Zero;
        IReadOnlyList<RegisterEntry> entries = [];
        if (below.Rows.Count > 0 && below.Rows[0].Name.Span.SequenceEqual(views.Key.Name.Span))
        {
            entries = below.Rows[0].Entries;
            horizon = below.Rows[0].IsCut ? entries[^1].Birth : Ballot.Zero;
        }

        views.AddDeeper(position, entries, horizon);
    }
}
