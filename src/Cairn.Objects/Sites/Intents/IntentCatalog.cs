using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites.Intents;

/// <summary>The intents that this site has voted for.</summary>
/// <remarks>
/// Invariant: an intent stays until this site has carried it out, or each site with a claim has said that it never will.
/// Failure: IOException where too few drives answer. Everything here may be repeated. Concurrency: any caller.
/// See: docs/design/sites.md.
/// </remarks>
public sealed class IntentCatalog
{
    private readonly StoreEngine _engine;
    private readonly SiteRecords _records;
    private readonly SlotReader _reader;
    private readonly SlotWalk _walk;
    private readonly ExtraParity _parity;

    internal IntentCatalog(StoreEngine engine, SiteRecords records, SlotReader reader, SlotWalk walk, ExtraParity parity) =>
        (_engine, _records, _reader, _walk, _parity) = (engine, records, reader, walk, parity);

    /// <summary>A deadline by the clock of this site's ballots, which may be ahead of its wall clock.</summary>
    public Ballot DeadlineIn(TimeSpan time) => Ballot.At(_engine.Clock.Next().Time + time);

    public bool IsOverdue(IntentClaim claim) => _engine.Clock.Next() > claim.Deadline;

    /// <summary>Keeps an intent durably, with its bytes.</summary>
    /// <param name="intent">As it came.</param>
    /// <param name="claim">Of the site that proposes it.</param>
    /// <param name="drops">SiteIdentity.Drops of this site, from before the intent was made.</param>
    /// <param name="read">Gets bytes from the proposer; null: they are gone.</param>
    /// <param name="cancellationToken">It may or may not be kept.</param>
    public async ValueTask<IntentVote> VoteAsync(
        WriteIntent intent,
        IntentClaim claim,
        long drops,
        Func<IntentRange, ValueTask<ReadOnlyMemory<byte>?>> read,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(intent);
        if (!_records.Stamps.Admits(intent.Id.Time))
        {
            return IntentVote.No;
        }

        _engine.Clock.Observe(intent.Id);
        if (!(await _records.DemandAsync(cancellationToken)).Shares(intent.State.Name.Bucket))
        {
            return IntentVote.Yes;
        }

        if (intent.State.Writes.Count > 0
            && await _reader.FindBucketAsync(intent.State.Name.Bucket, cancellationToken) is { } bucket
            && bucket.Owner != intent.State.Owner)
        {
            return IntentVote.No;
        }

        RegisterKey register = await RegisterOfAsync(intent, cancellationToken);
        await using StagedWrite staged = new(_engine.Data, register, intent.Id);
        SharedWrite write = intent.State.Writes.SingleOrDefault() ?? new SharedWrite(default, VersionRecord.DeleteMarker, default);
        if (!await staged.TryFillAsync(write, ReadAsync, cancellationToken))
        {
            return IntentVote.No;
        }

        RegisterDraft fresh = staged.DraftOf(intent.Place, write, KeptIntent.LineageOf(intent, drops, [claim])) with
        {
            OwnBirth = intent.Place.IsNull ? null : intent.Place.Birth,
        };
        IntentVote vote = default;
        ObjectResult<RegisterValue?> written = await TryChangeAsync(intent, async (kept, token) =>
        {
            staged.IsKept = false;
            vote = await IsRivalAsync(kept, intent, token) ? IntentVote.Rival : IntentVote.Yes;
            staged.IsKept = vote == IntentVote.Yes && kept?.Intent.Id != intent.Id;
            return staged.IsKept ? fresh : vote == IntentVote.Yes ? kept!.DraftWith([.. kept.Claims.Union([claim])]) : null;
        }, cancellationToken);
        staged.IsKept &= written.Error is ObjectError.None or ObjectError.OutcomeUnknown;
        await staged.EnsureSpareShardsAsync(_parity, written.Demand());
        return vote;

        async Task<ReadOnlyMemory<byte>?> ReadAsync(PieceRange run) => write.Body is { } body
            ? body.Slice((int)run.Offset, run.Count)
            : await read(RangeOf(intent, write.Record.Pieces[run.Piece], run));
    }

    /// <summary>Gives up a claim, and with the last one the intent.</summary>
    /// <returns>It came before its deadline, so this site has not begun to finish the intent.</returns>
    public async ValueTask<bool> WithdrawAsync(WriteIntent intent, IntentClaim claim, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(intent);
        bool isInTime = false;
        await ChangeAsync(intent, (kept, _) =>
        {
            isInTime = !IsOverdue(claim);
            return new(kept?.Intent.Id == intent.Id ? kept.DraftWith([.. kept.Claims.Except([claim])]) : null);
        }, cancellationToken);
        return isInTime;
    }

    /// <summary>Drops an intent that this site has carried out. Otherwise overdue claims can no longer be withdrawn in time.</summary>
    /// <returns>Null: it is gone.</returns>
    public async ValueTask<KeptIntent?> ReviewAsync(WriteIntent intent, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(intent);
        KeptIntent? left = null;
        await ChangeAsync(intent, async (kept, token) =>
        {
            bool isThere = kept?.Intent.Id == intent.Id;
            left = isThere && !await IsDoneAsync(intent, token) ? kept : null;
            return isThere && left is null ? kept!.DraftWith([]) : null;
        }, cancellationToken);
        return left;
    }

    /// <summary>Whether a kept intent may still be carried out: its basis stands, and it cannot be something that was removed.</summary>
    public async ValueTask<bool> CanFinishAsync(KeptIntent kept, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(kept);
        WriteIntent intent = kept.Intent;
        return !await IsDoneAsync(intent, cancellationToken)
            && (intent.State.Writes.Count == 0 || (await _records.DemandAsync(cancellationToken)).Drops == kept.Drops)
            && (intent.Basis is null || intent.Basis == BasisOf(await _reader.ReadCurrentAsync(intent.State.Name, cancellationToken)));
    }

    public async ValueTask<KeptIntent?> FindAsync(SlotName name, VersionId place, CancellationToken cancellationToken)
    {
        RegisterKey register = await _records.RegisterOfAsync(SiteRecords.IntentPrefix, name, cancellationToken);
        RegisterValue? value = (await _engine.Quorum.ReadAsync(register, place, withInline: true, cancellationToken)).Demand().Slot;
        return value is null ? null : new KeptIntent(register, value);
    }

    /// <returns>A page, and where to go on; null at the end.</returns>
    public ValueTask<(IReadOnlyList<KeptIntent> Intents, WalkCursor? Next)> ListAsync(
        WalkCursor from, int limit, CancellationToken cancellationToken) => _walk.ListIntentsAsync(from, limit, cancellationToken);

    /// <summary>Bytes of an intent that this site proposes.</summary>
    /// <returns>Null: they are gone.</returns>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadBytesAsync(SlotName name, IntentRange range, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(range);
        RegisterKey? home = range.IsKept ? await _records.RegisterOfAsync(SiteRecords.IntentPrefix, name, cancellationToken)
            : await _reader.FindBucketAsync(name.Bucket, cancellationToken) is { } bucket ? RegisterNames.OfObject(bucket.Id, name.Key)
            : null;
        if (home is not { } register || range is { DataShards: 0 } or { Run.Count: > PieceRange.MostBytes })
        {
            return null;
        }

        RegisterValue unnamed = new() { Slot = name.Slot, Birth = range.Run.Birth, Ballot = range.Run.Birth };
        DataPiece piece = new(range.Piece, range.Size, new ErasureCode(range.DataShards, range.ParityShards));
        return await _reader.ReadAsync(register, unnamed, piece, range.Run, cancellationToken);
    }

    /// <summary>The request that carries out a kept intent for which this site has got the votes.</summary>
    /// <param name="request">With the intent's state.</param>
    /// <param name="kept">The intent.</param>
    /// <param name="deadline">Of this site's claim at the voters.</param>
    public MergeRequest Finishing(MergeRequest request, KeptIntent kept, Ballot deadline)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(kept);
        return request with
        {
            Intent = kept,
            Drops = kept.Drops,
            IsFenced = true,
            Allows = (state, token) => MayCommitAsync(kept.Intent, deadline, state, token),
        };
    }

    internal static Ballot BasisOf(RegisterValue? current) => current?.Birth ?? Ballot.Zero;

    /// <summary>The vote of the site that commits, which comes last. Call under the promise of the object's register.</summary>
    internal async ValueTask<bool> MayCommitAsync(WriteIntent intent, Ballot deadline, ResolvedRegister state, CancellationToken token) =>
        _engine.Clock.Next() < deadline
        && (intent.Basis is null
            || (intent.Basis == BasisOf(state.Current)
                && !await IsRivalAsync(await FindAsync(intent.State.Name, intent.Place, token), intent, token)));

    /// <summary>Drops an intent, whatever claims it has.</summary>
    internal ValueTask DropAsync(WriteIntent intent, CancellationToken cancellationToken) =>
        ChangeAsync(intent, (kept, _) => new(kept?.Intent.Id == intent.Id ? kept.DraftWith([]) : null), cancellationToken);

    private static IntentRange RangeOf(WriteIntent intent, DataPiece piece, PieceRange run) =>
        new(intent.IsKept, piece.Id, piece.Size, piece.Code.DataShards, piece.Code.ParityShards, run);

    private async ValueTask<bool> IsRivalAsync(KeptIntent? kept, WriteIntent intent, CancellationToken cancellationToken) =>
        kept is not null && kept.Intent.Id != intent.Id && !await IsDoneAsync(kept.Intent, cancellationToken);

    private async ValueTask<bool> IsDoneAsync(WriteIntent intent, CancellationToken cancellationToken)
    {
        SlotName name = intent.State.Name;
        BucketDescription? bucket = await _reader.FindBucketAsync(name.Bucket, cancellationToken);
        RegisterValue? value = await _reader.ReadValueAsync(bucket, name, withInline: false, cancellationToken);
        return intent.IsDoneIn((await _reader.CompleteAsync(bucket, name, value, cancellationToken)).State);
    }

    private ValueTask<RegisterKey> RegisterOfAsync(WriteIntent intent, CancellationToken cancellationToken) =>
        _records.RegisterOfAsync(SiteRecords.IntentPrefix, intent.State.Name, cancellationToken);

    private async ValueTask ChangeAsync(
        WriteIntent intent, Func<KeptIntent?, CancellationToken, ValueTask<RegisterDraft?>> decide, CancellationToken cancellationToken) =>
        (await TryChangeAsync(intent, decide, cancellationToken)).Demand();

    /// <summary>Decides, under a promise, what becomes of whatever is kept in an intent's place. No draft: it stays.</summary>
    private async ValueTask<ObjectResult<RegisterValue?>> TryChangeAsync(
        WriteIntent intent, Func<KeptIntent?, CancellationToken, ValueTask<RegisterDraft?>> decide, CancellationToken cancellationToken)
    {
        RegisterKey register = await RegisterOfAsync(intent, cancellationToken);
        return await _engine.Quorum.MutateAsync(
            register,
            intent.Place,
            async (state, token) => await decide(state.Slot is null ? null : new KeptIntent(register, state.Slot), token) is { } draft
                ? MutationDecision.Accept(draft)
                : MutationDecision.Nothing,
            cancellationToken);
    }
}
