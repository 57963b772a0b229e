using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Merges one state of another site into this one.</summary>
/// <remarks>
/// Steps, all decided under the promise of the object's register: (1) read what is remembered as removed, and then whether removals
/// were forgotten since the state was read: if so, ask for it again; (2) every write that stands and is not shown goes into the
/// conflict log; (3) the bytes of the write to be shown are staged; (4) the register takes it, with the vector. Where no write
/// stands, (5) the removal is remembered, and then the register is emptied.
/// What takes long, (2) and (3), is done before or between attempts, so no writer waits for a slow link.
/// Failure: IOException. Each step is durable and harmless by itself, so a merge may be cut off anywhere and done again.
/// </remarks>
internal sealed class SlotMerge(StoreEngine engine, SiteRecords records, SlotReader reader, MergeRequest request) : IAsyncDisposable
{
    /// <summary>Further attempts are left to the caller, who pauses between them.</summary>
    private const int MostAttempts = 32;

    private readonly SlotName _name = request.State.Name;
    private readonly List<StagedWrite> _staged = [];
    private readonly HashSet<(Ballot Birth, Amendments Amended)> _logged = [];

    /// <summary>Losers that only this site has and cannot read. They stay in its conflict log, even if the winner goes.</summary>
    private readonly HashSet<Ballot> _unreadable = [];

    private SlotState _incoming = request.State;
    private long _drops = request.Drops;
    private MergeOutcome _outcome;
    private bool _hasJoinedOthers;
    private Ballot? _gone;
    private SavedChunks? _chunks;

    // What a decision leaves to be done before the next attempt, and the staged bytes that it uses.
    private Func<CancellationToken, ValueTask>? _next;
    private SharedWrite? _shown;
    private StagedWrite? _used;

    /// <summary>Ends the deletion of a bucket that was begun and left.</summary>
    public required BucketWrites Buckets { get; init; }

    /// <summary>Records the master key of each write that this site stores.</summary>
    public required ObjectKeys Keys { get; init; }

    public required ExtraParity Parity { get; init; }

    public required SlotWalk Walk { get; init; }

    public async ValueTask<MergeOutcome> RunAsync(CancellationToken cancellationToken)
    {
        // A promise costs a sync on the drives. A state without its bytes is mostly known already, or needs them fetched first.
        bool isPromised = request.IsFenced || _incoming.Writes.Any(write => write.Body is not null);
        for (int attempt = 0; attempt < MostAttempts; attempt++)
        {
            if (!records.Stamps.Admits(_incoming.LatestStamp.Time))
            {
                return MergeOutcome.DateAhead;
            }

            engine.Clock.Observe(_incoming.LatestStamp);
            BucketDescription? bucket = await reader.FindBucketAsync(_name.Bucket, cancellationToken);
            if (attempt == 0 && bucket is not null && _incoming.Writes is [{ Body: not null } brought])
            {
                // Nearly always it is the write to be shown. Staged ahead, it needs one promise instead of two.
                await StageAsync(RegisterNames.OfObject(bucket.Id, _name.Key), brought, cancellationToken);
            }

            if (isPromised && bucket is not null)
            {
                await MutateAsync(bucket, cancellationToken);
            }
            else
            {
                Reset();
                RegisterValue? value = await reader.ReadValueAsync(bucket, _name, withInline: false, cancellationToken);
                MutationDecision decision = await DecideAsync(bucket, value, cancellationToken);
                _next ??= decision.Draft is null ? null : static _ => ValueTask.CompletedTask;
            }

            if (_next is null)
            {
                await (_chunks?.DropAsync(cancellationToken) ?? ValueTask.CompletedTask);
                if (_shown is { } shown)
                {
                    await new RepeatedImports(engine.Quorum)
                        .SeparateAsync(bucket!.Id, _name.Key, shown, _hasJoinedOthers, cancellationToken);
                }

                return _outcome;
            }

            await _next(cancellationToken);
            isPromised = true;
        }

        throw new IOException($"{_name} is changing too often to be merged with another site's changes.");
    }

    /// <summary>Puts the writes of the state into the conflict log, instead of merging it.</summary>
    public async ValueTask LogAsync(ConflictReason reason, CancellationToken cancellationToken)
    {
        foreach (SharedWrite write in _incoming.Writes)
        {
            await LogAsync(write, reason, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (StagedWrite staged in _staged)
        {
            await staged.DisposeAsync();
        }
    }

    private async ValueTask MutateAsync(BucketDescription bucket, CancellationToken cancellationToken)
    {
        bool isChanged = false;
        ObjectResult<RegisterValue?> written = await engine.Quorum.MutateAsync(
            RegisterNames.OfObject(bucket.Id, _name.Key),
            _name.Slot,
            async (state, token) =>
            {
                Reset();
                MutationDecision decision = request.Allows is null || await request.Allows(state, token)
                    ? await DecideAsync(bucket, state.Slot, token)
                    : MutationDecision.Nothing;
                isChanged = decision.Draft is not null;
                _used?.IsKept = true;
                _hasJoinedOthers |= _used is not null && state.Current is not null;
                return decision;
            },
            cancellationToken);
        if (written.Error is not (ObjectError.None or ObjectError.OutcomeUnknown))
        {
            _used?.IsKept = false;
        }
        else if (_shown is { } shown)
        {
            // The commit may have waited for a slow drive, and a whole rotation may have marked the key as unused meanwhile.
            await AdoptKeyAsync(_used, shown, cancellationToken);
        }

        // The drives refuse a bucket that is half deleted, and no client may ever come to end that.
        await Buckets.ExplainAsync(bucket, written.Error, cancellationToken);
        written.Demand();
        if (_used is not null)
        {
            await _used.EnsureSpareShardsAsync(Parity, written.Value);
        }

        _outcome = isChanged && _outcome == MergeOutcome.Known ? MergeOutcome.Applied : _outcome;
    }

    // An attempt that is decided again has surely not taken root.
    private void Reset()
    {
        _used?.IsKept = false;
        (_next, _used) = (null, null);
        _shown = null;
    }

    private async ValueTask<MutationDecision> DecideAsync(BucketDescription? bucket, RegisterValue? value, CancellationToken token)
    {
        HeldSlot held = await reader.CompleteAsync(bucket, _name, value, token); // (1)
        held = _unreadable.Aggregate(held, static (rest, birth) => rest.WithoutHidden(birth));
        SiteIdentity site = await records.DemandAsync(token);
        if (_incoming.Writes.Count > 0 && site.Drops != _drops)
        {
            return Later(ReadAgainAsync);
        }

        if (held.State.Contradicts(_incoming))
        {
            return Stop(MergeOutcome.Contradiction);
        }

        SlotState merged = held.RankImport(site.Id, _incoming).Merge(_incoming);
        if (site.HasOnlyOwnWrites && merged.Vector.Latest.Any(write => write.Site != site.Id))
        {
            return Later(async later => await records.ChangeAsync(known => known! with { HasOnlyOwnWrites = false }, later));
        }

        if (merged.Writes.Count > 0 && Refuse(bucket) is { } refusal)
        {
            return Stop(refusal);
        }

        SharedWrite[] doubted = request.IsDoubted is null ? [] : [.. merged.Writes.Where(write => request.IsDoubted(write))];
        merged = doubted.Length == 0 ? merged : merged with { Writes = [.. merged.Writes.Except(doubted)] };
        SharedWrite? shown = merged.Writes.Count > 1 ? request.Choose(merged.Writes) : merged.Writes.SingleOrDefault();
        SharedWrite[] restored = [.. doubted.Union(FindOverruled(site, held, merged))];
        foreach ((SharedWrite write, ConflictReason reason) in ToLog(held, merged, shown, restored))
        {
            if (!_logged.Contains((write.Id.Birth, write.Amended)))
            {
                return MustWaitFor(write) ? Stop(MergeOutcome.BodyMissing) : Later(later => TryLogAsync(write, reason, later)); // (2)
            }
        }

        if (shown is null)
        {
            return await RemoveAsync(held, doubted.Length == 0 ? merged : held.Removal, token);
        }

        MutationDecision decision = Show(bucket!, held, merged, shown);
        _shown = shown;
        await AdoptKeyAsync(_used, shown, token);
        return decision;
    }

    // Only staged writes count: a version that this site already holds may have been rotated to another key here.
    private async ValueTask AdoptKeyAsync(StagedWrite? staged, SharedWrite write, CancellationToken token)
    {
        if (staged is not null)
        {
            ObjectError error = await Keys.AdoptAsync(staged.Register, write.Record.Fields.Encryption, token);
            new ObjectResult<bool>(error, true).Demand();
        }
    }

    private MergeOutcome? Refuse(BucketDescription? bucket) =>
        bucket is null ? MergeOutcome.BucketMissing
        : _incoming.Writes.Count > 0 && bucket.Owner != _incoming.Owner ? MergeOutcome.OtherOwner
        : _incoming.Writes.Count > 0 && request.Into is { } into && into != bucket.Id ? MergeOutcome.Namesake
        : !_name.Slot.IsNull && !bucket.ShowsVersions() ? MergeOutcome.BucketMissing
        : null;

    // If another site knows a later write of this site than this site does, the drives have gone back in time. A write that seems to
    // precede that one may have followed it under a clock that went back too.
    private SharedWrite[] FindOverruled(SiteIdentity site, HeldSlot held, SlotState merged) =>
        held.Shown is { Write: { IsDeleteMarker: false } present } && present.Id.Site == site.Id && merged.Find(present.Id.Birth) is null
        && _incoming.Vector.Latest.Any(latest => latest.Site == site.Id && !held.State.Knows(latest))
            ? [present]
            : [];

    private IEnumerable<(SharedWrite Write, ConflictReason Reason)> ToLog(
        HeldSlot held, SlotState merged, SharedWrite? shown, SharedWrite[] restored)
    {
        // A lock that the removal has not seen cannot keep the version if either lacks a rank.
        bool isLocked = held.Shown is { Write: var present } && merged.Find(present.Id.Birth) is null && restored.Length == 0
            && (merged.SeenLocks ?? present.LockRanks) == present.LockRanks
            && !present.Record.Fields.AllowRemoval(
                engine.Environment.Time.GetExpiryTime(), bypassesGovernance: merged is not { IsPurged: true, SeenLocks: null });
        return merged.Writes
            .Where(write => !ReferenceEquals(write, shown) && !held.Hidden.Any(hidden => ReferenceEquals(hidden.Write, write)))
            .Select(write => (write, ConflictReason.Concurrent))
            .Concat(restored.Select(write => (write, ConflictReason.Restored)))
            .Concat(isLocked ? [(held.Shown!.Write, ConflictReason.Locked)] : []);
    }

    // (5)
    private async ValueTask<MutationDecision> RemoveAsync(HeldSlot held, SlotState removal, CancellationToken token)
    {
        if (!held.Removal.Includes(removal))
        {
            new ObjectResult<bool>(await records.KeepRemovalAsync(removal, token), true).Demand();
            _outcome = _outcome == MergeOutcome.Known ? MergeOutcome.Applied : _outcome;
            if (held.Shown is null)
            {
                // Another node may have found no removal, and be about to write what it names. A new promise shuts that out.
                return Later(static _ => ValueTask.CompletedTask);
            }
        }

        return held.Shown is null
            ? MutationDecision.Nothing
            : MutationDecision.Accept(new RegisterDraft { Slot = _name.Slot, IsRemoval = true });
    }

    // (3) and (4)
    private MutationDecision Show(BucketDescription bucket, HeldSlot held, SlotState merged, SharedWrite shown)
    {
        Lineage lineage = new()
        {
            Site = shown.Id.Site,
            From = request.Source is { } source && _incoming.Includes(merged) ? source.Site : 0,
            Vector = merged.Vector,
            Hidden = [.. merged.Writes.Where(write => !ReferenceEquals(write, shown)).Select(write => write.Id).OrderBy(id => id.Birth)],
            Amended = shown.Amended,
        };
        if (held.Shown is { } present && present.Value.Birth == shown.Id.Birth)
        {
            bool isSame = present.Lineage.Amended == shown.Amended
                && present.Record.Fields.Origin == shown.Record.Fields.Origin
                && present.Lineage.Hidden.SequenceEqual(lineage.Hidden)
                && held.State.Vector.Knows(merged.Vector);
            return isSame ? MutationDecision.Nothing : MutationDecision.Accept(Amend(present, shown, lineage));
        }

        RegisterKey register = RegisterNames.OfObject(bucket.Id, _name.Key);
        _used = _staged.Find(staged => staged.Birth == shown.Id.Birth && staged.Register == register);
        return _used is not null ? MutationDecision.Accept(_used.DraftOf(_name.Slot, shown, lineage))
            : MustWaitFor(shown) ? Stop(MergeOutcome.BodyMissing)
            : Later(async token =>
            {
                bool isOnlyHere = _incoming.Find(shown.Id.Birth) is null;
                _unreadable.UnionWith(await StageAsync(register, shown, token) is null && isOnlyHere ? [shown.Id.Birth] : []);
            });
    }

    private static RegisterDraft Amend(HeldWrite present, SharedWrite write, Lineage lineage)
    {
        (VersionRecord record, Amendments times) = present.Lineage.Amended.Merge(present.Record, write.Amended, write.Record);
        record = record with { Fields = record.Fields.WithLineage(lineage with { Amended = times }) };

        // If only the knowledge of other writes has grown, no client has changed the version, so replication must not send it again.
        return times == present.Lineage.Amended
            ? VersionDrafts.Rewrite(present.Value, record)
            : VersionDrafts.Change(present.Value, record);
    }

    private static MutationDecision AcceptEntry(RegisterDraft entry, BucketId bucket)
    {
        VersionRecord record = VersionRecordCodec.Decode(entry.Body.Span, data: null, withParts: true);
        byte[] body = VersionRecordCodec.Encode(record with { Fields = record.Fields.WithLoggedBucket(bucket) });
        return MutationDecision.Accept(entry with { Body = body });
    }

    // A small write of this site is copied at once.
    private bool MustWaitFor(SharedWrite write) => request.IsQuick && write.Body is null
        && write.Size > (_incoming.Find(write.Id.Birth) is null ? PieceRange.MostBytes : 0);

    private MutationDecision Stop(MergeOutcome outcome)
    {
        _outcome = outcome;
        return MutationDecision.Nothing;
    }

    private MutationDecision Later(Func<CancellationToken, ValueTask> step)
    {
        _next = step;
        return MutationDecision.Nothing;
    }

    private async ValueTask ReadAgainAsync(CancellationToken cancellationToken)
    {
        _drops = (await records.DemandAsync(cancellationToken)).Drops;
        _incoming = request.Source is { } source ? await source.ReadStateAsync(_name, cancellationToken) : new SlotState(_name);
    }

    /// <returns>Null: the write is gone, and the state was read again.</returns>
    private async ValueTask<StagedWrite?> StageAsync(RegisterKey register, SharedWrite write, CancellationToken cancellationToken)
    {
        bool isForeign = !_incoming.HasOnlyLocks && _incoming.Find(write.Id.Birth) is not null;
        HeldWrite? kept = request.Intent is { } intent && intent.Intent.State.Find(write.Id.Birth) is not null ? intent.Held : null;
        bool isHere = !isForeign || write.Body is not null || write.Size == 0 || kept is not null
            || await reader.HoldsAsync(_name, write, cancellationToken);
        if (isHere && await TryAsync(staged => staged.TryFillAsync(write, ReadAsync, cancellationToken)) is { } copied)
        {
            return copied;
        }

        // A copy here may have lost some of its pieces, and is then fetched too.
        if (isForeign && request.Source is { } source)
        {
            WriteTransfer transfer = new(engine, reader, source, _name, write)
            {
                Chunks = request.IsResumable ? new SavedChunks(engine, records, Walk, source.Site, _name) : null,
            };
            StagedWrite? fetched = await TryAsync(staged => transfer.TryFillAsync(staged, cancellationToken));
            _chunks = transfer.HasChunks ? transfer.Chunks : _chunks;
            if (fetched is not null)
            {
                return fetched;
            }
        }

        // The first time, the write may have been replaced meanwhile.
        _gone = _gone != write.Id.Birth ? write.Id.Birth : throw new DataUnavailableException("Its site cannot read its data.");
        await (isForeign ? ReadAgainAsync(cancellationToken) : ValueTask.CompletedTask);
        return null;

        async ValueTask<StagedWrite?> TryAsync(Func<StagedWrite, ValueTask<bool>> fill)
        {
            StagedWrite staged = new(engine.Data, register, write.Id.Birth);
            _staged.Add(staged);
            if (await fill(staged))
            {
                return staged;
            }

            _staged.Remove(staged);
            await staged.DisposeAsync();
            return null;
        }

        async Task<ReadOnlyMemory<byte>?> ReadAsync(PieceRange range) =>
            write.Body is { } body ? body.Slice((int)range.Offset, range.Count)
            : kept is not null ? await reader.ReadAsync(kept, range, cancellationToken)
            : await reader.ReadAsync(_name, range, cancellationToken);
    }

    /// <summary>A loser that its site has logged and cannot read stays only in that log, so that it does not hold up the winner.</summary>
    private async ValueTask TryLogAsync(SharedWrite write, ConflictReason reason, CancellationToken cancellationToken)
    {
        try
        {
            await LogAsync(write, reason, cancellationToken);
        }
        catch (DataUnavailableException) when (reason == ConflictReason.Concurrent && _gone == write.Id.Birth
            && _incoming.Writes.Skip(1).Any(hidden => hidden.Id.Birth == write.Id.Birth))
        {
            _logged.Add((write.Id.Birth, write.Amended));
        }
        catch (DataUnavailableException) when (_incoming.Find(write.Id.Birth) is null)
        {
            throw new DataUnavailableException(
                "It conflicts with a version that this site cannot read. For the remedy, run 'cairn admin lost list'.");
        }
    }

    // (2) An entry that is there already is written again, so that it does not expire just when it is needed.
    private async ValueTask LogAsync(SharedWrite write, ConflictReason reason, CancellationToken cancellationToken)
    {
        RegisterKey register = await records.RegisterOfAsync(SiteRecords.ConflictPrefix, _name, cancellationToken);
        bool isThere = await reader.FindConflictAsync(_name, write.Id.Birth, cancellationToken) is not null;
        StagedWrite? staged = isThere ? null : await StageAsync(register, write, cancellationToken);
        if (!isThere && staged is null)
        {
            return;
        }

        await AdoptKeyAsync(staged, write, cancellationToken);
        VersionId slot = new(write.Id.Birth);
        Lineage lineage = new() { Site = write.Id.Site, Amended = write.Amended, Reason = reason };
        BucketId bucket = (await reader.FindBucketAsync(_name.Bucket, cancellationToken))?.Id ?? default;
        engine.Clock.Observe(write.LatestStamp);
        ObjectResult<RegisterValue?> written = await engine.Quorum.MutateAsync(
            register,
            slot,
            state =>
            {
                staged?.IsKept = state.Slot is null;
                return state.Slot is { } value ? AcceptEntry(Amend(new HeldWrite(0, register, value), write, lineage), bucket)
                    : staged is null ? MutationDecision.Stop(ObjectError.Conflict)
                    : AcceptEntry(staged.DraftOf(slot, write, lineage), bucket);
            },
            cancellationToken);
        written.Demand();
        await AdoptKeyAsync(staged, write, cancellationToken);
        if (staged is not null)
        {
            await staged.EnsureSpareShardsAsync(Parity, written.Value);
        }

        _logged.Add((write.Id.Birth, write.Amended));
        _outcome = staged?.IsKept == true ? MergeOutcome.Conflict : _outcome;
    }
}
