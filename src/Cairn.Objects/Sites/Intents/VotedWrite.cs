using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Sites.Intents;

/// <summary>One write or removal that this site commits only when enough other sites keep it.</summary>
/// <remarks>
/// Steps: (1) decide on a plain read, and describe the outcome as an intent; (2) the voters keep it; (3) decide again under the promise,
/// and commit if that is what they keep; (4) otherwise withdraw it, and begin again.
/// Invariant: a write replaces only older ones. So two that other sites finish in another order cannot replace each other.
/// Failure: the client hears that nothing happened only if every voter has given up the intent in time.
/// </remarks>
internal sealed class VotedWrite(StoreEngine engine, SiteRecords records, SlotReader reader, IntentCatalog intents, SharedMutation mutation)
{
    /// <summary>Each attempt that fails has met another writer of the key, who has mostly got through.</summary>
    private const int MostAttempts = 8;

    /// <summary>Pauses grow with the time that an attempt takes, up to this.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);

    private readonly RegisterKey _register = RegisterNames.OfObject(mutation.Bucket.Id, mutation.Name.Key);

    // What the last decision needs votes for; what has them; and whether the last decision commits that.
    private (WriteIntent Intent, RegisterDraft Draft)? _wanted;
    private (WriteIntent Intent, RegisterDraft Draft, Ballot Deadline)? _voted;
    private bool _isCommitted;

    // A removal counts from the moment in which it is remembered, even if the attempt that decided it loses.
    private bool _hasRemoved;

    public required IWriteVoters Voters { get; init; }

    /// <summary>Carries out a mutation at this site alone.</summary>
    public required Func<SharedMutation, CancellationToken, ValueTask<ObjectResult<RegisterValue?>>> Commit { get; init; }

    public async ValueTask<ObjectResult<RegisterValue?>> RunAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = engine.Environment.Time;
        long first = time.GetTimestamp();
        for (int attempt = 1; ; attempt++)
        {
            long started = time.GetTimestamp();
            ObjectResult<RegisterValue?>? written = await TryAsync(cancellationToken);

            // Between nearby sites, all attempts can fit into the time that one rival needs for its commit.
            if (written is not null || (attempt >= MostAttempts && time.GetElapsedTime(first) >= LongestPause))
            {
                return written ?? ObjectError.Conflict;
            }

            // Rivals that have each got some votes must not meet again. The more they are, the longer the pauses have to be.
            double share = engine.Environment.Entropy.NextUInt64() % 1024 / 1024.0;
            TimeSpan longest = new Backoff(time.GetElapsedTime(started), LongestPause).After(attempt);
            await Task.Delay(longest * share, time, cancellationToken);
        }
    }

    /// <returns>Null: another writer was in the way, and nothing has happened.</returns>
    private async ValueTask<ObjectResult<RegisterValue?>?> TryAsync(CancellationToken cancellationToken)
    {
        _voted = null;
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(_register, mutation.Name.Slot, false, cancellationToken);
        ObjectError error = read.IsOk ? (await DecideAsync(read.Value, cancellationToken)).Error : read.Error; // (1)
        if (error != ObjectError.None)
        {
            return error;
        }

        if (_wanted is var (intent, draft))
        {
            (error, Ballot deadline) = await Voters.ProposeAsync(intent); // (2)
            _voted = (intent, draft, deadline);
            if (error != ObjectError.None && await IsDataReplacedAsync(read.Value!, draft, cancellationToken))
            {
                error = ObjectError.Conflict;
            }
        }

        ObjectResult<RegisterValue?> written = error == ObjectError.None ? await CommitAsync() : error; // (3)
        if (written.Error == ObjectError.OutcomeUnknown || (written.IsOk && _isCommitted))
        {
            return written;
        }

        if (_hasRemoved)
        {
            return written.IsOk && _wanted is null ? written : ObjectError.OutcomeUnknown;
        }

        if (_voted is { Draft.Staged: var staged } && !await Voters.WithdrawAsync()) // (4)
        {
            // Callers keep the data of an unknown outcome. But if others finish this write, they do so with their own copies.
            await (staged is null ? ValueTask.CompletedTask : engine.Data.DiscardAsync(staged));
            return ObjectError.OutcomeUnknown;
        }

        return error == ObjectError.Conflict || (written.IsOk && _wanted is not null) ? (ObjectResult<RegisterValue?>?)null : written;
    }

    // A copy onto itself reuses the data of its slot. The voters cannot fetch that data once it has been re-encoded.
    private async ValueTask<bool> IsDataReplacedAsync(
        ResolvedRegister before, RegisterDraft draft, CancellationToken token)
    {
        if (draft.Data.Count == 0 || ObjectWrites.FindPresent(before, draft)?.Data.SequenceEqual(draft.Data) != true)
        {
            return false;
        }

        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
            _register, draft.Slot, withInline: false, token);
        return read.IsOk && read.Value.Slot?.Data.SequenceEqual(draft.Data) != true;
    }

    private async ValueTask<ObjectResult<RegisterValue?>> CommitAsync()
    {
        // A new version is named by its intent, and a mutation may only write the slot that it has asked for.
        SlotName name = _voted is { Draft.Slot: null, Intent.State.Name: var made } ? made : mutation.Name;
        try
        {
            return await Commit(mutation with { Name = name, Decide = DecideAsync }, CancellationToken.None);
        }
        catch (IOException)
        {
            // Only a decision throws, and so nothing was accepted.
            return ObjectError.ReadQuorumLost;
        }
    }

    private async ValueTask<MutationDecision> DecideAsync(ResolvedRegister state, CancellationToken token)
    {
        (_wanted, _isCommitted) = (null, false);
        MutationDecision decision = await mutation.Decide(state, token);
        if (decision.Draft is not { KeepsBirth: false } draft || (draft.IsRemoval && ObjectWrites.FindPresent(state, draft) is null))
        {
            return decision;
        }

        try
        {
            SlotState known = await ReadKnownAsync(state, draft, token);
            if (_voted is var (intent, voted, deadline) && Fits(intent, voted, draft, known)
                && await intents.MayCommitAsync(intent, deadline, state, token))
            {
                (_isCommitted, _hasRemoved) = (true, draft.IsRemoval);
                return MutationDecision.Accept(draft.IsRemoval ? draft : AsVoted(draft, intent.State));
            }

            _wanted = (await DescribeAsync(state, draft, known, token), draft);
            return MutationDecision.Nothing;
        }
        catch (IOException)
        {
            return MutationDecision.Stop(ObjectError.ReadQuorumLost);
        }
    }

    /// <summary>What the draft replaces or removes, as a state without writes.</summary>
    private async ValueTask<SlotState> ReadKnownAsync(ResolvedRegister state, RegisterDraft draft, CancellationToken token)
    {
        SlotState known = ObjectWrites.FindPresent(state, draft) is { } present && (draft.IsRemoval || present.Slot.IsNull)
            ? ObjectWrites.RemovalOf(mutation.Site, mutation.Name, present)
            : new SlotState(mutation.Name);
        return draft.Slot is { IsNull: true } ? known.Merge(await records.ReadRemovalAsync(known.Name, token)) : known;
    }

    private static RegisterDraft AsVoted(RegisterDraft draft, SlotState voted) => RecordDates.AddCreated(
        draft with { Slot = voted.Name.Slot, OwnBirth = voted.Writes[0].Id.Birth }, voted.Writes[0].Record.Fields.Created);

    private static bool Fits(WriteIntent intent, RegisterDraft voted, RegisterDraft draft, SlotState known) =>
        (draft.IsRemoval, draft.Slot) == (voted.IsRemoval, voted.Slot)
        && (draft.IsRemoval
            ? intent.State.Includes(known)
            : draft.Body.Span.SequenceEqual(voted.Body.Span) && draft.Data.SequenceEqual(voted.Data)
                && (draft.OwnBirth is not null || known.Vector.Latest.All(write => write.Birth < intent.State.Writes[0].Id.Birth)));

    private async ValueTask<WriteIntent> DescribeAsync(
        ResolvedRegister state, RegisterDraft draft, SlotState known, CancellationToken token)
    {
        engine.Clock.Observe(known.LatestStamp);
        engine.Clock.Observe(IntentCatalog.BasisOf(state.Current));
        Ballot? basis = mutation.IsConditional ? IntentCatalog.BasisOf(state.Current) : null;
        if (draft.IsRemoval)
        {
            return new WriteIntent(engine.Clock.Next(), known, basis);
        }

        Ballot birth = draft.OwnBirth ?? (draft.Slot is { IsNull: false } drawn ? drawn.Birth : engine.Clock.Next());
        if (draft.OwnBirth is null && engine.Clock.IsAhead(birth))
        {
            draft = RecordDates.AddCreated(draft, engine.Clock.DateOf(birth));
        }

        VersionId slot = draft.Slot ?? new VersionId(birth);
        RegisterValue value = Proposal.Of(_register, draft with { Slot = slot }, birth).ToValue() with
        {
            InlineShards = [.. (draft.Staged?.InlineShards ?? []).Select(shard => (ReadOnlyMemory<byte>?)shard)],
        };
        HeldWrite held = new(mutation.Site, _register, value);

        // Small data is on no drive yet, so it rides along.
        ReadOnlyMemory<byte>? body = draft.Staged is { InlineShards: not null, Piece.Size: var size }
            ? await reader.ReadAsync(held, new PieceRange(birth, 0, 0, (int)size), token)
            : null;
        SlotState written = new(mutation.Name with { Slot = slot })
        {
            Owner = mutation.Bucket.Owner,
            Writes = [held.Write with { Body = body }],
            Vector = slot.IsNull ? known.Vector.With(held.Write.Id) : SiteVector.Empty,
        };
        return new WriteIntent(engine.Clock.Next(), written, basis);
    }
}
