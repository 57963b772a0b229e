using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Commit;
using Cairn.Objects.Quorum;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Replicas;

/// <summary>The one way by which this site changes the register of an object. In a store that is no site it adds nothing.</summary>
/// <remarks>
/// In a site, (1) a new null version notes which writes it replaces, so it is read first; (2) a
/// change of tags or locks notes its time; (3) a removal is remembered before the version goes. A new version with an id of its own
/// replaces nothing, and stays a blind write.
/// Failure: after (3) the version goes even if its writer dies, so any later error is an unknown outcome.
/// </remarks>
internal sealed class ObjectWrites(StoreEngine engine, SiteRecords records)
{
    /// <summary>Null: writes wait for no other site.</summary>
    public IWriteGuard? Guard { get; set; }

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
        Func<ResolvedRegister, MutationDecision> decide,
        CancellationToken cancellationToken) =>
        MutateAsync(bucket, key, slot, (state, _) => new ValueTask<MutationDecision>(decide(state)), cancellationToken);

    /// <summary>As RegisterQuorum.MutateAsync. Also SiteQuorumLost.</summary>
    public async ValueTask<ObjectResult<RegisterValue?>> MutateAsync(
        BucketDescription bucket,
        string key,
        VersionId? slot,
        Func<ResolvedRegister, CancellationToken, ValueTask<MutationDecision>> decide,
        CancellationToken cancellationToken)
    {
        RegisterKey register = RegisterNames.OfObject(bucket.Id, key);
        ObjectResult<SiteIdentity?> site = records.IsPossible ? await records.FindAsync(cancellationToken) : default;
        if (site.Value?.Shares(bucket.Name) != true)
        {
            return site.IsOk ? await engine.Quorum.MutateAsync(register, slot, decide, cancellationToken) : site.Error;
        }

        SlotName name = new(bucket.Name, key, slot ?? VersionId.Null);
        ObjectResult<WriteConfirmation?> admitted = await AdmitAsync(name, cancellationToken);
        if (!admitted.IsOk)
        {
            return admitted.Error;
        }

        bool isRemembered = false;
        ObjectResult<RegisterValue?> written = await engine.Quorum.MutateAsync(
            register,
            name.Slot,
            async (state, token) =>
            {
                MutationDecision decision = await decide(state, token);
                if (decision.Draft?.OwnBirth is { } birth
                    && (await records.ReadRemovalAsync(name, token)).Knows(new WriteId(site.Value.Id, birth)))
                {
                    // A version of another store that is older than its own removal would not stand.
                    return MutationDecision.Stop(ObjectError.PreconditionFailed);
                }

                if (decision.Draft is not { Slot: { } target } draft
                    || (state.Slot?.Slot == target ? state.Slot : state.Current?.Slot == target ? state.Current : null) is not { } present)
                {
                    return decision;
                }

                if (!draft.IsRemoval)
                {
                    return MutationDecision.Accept(Stamp(site.Value.Id, draft, present));
                }

                isRemembered = true;
                ObjectError error = await records.KeepRemovalAsync(RemovalOf(site.Value.Id, name, present), token); // (3)
                return error == ObjectError.None ? decision : MutationDecision.Stop(error);
            },
            cancellationToken);
        return !written.IsOk ? (isRemembered ? ObjectError.OutcomeUnknown : written)
            : admitted.Value is null || await admitted.Value(written.Value?.Slot ?? name.Slot) ? written
            : ObjectError.OutcomeUnknown;
    }

    /// <summary>For a write that was made before, and is answered now: has other sites hold it as for a new one.</summary>
    /// <returns>False: too few of them are known to have it.</returns>
    public async ValueTask<bool> TryConfirmAsync(SlotName name, CancellationToken cancellationToken) =>
        await AdmitAsync(name, cancellationToken) is { Error: ObjectError.None, Value: var confirm }
        && (confirm is null || await confirm(name.Slot));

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
        ObjectResult<WriteConfirmation?> admitted = await AdmitAsync(new SlotName(bucket, "", VersionId.Null), cancellationToken);
        T result = admitted.IsOk ? await change() : errors.Make(admitted.Error);
        return errors.Read(result) != ObjectError.None || admitted.Value is null || await admitted.Value(VersionId.Null)
            ? result
            : errors.Make(ObjectError.OutcomeUnknown);
    }

    /// <summary>All writes that a null version knows, itself among them.</summary>
    public static SiteVector VectorOf(ulong own, RegisterValue value, Lineage lineage) =>
        lineage.Vector.With(new WriteId(lineage.Site == 0 ? own : lineage.Site, value.Birth));

    private static SlotState RemovalOf(ulong own, SlotName name, RegisterValue present) => present.Slot.IsNull
        ? new SlotState(name with { Slot = present.Slot })
        {
            Vector = VectorOf(own, present, VersionRecordCodec.DecodeFields(present.Body.Span).Lineage),
        }
        : new SlotState(name with { Slot = present.Slot }) { IsPurged = true };

    private ValueTask<ObjectResult<WriteConfirmation?>> AdmitAsync(SlotName name, CancellationToken cancellationToken) =>
        Guard?.AdmitAsync(name, cancellationToken) ?? default;

    private async ValueTask<ObjectResult<RegisterValue>> WriteInSiteAsync(
        BucketDescription bucket, string key, RegisterKey register, RegisterDraft draft, CancellationToken cancellationToken)
    {
        ObjectResult<SiteIdentity?> site = await records.FindAsync(cancellationToken);
        if (site.Value?.Shares(bucket.Name) != true)
        {
            return site.IsOk ? await engine.Quorum.WriteAsync(register, draft, cancellationToken) : site.Error;
        }

        if (draft.IsRemoval || (draft.Slot is not null && !HasOneNode()))
        {
            ObjectResult<RegisterValue?> changed = await MutateAsync(
                bucket, key, draft.Slot, _ => MutationDecision.Accept(draft), cancellationToken);
            return new ObjectResult<RegisterValue>(changed.Error, changed.Value);
        }

        ObjectResult<WriteConfirmation?> admitted = await AdmitAsync(new SlotName(bucket.Name, key, VersionId.Null), cancellationToken);
        ulong own = site.Value.Id;
        ObjectResult<RegisterValue> written = !admitted.IsOk ? admitted.Error : await engine.Quorum.WriteAsync(
            register, draft, draft.Slot is null ? null : (plain, present) => Stamp(own, plain, present), cancellationToken);
        return !written.IsOk || admitted.Value is null || await admitted.Value(written.Value.Slot) ? written : ObjectError.OutcomeUnknown;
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
            engine.Clock.Observe(before.Amended.Latest);
            Amendments times = before.Amended.Note(VersionRecordCodec.Decode(present, withParts: false), record, engine.Clock.Next());
            after = times == before.Amended ? before : before with { Amended = times, From = 0 }; // (2)
        }

        return draft with { Body = VersionRecordCodec.Encode(record with { Fields = record.Fields.WithLineage(after) }) };
    }
}
