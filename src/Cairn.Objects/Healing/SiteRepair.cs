using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Healing;

/// <summary>Replaces the lost data of a version with that of another site's copy.</summary>
/// <remarks>
/// Invariant: the version keeps its own record, against which the bytes are checked. For its readers, nothing has changed.
/// If both sites have imported the version and encrypted it themselves, it takes over the other site's data key.
/// Failure: IOException.
/// </remarks>
internal sealed class SiteRepair(StoreEngine engine, SlotReader reader, ExtraParity parity, ObjectKeys? keys)
{
    /// <returns>Whether the version has new data.</returns>
    public async ValueTask<bool> TryAsync(SlotName name, ISlotSource source, CancellationToken cancellationToken)
    {
        if (await FindAsync(name, source, cancellationToken) is not var (held, copy)
            || await new LossProbe(engine).FindLossAsync(held.Register, held.Value, cancellationToken)
                is not (LossKind.Lost or LossKind.Corrupt))
        {
            return false;
        }

        SharedWrite stored = copy.ContentId == held.Write.ContentId ? held.Write : copy;
        await using StagedWrite staged = new(engine.Data, held.Register, held.Value.Birth);
        if (!await new WriteTransfer(engine, reader, source, name, stored).TryFillAsync(staged, cancellationToken))
        {
            return false;
        }

        SealedKey? key = stored.Record.Fields.Encryption;
        if (keys is not null && ReferenceEquals(stored, copy))
        {
            new ObjectResult<bool>(await keys.AdoptAsync(held.Register, key, cancellationToken), true).Demand();
        }

        VersionRecord record = held.Record with
        {
            Parts = stored.Record.Parts,
            Fields = held.Record.Fields.WithEncryption(key).WithWritten(VersionRecordCodec.GetWritten(held.Value)),
        };
        Lineage? lineage = ReferenceEquals(held.Lineage, Lineage.None) ? null : held.Lineage;
        RegisterDraft draft = staged.DraftOf(name.Slot, held.Write with { Record = record }, lineage) with
        {
            OwnBirth = null, KeepsBirth = true, IsSwap = true,
        };

        // A canceled write may still take effect.
        staged.IsKept = true;
        ObjectResult<RegisterValue?> written = await engine.Quorum.MutateAsync(
            held.Register,
            name.Slot,
            state => held.Value.IsSame(state.Slot) ? MutationDecision.Accept(draft) : MutationDecision.Stop(ObjectError.Conflict),
            cancellationToken);
        staged.IsKept = written.Error is ObjectError.None or ObjectError.OutcomeUnknown;
        await staged.EnsureSpareShardsAsync(parity, written.Demand());
        foreach (MissedWrite line in await engine.Losses.FindAsync(LossJournal.Unreadable, held.Register, cancellationToken))
        {
            await (line.Slot == name.Slot ? LossWatch.ReleaseAsync(engine, line, written.Value, cancellationToken) : default);
        }

        return true;
    }

    /// <summary>Returns this site's write and the source's copy of it, or null if the source has none.</summary>
    public async ValueTask<(HeldWrite Held, SharedWrite Copy)?> FindAsync(
        SlotName name, ISlotSource source, CancellationToken cancellationToken)
    {
        BucketDescription? bucket = await reader.FindBucketAsync(name.Bucket, cancellationToken);
        if (await reader.ReadValueAsync(bucket, name, withInline: false, cancellationToken) is not { } value
            || !VersionRecordCodec.CanParse(value))
        {
            return null;
        }

        HeldWrite held = new(0, RegisterNames.OfObject(bucket!.Id, name.Key), value);
        SlotState state = await source.ReadStateAsync(name, cancellationToken);
        return state.Find(value.Birth) is { } copy && (copy.ETag, copy.Size) == (held.Write.ETag, held.Write.Size) ? (held, copy) : null;
    }
}
