using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Records;
using Cairn.Objects.Sites.Intents;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>The one way by which this site changes the register of an object. In a store that is no site it adds nothing.</summary>
/// <remarks>
/// In a site, (1) a new null version notes which writes it replaces, so it is read first; (2) a
/// change of tags or locks notes its time; (3) a removal is remembered before the version goes. A new version with an id of its own
/// replaces nothing, and stays a blind write. In the modes quorum and sync, VotedWrite comes first.
/// Failure: after (3) the version goes even if its writer dies, so any later error is an unknown outcome.
/// </remarks>
internal sealed class ObjectWrites(StoreEngine engine, SiteRecords records, SlotReader reader, IntentCatalog intents)
{
    // Writes of one key take turns from their votes to their commit. Otherwise a younger one would overtake, and the older begin again.
    private readonly KeyedLock _voting = new();

    /// <summary>Null: writes wait for no other site.</summary>
    public IWriteGuard? Guard { get; set; }

    public SiteRecords Records => records;

    /// <summary>As RegisterQuorum.WriteAsync; the value of a removal means nothing. Also SiteQuorumLost.</summary>
    public ValueTask<ObjectResult<RegisterValue>> WriteAsync(
        BucketDescription bucket, string key, RegisterKey register, RegisterDraft draft, CancellationToken cancellationToken) =>
        records.IsPossible
            ? WriteInSiteAsync(bucket, key, register, draft, cancellationToken)
            : engine.Quorum.WriteAsync(register, draft, cancellationToken);

    public ValueTask<ObjectResult<RegisterValue?>> MutateAsync(
        BucketDescription bucket,
        string key,
        VersionId? slot,
        WriteCondition? condition,
        Func<ResolvedRegister, MutationDecision> decide,
        CancellationToken cancellationToken) =>
        MutateAsync(bucket, key, slot, condition, (state, _) => new ValueTask<MutationDecision>(decide(state)), cancellationToken);

    /// <summary>As RegisterQuorum.MutateAsync. Also SiteQuorumLost. The decision checks the condition; here it calls for votes.</summary>
    public async ValueTask<ObjectResult<RegisterValue?>> MutateAsync(
        BucketDescription bucket,
        string key,
        VersionId? slot,
        WriteCondition? condition,
        Func<ResolvedRegister, CancellationToken, ValueTask<MutationDecision>> decide,
        CancellationToken cancellationToken)
    {
        ObjectResult<SiteIdentity?> site = records.IsPossible ? await records.FindAsync(cancellationToken) : default;
        if (site.Value?.Shares(bucket.Name) != true)
        {
            RegisterKey register = RegisterNames.OfObject(bucket.Id, key);
            return site.IsOk
                ? await engine.Quorum.MutateAsync(register, slot, decide, cancellationToken, mayReplaceDamaged: condition is null)
                : site.Error;
        }

        SharedMutation mutation = new(site.Value.Id, bucket, new(bucket.Name, key, slot ?? VersionId.Null), decide, condition is not null);
        ObjectResult<IWriteVoters?> admitted = await AdmitAsync(mutation.Name, cancellationToken);
        return admitted.IsOk ? await MutateAsync(mutation, admitted.Value, slot is { IsNull: true }, cancellationToken) : admitted.Error;
    }

    /// <summary>Checks a condition ahead of its write, which decides again. It saves work for a write that would be refused.</summary>
    /// <returns>The current version, if any; or why the condition fails, ReadQuorumLost or SiteQuorumLost.</returns>
    public async ValueTask<ObjectResult<RegisterValue?>> CheckAsync(
        BucketDescription bucket, string key, WriteCondition? condition, CancellationToken cancellationToken) =>
        await CheckAsync(bucket, key, condition, await ReadCurrentAsync(bucket, key, cancellationToken), cancellationToken);

    /// <summary>Does the same with a read of the register that the same request has already made.</summary>
    public async ValueTask<ObjectResult<RegisterValue?>> CheckAsync(
        BucketDescription bucket,
        string key,
        WriteCondition? condition,
        ObjectResult<ResolvedRegister> known,
        CancellationToken cancellationToken)
    {
        ObjectResult<RegisterValue?> here = Evaluate(known);
        if (here.IsOk || condition is null)
        {
            return here.Error == ObjectError.RecordDamaged ? default : here;
        }

        // This site may not have the version yet that another one has answered for. Admission merges what the voters know.
        ObjectResult<IWriteVoters?> admitted = await AdmitAsync(new SlotName(bucket.Name, key, VersionId.Null), cancellationToken);
        return !admitted.IsOk ? admitted.Error
            : admitted.Value is null ? here
            : Evaluate(await ReadCurrentAsync(bucket, key, cancellationToken));

        ObjectResult<RegisterValue?> Evaluate(ObjectResult<ResolvedRegister> read)
        {
            ObjectError error = read.IsOk ? Conditions.Evaluate(condition, read.Value.Current) : read.Error;
            return error == ObjectError.None ? new ObjectResult<RegisterValue?>(error, read.Value!.Current) : error;
        }
    }

    /// <summary>For a write that was made before, and is answered now: has other sites hold it as for a new one.</summary>
    /// <returns>False: too few of them are known to have it.</returns>
    public async ValueTask<bool> TryConfirmAsync(SlotName name, CancellationToken cancellationToken) =>
        await AdmitAsync(name, cancellationToken) is { Error: ObjectError.None, Value: var voters }
        && (voters is null || await voters.ConfirmAsync(name.Slot));

    /// <summary>Changes a bucket or its settings, together with other sites where the mode asks for that.</summary>
    /// <param name="bucket">Its name.</param>
    /// <param name="change">Makes the change here.</param>
    /// <param name="errors">How to read the error of a result, and how to make a result of an error.</param>
    /// <param name="cancellationToken">Nothing has happened.</param>
    public async ValueTask<T> ChangeBucketAsync<T>(
        string bucket,
        Func<ValueTask<T>> change,
        (Func<T, ObjectError> Read, Func<ObjectError, T> Make) errors,
        CancellationToken cancellationToken)
    {
        ObjectResult<IWriteVoters?> admitted = await AdmitAsync(new SlotName(bucket, "", VersionId.Null), cancellationToken);
        T result = admitted.IsOk ? await change() : errors.Make(admitted.Error);
        return errors.Read(result) != ObjectError.None || admitted.Value is null || await admitted.Value.ConfirmAsync(VersionId.Null)
            ? result
            : errors.Make(ObjectError.OutcomeUnknown);
    }

    /// <summary>All writes that a null version knows, itself among them.</summary>
    public static SiteVector VectorOf(ulong own, RegisterValue value, Lineage lineage) =>
        lineage.Vector.With(new WriteId(lineage.Site == 0 ? own : lineage.Site, value.Birth));

    /// <summary>The value that a draft replaces, changes or removes.</summary>
    public static RegisterValue? FindPresent(ResolvedRegister state, RegisterDraft draft) =>
        draft.Slot is not { } slot ? null : state.Slot?.Slot == slot ? state.Slot : state.Current?.Slot == slot ? state.Current : null;

    public static SlotState RemovalOf(ulong own, SlotName name, RegisterValue present)
    {
        RecordFields fields = VersionRecordCodec.DecodeFields(present.Body.Span);
        SlotState removal = new(name with { Slot = present.Slot });
        return present.Slot.IsNull
            ? removal with { Vector = VectorOf(own, present, fields.Lineage) }
            : removal with { IsPurged = true, SeenLocks = fields.Lineage.Amended.RankLocks(fields) };
    }

    private ValueTask<ObjectResult<ResolvedRegister>> ReadCurrentAsync(
        BucketDescription bucket, string key, CancellationToken cancellationToken) =>
        engine.Quorum.ReadAsync(RegisterNames.OfObject(bucket.Id, key), slot: null, withInline: false, cancellationToken);

    private ValueTask<ObjectResult<IWriteVoters?>> AdmitAsync(SlotName name, CancellationToken cancellationToken) =>
        Guard?.AdmitAsync(name, cancellationToken) ?? default;

    private async ValueTask<ObjectResult<RegisterValue>> WriteInSiteAsync(
        BucketDescription bucket, string key, RegisterKey register, RegisterDraft draft, CancellationToken cancellationToken)
    {
        ObjectResult<SiteIdentity?> site = await records.FindAsync(cancellationToken);
        if (site.Value?.Shares(bucket.Name) != true)
        {
            return site.IsOk ? await engine.Quorum.WriteAsync(register, draft, cancellationToken) : site.Error;
        }

        SlotName name = new(bucket.Name, key, draft.Slot ?? VersionId.Null);
        ObjectResult<IWriteVoters?> admitted = await AdmitAsync(name, cancellationToken);
        if (!admitted.IsOk)
        {
            return admitted.Error;
        }

        // A node that joins serves only after this node has ended the operations of the layout that had one node.
        using (engine.Enter())
        {
            if (admitted.Value is null && !draft.IsRemoval && (draft.Slot is null || HasOneNode()))
            {
                return await engine.Quorum.WriteAsync(register, draft, draft.Slot is null ? null : StampAsync, cancellationToken);
            }
        }

        SharedMutation mutation = new(site.Value.Id, bucket, name, (_, _) => new(MutationDecision.Accept(draft)), IsConditional: false);
        ObjectResult<RegisterValue?> changed = await MutateAsync(mutation, admitted.Value, draft.Slot is not null, cancellationToken);
        return new ObjectResult<RegisterValue>(changed.Error, changed.Value);
    }

    private async ValueTask<ObjectResult<RegisterValue?>> MutateAsync(
        SharedMutation mutation, IWriteVoters? voters, bool replaces, CancellationToken cancellationToken)
    {
        if (voters is null)
        {
            return await CommitAsync(mutation, cancellationToken);
        }

        ObjectResult<RegisterValue?> written;
        using (replaces || mutation.IsConditional
            ? await _voting.AcquireAsync(RegisterNames.OfObject(mutation.Bucket.Id, mutation.Name.Key), cancellationToken)
            : (KeyedLock.Holder?)null)
        {
            VotedWrite write = new(engine, records, reader, intents, mutation) { Voters = voters, Commit = CommitAsync };
            written = await write.RunAsync(cancellationToken);
        }

        return !written.IsOk || await voters.ConfirmAsync(written.Value?.Slot ?? mutation.Name.Slot) ? written : ObjectError.OutcomeUnknown;
    }

    private async ValueTask<ObjectResult<RegisterValue?>> CommitAsync(SharedMutation mutation, CancellationToken cancellationToken)
    {
        (ulong own, SlotName name) = (mutation.Site, mutation.Name);
        bool isRemembered = false;
        ObjectResult<RegisterValue?> written = await engine.Quorum.MutateAsync(
            RegisterNames.OfObject(mutation.Bucket.Id, name.Key),
            name.Slot,
            async (state, token) =>
            {
                MutationDecision decision = await mutation.Decide(state, token);
                if (decision.Draft?.OwnBirth is { } birth
                    && await records.ReadRemovalAsync(name, token) is var removal
                    && removal.Knows(new WriteId(own, birth)))
                {
                    // A version of another store that is older than its own removal would not stand. If the removed birth is in
                    // the future, the version may be newer, so the source must not take the response for success.
                    WriteId future = new(own, Ballot.At(engine.Environment.Time.GetUtcNow() + StoredTime.MaxSkew));
                    bool isAhead = name.Slot.IsNull && removal.Knows(future);
                    return MutationDecision.Stop(isAhead ? ObjectError.DateAhead : ObjectError.PreconditionFailed);
                }

                if (decision.Draft is not { } draft || FindPresent(state, draft) is not { } present)
                {
                    return decision;
                }

                if (!draft.IsRemoval)
                {
                    return MutationDecision.Accept(Stamp(own, draft, present));
                }

                isRemembered = true;
                ObjectError error = await records.KeepRemovalAsync(RemovalOf(own, name, present), token); // (3)
                return error == ObjectError.None ? decision : MutationDecision.Stop(error);
            },
            cancellationToken);
        return !written.IsOk && isRemembered ? ObjectError.OutcomeUnknown : written;
    }

    // The identity is read again: it changes before the first merge of a foreign write, and that merge waits for this write.
    private async ValueTask<ObjectResult<RegisterDraft>> StampAsync(RegisterKey register, RegisterDraft draft, CancellationToken token)
    {
        ObjectResult<SiteIdentity?> site = await records.FindAsync(token);
        if (site.Value is not { HasOnlyOwnWrites: false } mixed)
        {
            return site.IsOk ? draft : site.Error;
        }

        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(register, draft.Slot, withInline: false, token);
        return !read.IsOk ? read.Error : read.Value.Slot is { } present ? Stamp(mixed.Id, draft, present) : draft;
    }

    private bool HasOneNode()
    {
        IReadOnlyList<DriveHandle> drives = engine.Placement.Drives;
        for (int i = 0; i < drives.Count; i++)
        {
            if (!drives[i].IsOwn)
            {
                return false;
            }
        }

        return true;
    }

    private RegisterDraft Stamp(ulong own, RegisterDraft draft, RegisterValue present)
    {
        Lineage before = VersionRecordCodec.DecodeFields(present.Body.Span).Lineage;
        if (!draft.KeepsBirth && before.Site == 0 && before.Vector.IsEmpty)
        {
            return draft;
        }

        VersionRecord record = VersionRecordCodec.Decode(draft.Body.Span, data: null, withParts: true);
        Lineage after = new() { Vector = VectorOf(own, present, before) }; // (1)
        if (draft.KeepsBirth)
        {
            // Merges compare this stamp with the end of a retention, so it must show the true time.
            Ballot now = engine.Clock.NextStamp(before.Amended.Latest);
            Amendments times = before.Amended.Note(VersionRecordCodec.Decode(present, withParts: false), record, now);
            after = times == before.Amended ? before : before with { Amended = times, From = 0 }; // (2)
        }

        return draft with { Body = VersionRecordCodec.Encode(record with { Fields = record.Fields.WithLineage(after) }) };
    }
}
