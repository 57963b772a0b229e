using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Commit;

/// <summary>The commit protocol, which makes each register linearizable across the drives of its partition.</summary>
/// <remarks>
/// Purpose: this class has one entry point for each kind of operation. AcceptRound, PrepareRound and ReadRound run the
/// phases. ReplicaViews and RegisterJudgement draw conclusions from the responses. FateFinder resolves uncertain
/// outcomes.
/// Concurrency: any caller. Writers of the same register queue here, so that they do not outbid each other.
/// See: docs/design/consistency.md.
/// </remarks>
internal sealed class RegisterQuorum
{
    private readonly StoreEngine _engine;
    private readonly KeyedLock _locks = new();
    private readonly ShardRestorer _restorer;
    private readonly OlderCodes _olderCodes;
    private readonly RegisterLister _lister;

    public RegisterQuorum(StoreEngine engine)
    {
        _engine = engine;
        _restorer = new ShardRestorer(engine);
        _olderCodes = new OlderCodes(engine);
        Settler = new RegisterSettler(engine);
        Reader = new RegisterReader(engine, Settler);
        Fates = new FateFinder(engine, Settler);
        _lister = new RegisterLister(engine, Reader);
    }

    internal RegisterSettler Settler { get; }

    private RegisterReader Reader { get; }

    private FateFinder Fates { get; }

    /// <summary>
    /// Writes a value without reading the register first, in one round trip. On success, the value is durable on a
    /// write quorum.
    /// </summary>
    /// <returns>
    /// The value or an error. WriteQuorumLost, StorageFull, NoSuchBucket (the bucket is closed) and Conflict mean that
    /// the value was certainly not written. OutcomeUnknown means that it may have been.
    /// </returns>
    public ValueTask<ObjectResult<RegisterValue>> WriteAsync(RegisterKey key, RegisterDraft draft, CancellationToken cancellationToken) =>
        WriteAsync(key, draft, amend: null, cancellationToken);

    /// <summary>
    /// Writes a draft after a callback has amended it. The callback may read the register. Only writers in this process
    /// are kept from intervening, so this suits a single-node store, where it saves the sync that a promise would cost.
    /// </summary>
    public async ValueTask<ObjectResult<RegisterValue>> WriteAsync(
        RegisterKey key,
        RegisterDraft draft,
        Func<RegisterKey, RegisterDraft, CancellationToken, ValueTask<ObjectResult<RegisterDraft>>>? amend,
        CancellationToken cancellationToken)
    {
        using BackgroundScope? urgent = BackgroundScope.Suspend(); // Clients may wait for the lock.
        using CommitSender.Admission admission = await _engine.Commits.AdmitAsync(cancellationToken);
        using KeyedLock.Holder holder = await _locks.AcquireAsync(key, cancellationToken);
        if (amend is not null)
        {
            ObjectResult<RegisterDraft> amended = await amend(key, draft, cancellationToken);
            if (!amended.IsOk)
            {
                return amended.Error;
            }

            draft = amended.Value;
        }

        for (int attempt = 0; attempt < _engine.Options.MaxAttempts; attempt++)
        {
            await Settler.PauseAsync(attempt - 1, cancellationToken);
            if (_engine.PartitionOf(key) is var latest && _olderCodes.NeedsExtension(latest, key, draft))
            {
                await _olderCodes.ExtendAsync(latest, key, draft, cancellationToken);
            }

            using StorePlacement.Use use = _engine.Enter();
            Partition partition = use.Placement.PartitionOf(key);
            Ballot ballot = _engine.Clock.Next();
            Proposal proposal = AdaptToCode(Proposal.Of(key, AddDates(key, draft, ballot), ballot), draft, partition);
            if (!CanBeChosen(partition, proposal))
            {
                return await FullDrives.ExplainAsync(_engine, ObjectError.WriteQuorumLost, [partition]);
            }

            AcceptRound round = await ProposeWithDataAsync(partition, proposal, prepared: null, cancellationToken);
            ProposalFate fate = await Fates.FindAsync(round, cancellationToken);
            NoteParity(key, draft);
            if (fate == ProposalFate.Chosen)
            {
                return ToValue(proposal, round);
            }

            ObjectError error = await PrepareRetryAsync(round, fate, use.Placement, cancellationToken);
            if (error != ObjectError.None)
            {
                return error;
            }
        }

        return ObjectError.Conflict;
    }

    /// <summary>Runs an atomic read-modify-write: prepare, resolve, settle, decide and accept.</summary>
    /// <param name="key">The register.</param>
    /// <param name="slot">A slot to resolve in addition to the current version.</param>
    /// <param name="decide">A pure function. After a lost race, it may be called again with a newer state.</param>
    /// <param name="cancellationToken">After cancellation, the mutation may or may not take effect.</param>
    /// <returns>
    /// The accepted value, or the error of the decision or the quorum. The value is null for a removal, or if nothing
    /// was written.
    /// </returns>
    public ValueTask<ObjectResult<RegisterValue?>> MutateAsync(
        RegisterKey key,
        VersionId? slot,
        Func<ResolvedRegister, MutationDecision> decide,
        CancellationToken cancellationToken) =>
        MutateAsync(key, slot, (state, _) => new ValueTask<MutationDecision>(decide(state)), cancellationToken);

    /// <summary>Runs an atomic read-modify-write whose decision may read other registers.</summary>
    /// <remarks>
    /// The decision runs after a read quorum has promised this attempt's ballot, and runs again for each new ballot.
    /// This makes a fence between two registers possible. Suppose that another writer first changes what the decision
    /// reads, and then writes to this register. Then either the decision sees the change, or the attempt loses.
    /// An attempt that may have been chosen is only settled. Its draft is never proposed as a new write without a new
    /// decision.
    /// With mayReplaceDamaged, a decision to write a new null version stands even if the former state is unknown.
    /// </remarks>
    public async ValueTask<ObjectResult<RegisterValue?>> MutateAsync(
        RegisterKey key,
        VersionId? slot,
        Func<ResolvedRegister, CancellationToken, ValueTask<MutationDecision>> decide,
        CancellationToken cancellationToken,
        bool mayReplaceDamaged = false)
    {
        using BackgroundScope? urgent = BackgroundScope.Suspend(); // Clients may wait for the lock.
        using CommitSender.Admission admission = await _engine.Commits.AdmitAsync(cancellationToken);
        using KeyedLock.Holder holder = await _locks.AcquireAsync(key, cancellationToken);
        bool isExtended = false;
        long began = _engine.Environment.Time.GetTimestamp();
        for (int attempt = 0; attempt < _engine.Options.MaxAttempts; attempt++)
        {
            await Settler.PauseAsync(attempt, began, cancellationToken);
            using StorePlacement.Use use = _engine.Enter();
            long started = _engine.Environment.Time.GetTimestamp();
            PreparedRegister prepared = await Settler.PrepareAsync(key, slot, cancellationToken);
            if (prepared.Error != ObjectError.None)
            {
                if (prepared.Error == ObjectError.ReadQuorumLost && use.Placement != _engine.Placement)
                {
                    continue;
                }

                return await FullDrives.ExplainAsync(_engine, prepared.Error, [use.Placement.PartitionOf(key)]);
            }

            ObjectError damage = await CheckAsync(_engine.Damage.Damaged, key, slot, isChange: true);
            MutationDecision decision = await DecideAsync(decide, prepared, damage, mayReplaceDamaged, cancellationToken);
            if (decision.Draft is not { } draft || decision.Error != ObjectError.None)
            {
                return new ObjectResult<RegisterValue?>(decision.Error, null);
            }

            // Use the partition that gave the promises. A later layout may assign other drives, which promised nothing.
            Partition partition = prepared.Views!.Partition;
            Proposal proposal = AdaptToCode(DatedProposalOf(key, draft, prepared), draft, partition);
            if (!CanBeChosen(partition, proposal))
            {
                return await FullDrives.ExplainAsync(_engine, ObjectError.WriteQuorumLost, [partition]);
            }

            if (!isExtended && _olderCodes.NeedsExtension(partition, key, draft) && BringsData(draft, prepared))
            {
                isExtended = true;
                await _olderCodes.ExtendAsync(partition, key, draft, cancellationToken);
                continue;
            }

            if (IsTooLateFor(started))
            {
                return ObjectError.Conflict;
            }

            if (await TryMutationAsync(partition, proposal, draft, started, use.Placement, cancellationToken) is { } result)
            {
                return result;
            }
        }

        return ObjectError.Conflict;
    }

    /// <summary>Reads a register linearizably.</summary>
    /// <returns>The state, ReadQuorumLost or RecordDamaged.</returns>
    public async ValueTask<ObjectResult<ResolvedRegister>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken)
    {
        while (true)
        {
            using StorePlacement.Use use = _engine.Enter();
            LocalDrive? damaged = _engine.Damage.Damaged;
            if (await CheckAsync(damaged, key, slot, isChange: false) is not ObjectError.None and var damage)
            {
                return damage;
            }

            // The index may have been repaired between the check and the read.
            ObjectResult<ResolvedRegister> read = await Reader.ReadAsync(key, slot, withInline, cancellationToken);
            if ((read.Error != ObjectError.ReadQuorumLost || use.Placement == _engine.Placement) && damaged == _engine.Damage.Damaged)
            {
                return read;
            }
        }
    }

    /// <summary>Reads one register as a listing with this request would.</summary>
    public async ValueTask<ObjectResult<ResolvedRegister>> ReadListedAsync(
        ListRequest request, byte[] name, VersionId slot, CancellationToken cancellationToken)
    {
        RegisterKey key = RegisterKey.Of(request.Space, request.Bucket, name);
        ObjectResult<ResolvedRegister> read = await ReadAsync(key, slot, withInline: false, cancellationToken);
        using StorePlacement.Use use = _engine.Enter();
        return read.IsOk || !request.ShowsUndecided
            ? read
            : await Reader.For(request).ReadAsync(key, slot, withInline: false, cancellationToken);
    }

    /// <summary>Lists resolved registers in key order, merged from enough drives to see every commit.</summary>
    /// <remarks>
    /// With a delimiter, one name inside a common prefix proves that the prefix is not empty, and the rest of the
    /// prefix is skipped. Registers without a live version are omitted. With AllVersions, only those with no version at
    /// all are omitted.
    /// </remarks>
    /// <returns>Rows with at most the requested number of entries, or ReadQuorumLost.</returns>
    public ValueTask<ObjectResult<RegisterPage>> ListAsync(ListRequest request, CancellationToken cancellationToken) =>
        ListAsync(request, partition: null, cancellationToken);

    /// <summary>Does the same for a range that lies in one partition, if that is given.</summary>
    public async ValueTask<ObjectResult<RegisterPage>> ListAsync(ListRequest request, int? partition, CancellationToken cancellationToken)
    {
        while (true)
        {
            using StorePlacement.Use use = _engine.Enter();
            ObjectResult<RegisterPage> page = await _lister.ListAsync(request, use.Placement, partition, cancellationToken);
            if (page.Error != ObjectError.ReadQuorumLost || use.Placement == _engine.Placement)
            {
                return _engine.Damage.Refuses(request) ? ObjectError.RecordDamaged : page;
            }
        }
    }

    private static ValueTask<ObjectError> CheckAsync(LocalDrive? damaged, RegisterKey key, VersionId? slot, bool isChange) =>
        damaged is null ? default : DamageGuard.CheckAsync(damaged, key, slot, isChange);

    private static async ValueTask<MutationDecision> DecideAsync(
        Func<ResolvedRegister, CancellationToken, ValueTask<MutationDecision>> decide,
        PreparedRegister prepared,
        ObjectError damage,
        bool mayReplaceDamaged,
        CancellationToken cancellationToken)
    {
        if (damage != ObjectError.None && !(damage == ObjectError.RecordDamaged && mayReplaceDamaged))
        {
            return MutationDecision.Stop(damage);
        }

        MutationDecision decision = await decide(prepared.ToResolved(), cancellationToken);
        bool isReplacement = decision.Draft is { Slot.IsNull: true, IsRemoval: false, KeepsBirth: false, OwnBirth: null };
        return damage == ObjectError.None || isReplacement ? decision : MutationDecision.Stop(damage);
    }

    /// <summary>Sends the proposal of a mutation, and determines its outcome.</summary>
    /// <returns>The result of the mutation, or null if it may be retried.</returns>
    private async ValueTask<ObjectResult<RegisterValue?>?> TryMutationAsync(
        Partition partition,
        Proposal proposal,
        RegisterDraft draft,
        long prepared,
        StorePlacement placement,
        CancellationToken cancellationToken)
    {
        AcceptRound round = await ProposeWithDataAsync(partition, proposal, prepared, cancellationToken);
        ProposalFate fate = await Fates.FindAsync(round, cancellationToken);
        NoteParity(proposal.Key, draft);
        if (fate == ProposalFate.Chosen)
        {
            return new ObjectResult<RegisterValue?>(ObjectError.None, proposal.IsRemoved ? null : ToValue(proposal, round));
        }

        ObjectError error = await PrepareRetryAsync(round, fate, placement, cancellationToken);
        if (error == ObjectError.None)
        {
            return null;
        }

        return new ObjectResult<RegisterValue?>(error, null);
    }

    // The dates are part of the value, so every coordinator that settles the proposal keeps them.
    private RegisterDraft AddDates(RegisterKey key, RegisterDraft draft, Ballot ballot)
    {
        if (draft.IsRemoval || draft.IsSwap)
        {
            return draft;
        }

        DateTimeOffset date = _engine.Clock.DateOf(ballot);
        RegisterDraft dated = draft.IsPlainWrite ? draft : _engine.Records.AddLateWrite(key.Space, draft, date);
        return date < ballot.Time
            ? _engine.Records.AddDates(key.Space, dated, Ballot.At(date) with { Incarnation = ballot.Clock ^ ballot.Incarnation })
            : dated;
    }

    // A birth that only carries the date is unique, so its writer can still recognize the value under another ballot.
    private Proposal DatedProposalOf(RegisterKey key, RegisterDraft draft, PreparedRegister prepared)
    {
        RegisterDraft dated = AddDates(key, draft, prepared.Ballot);
        Proposal proposal = ProposalOf(key, dated, prepared);
        return dated.OwnBirth == draft.OwnBirth ? proposal : proposal with { IsNewVersion = true };
    }

    private static Proposal ProposalOf(RegisterKey key, RegisterDraft draft, PreparedRegister prepared)
    {
        CommitInvariants.CheckPromises(prepared.Views!);
        Ballot? keptBirth = draft.OwnBirth;
        if (draft is { Slot: { IsNull: true }, KeepsBirth: true })
        {
            keptBirth = NullVersionOf(prepared)?.Entry.Birth;
        }

        // A version whose ID was drawn in advance is new, although its birth is below the ballot. A version from
        // another store is treated as a change to the past instead, because it may be older than versions that were
        // acknowledged long ago.
        Proposal proposal = Proposal.Of(key, draft, prepared.Ballot, keptBirth);
        Check.Invariant(draft.OwnBirth is null || proposal.Birth < proposal.Ballot);
        ValueGroup? present = FindLive(prepared.Judgement, proposal.Slot);
        bool isNew = !draft.IsRemoval && draft.OwnBirth is null && present is null;
        return proposal with
        {
            IsNewVersion = proposal.IsNewVersion || isNew,
            IsAmendment = draft is { KeepsBirth: true, IsSwap: false } && present is { IsCommitted: true },
            SafeHolders = draft is { KeepsBirth: true, IsSwap: false } && present is not null
                ? prepared.Views!.CountSafeHolders(present)
                : 0,
            IsNoted = draft.IsSwap && present is not null && prepared.Views!.IsCommittedByQuorum(present),
            ExcludesYounger = prepared.Views!.HasNothingYounger(proposal.Birth),

            // A requested removal has no AloneSince, so a drive that collects it raises its floor to the removal's own
            // ballot. That is necessary because its writer may still need to determine its outcome.
            AloneSince = FindAloneSince(draft, prepared.Views, present),
        };
    }

    // A swap keeps the exclusive range of the value that it replaces, which proves to outbid writers that they lost.
    private static Ballot? FindAloneSince(RegisterDraft draft, ReplicaViews views, ValueGroup? present)
    {
        Ballot? since = draft is { IsRemoval: false, Slot: { } slot } ? views.NothingChosenSince(slot) : null;
        if (!draft.IsSwap || since is null || present?.Entry is not { AloneSince: { } kept, Birth: var birth })
        {
            return since;
        }

        // The range omits the ballot that created the version, or an older release would conclude that its write lost.
        return kept > birth ? kept : birth.Next;
    }

    private Proposal AdaptToCode(Proposal proposal, RegisterDraft draft, Partition partition)
    {
        bool isNewData = proposal.DataShards > 0 && (draft.IsSwap || !draft.KeepsBirth);
        if (isNewData && partition.Quorums.NeedsSpareShards(proposal.DataShards) && _engine.Options.WaitsForSpareShards)
        {
            IReadOnlyList<DataPiece> pieces = _olderCodes.PiecesOf(proposal.Key, draft);
            int spare = SpareShards.CountFor(partition, pieces);

            // The parts of an upload keep their shards on the drives that miss its completion.
            bool isWritten = draft.Staged is not null || draft.IsSwap;
            proposal = proposal with { SpareShards = spare, SafeHolders = isWritten ? proposal.DataShards + spare : 0 };
        }

        bool isOutdated = _olderCodes.IsOutdated(partition.Layout, proposal.Key, draft);
        return isOutdated ? proposal with { IsOutdated = true } : proposal;
    }

    // An ordinary put knows its code, so its record need not be decoded.
    private void NoteParity(RegisterKey key, RegisterDraft draft)
    {
        if (draft.IsSwap || (draft.Staged?.HasExtraParity ?? draft is { KeepsBirth: false, Data.Count: > 0 }))
        {
            _engine.SuspectExtraParity(key, draft.Body);
        }
    }

    private static RegisterValue ToValue(Proposal proposal, AcceptRound round)
    {
        bool hasSpareShards = proposal.SpareShards == 0 || round is { IsChosen: true, Proposal.SpareShards: > 0 };
        return hasSpareShards ? proposal.ToValue() : proposal.ToValue() with { Shortfall = round };
    }

    // Whether the draft refers to other data than its slot has now.
    private static bool BringsData(RegisterDraft draft, PreparedRegister prepared)
    {
        ValueGroup? present = draft.Slot is { } slot ? FindLive(prepared.Judgement, slot) : null;
        return present?.Entry.Data.SequenceEqual(draft.AllData) != true;
    }

    private static ValueGroup? FindLive(RegisterJudgement state, VersionId slot) =>
        state.Asked?.Entry.Slot == slot ? state.Asked
        : state.Current?.Entry.Slot == slot ? state.Current
        : null;

    private static ValueGroup? NullVersionOf(PreparedRegister prepared) =>
        prepared.Judgement.Asked is { Entry.Slot.IsNull: true } asked ? asked
        : prepared.Judgement.Current is { Entry.Slot.IsNull: true } current ? current
        : null;

    // A proposal relies on promises, which are lost if a drive is replaced. After this much time, the replacement could
    // be voting before a proposal that is sent now arrives.
    private bool IsTooLateFor(long prepared) =>
        _engine.Environment.Time.GetElapsedTime(prepared) > _engine.Options.DriveDeadline;

    /// <summary>
    /// Sends a proposal. If it misses its quorum and some drives lack its data, restores their shards and sends it
    /// again.
    /// </summary>
    /// <param name="partition">The drives.</param>
    /// <param name="proposal">The proposal.</param>
    /// <param name="prepared">
    /// The timestamp at which the promises were requested, or null if the proposal relies on none.
    /// </param>
    /// <param name="cancellationToken">After cancellation, the outcome of the proposal is unknown.</param>
    private async ValueTask<AcceptRound> ProposeWithDataAsync(
        Partition partition, Proposal proposal, long? prepared, CancellationToken cancellationToken)
    {
        CommitInvariants.CheckNewValue(proposal, isPrepared: prepared is not null);

        // A drive that missed one part of an upload gets it now. Otherwise it would lose its shards of all the others.
        bool restoresSpareShards = proposal is { SpareShards: > 0, AddsParity: false };
        AcceptRound round = await Settler.ProposeAsync(
            partition, proposal, cancellationToken, canRestoreShards: restoresSpareShards);
        if (round.IsChosen || round.LackingShards.IsEmpty)
        {
            return round;
        }

        RestoredShards restored = await _restorer.RestoreAsync(
            partition, proposal, round.LackingShards, cancellationToken);
        return (restored.Positions.IsEmpty && !restoresSpareShards) || (prepared is { } time && IsTooLateFor(time))
            ? round
            : await Settler.ProposeAsync(
                partition,
                proposal with { InlineShards = restored.Inline, InlinePositions = restored.Positions },
                cancellationToken,
                earlier: round);
    }

    /// <summary>
    /// Whether enough drives are available, including quarantined ones. This is checked before any drive is called, so
    /// that a rejected write leaves nothing behind.
    /// </summary>
    private static bool CanBeChosen(Partition partition, Proposal proposal) => partition.Quorums.CanWrite(
        partition.Acceptors(proposal.Positions & partition.WritableAtAll()), proposal.LeastHolders);

    /// <summary>
    /// Handles a proposal that is not known to be chosen, and waits for a newer layout if one is needed.
    /// </summary>
    /// <returns>None if the write may be retried, or the error with which it ends.</returns>
    private async ValueTask<ObjectError> PrepareRetryAsync(
        AcceptRound round, ProposalFate fate, StorePlacement placement, CancellationToken cancellationToken)
    {
        CommitInvariants.CheckFate(round, fate);
        ObjectError error = fate == ProposalFate.Unknown ? ObjectError.OutcomeUnknown : await FindReasonAsync(round, cancellationToken);
        if (error != ObjectError.None || !round.IsFenced)
        {
            return error;
        }

        bool isNewer = await _engine.TryAwaitNewerAsync(placement, cancellationToken);
        return isNewer ? ObjectError.None : ObjectError.WriteQuorumLost;
    }

    /// <summary>
    /// Returns why a dead proposal failed, or None if the write may be retried under a higher ballot.
    /// </summary>
    private async ValueTask<ObjectError> FindReasonAsync(AcceptRound round, CancellationToken cancellationToken)
    {
        if (round.IsBucketClosed)
        {
            return ObjectError.NoSuchBucket;
        }

        if (round.Highest >= round.Proposal.Ballot)
        {
            return await _engine.FollowAsync(round.Highest, cancellationToken) ? ObjectError.None : ObjectError.WriteQuorumLost;
        }

        return round.IsFenced ? ObjectError.None
            : round.IsFull ? ObjectError.StorageFull
            : ObjectError.WriteQuorumLost;
    }
}
