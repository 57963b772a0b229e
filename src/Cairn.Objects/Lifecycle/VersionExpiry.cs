using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Lifecycle;

/// <summary>Removes or relabels versions that were judged, if they are still what was judged.</summary>
/// <remarks>
/// Invariants: whether a version goes is decided together with its removal. It stays when it has changed since, as by other tags, when
/// it has become current again, and while it is locked. Whatever else keeps a version is asked in <see cref="IsHeldAsync"/>.
/// A transition is not sent to other sites: they have the same rules, and apply them to their own copies.
/// </remarks>
/// <param name="writes">The versions.</param>
/// <param name="buckets">Know whether a bucket has versions now.</param>
internal sealed class VersionExpiry(ObjectWrites writes, BucketWrites buckets)
{
    /// <summary>Older versions stay while a key has a lost one, because an operator may revert to them.</summary>
    public LossJournal? Losses { get; init; }

    /// <inheritdoc cref="LifecycleParts.IsOwedAsync"/>
    public Func<BucketDescription, ObjectDescription, CancellationToken, ValueTask<ObjectResult<bool>>>? IsOwedAsync { get; init; }

    public required SiteGuard Sites { get; init; }

    public WaitingBytes Waiting { get; } = new();

    /// <param name="bucket">The life of the bucket in which the version was judged.</param>
    /// <param name="key">The object.</param>
    /// <param name="verdict">The version.</param>
    /// <param name="at">As for LifecycleVerdict.IsAllowed.</param>
    /// <param name="cancellationToken">It may or may not go.</param>
    /// <returns>Whether it went or got its label; or a quorum error.</returns>
    public async ValueTask<ObjectResult<bool>> EndAsync(
        BucketDescription bucket, string key, LifecycleVerdict verdict, DateTimeOffset at, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> present = await buckets.FindAsync(bucket.Name, cancellationToken);
        if (!present.IsOk || present.Value.Id != bucket.Id)
        {
            return present.Error is ObjectError.None or ObjectError.NoSuchBucket ? false : present.Error;
        }

        ObjectResult<bool> isHeld = await IsHeldAsync(present.Value, key, verdict, at, cancellationToken);
        if (!isHeld.IsOk || isHeld.Value)
        {
            return isHeld with { Value = false };
        }

        RegisterDraft? marker = verdict.IsExpiry && present.Value.ShowsVersions()
            ? await Sites.DeriveMarkerAsync(present.Value, key, verdict.Version, verdict.Midnight, cancellationToken)
            : null;
        bool isDone = false;
        ObjectResult<RegisterValue?> written = await writes.MutateAsync(
            bucket,
            key,
            marker?.Slot ?? verdict.Version.Slot,
            condition: null,
            state =>
            {
                RegisterValue? judged = marker is null ? state.Slot : state.Current;
                isDone = IsAsJudged(judged, state.Current, verdict) && verdict.IsAllowed(judged!, at);
                if (!isDone)
                {
                    return MutationDecision.Nothing;
                }

                return MutationDecision.Accept(
                    verdict.NewClass is { } label ? Relabel(state.Slot!, label) : marker ?? DraftOf(present.Value, verdict));
            },
            cancellationToken);
        return written.Error is ObjectError.None or ObjectError.NoSuchBucket ? isDone && written.Error == ObjectError.None : written.Error;
    }

    private async ValueTask<ObjectResult<bool>> IsHeldAsync(
        BucketDescription bucket, string key, LifecycleVerdict verdict, DateTimeOffset at, CancellationToken cancellationToken)
    {
        if (verdict.NewClass is null && await Sites.HoldsAsync(bucket, key, verdict, at, cancellationToken))
        {
            return true;
        }

        if (verdict.Subject.NoncurrentSince is not null && Losses is not null)
        {
            List<MissedWrite> lost =
                await Losses.FindAsync(LossJournal.Unreadable, RegisterNames.OfObject(bucket.Id, key), cancellationToken);
            if (lost.Count > 0 && !lost.Exists(line => line.Slot == verdict.Version.Slot))
            {
                return true;
            }
        }

        if (verdict.NewClass is not null || IsOwedAsync is null)
        {
            return false;
        }

        VersionRecord record = VersionRecordCodec.Decode(verdict.Version, withParts: false);
        ObjectDescription version = Descriptions.Of(key, verdict.Version, record, bucket.ShowsVersions()) with
        {
            Encryption = record.Fields.Encryption is { } sealedKey ? ObjectEncryption.Describe(sealedKey) : null,
        };
        ObjectResult<bool> isOwed = await IsOwedAsync(bucket, version, cancellationToken);
        if (isOwed.Value)
        {
            Waiting.Add(bucket.Name, record.Size);
        }

        return isOwed;
    }

    private static bool IsAsJudged(RegisterValue? present, RegisterValue? current, LifecycleVerdict verdict) =>
        present is not null
        && VersionRecordCodec.GetWritten(present) == VersionRecordCodec.GetWritten(verdict.Version)
        && current?.Slot == verdict.Version.Slot == (verdict.Subject.NoncurrentSince is null);

    private static RegisterDraft Relabel(RegisterValue version, string label)
    {
        VersionRecord record = VersionRecordCodec.Decode(version, withParts: true);
        return VersionDrafts.Rewrite(version, record with { Fields = record.Fields.WithClassLabel(label) });
    }

    private static RegisterDraft DraftOf(BucketDescription bucket, LifecycleVerdict verdict) =>
        verdict.IsExpiry && bucket.ShowsVersions()
            ? new RegisterDraft { Slot = bucket.NewSlot(), Body = VersionRecordCodec.Encode(VersionRecord.DeleteMarker) }
            : new RegisterDraft { Slot = verdict.Version.Slot, IsRemoval = true };
}
