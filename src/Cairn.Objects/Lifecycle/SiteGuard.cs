using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Lifecycle;

/// <summary>Keeps lifecycle from destroying anything on a partial view of a federation.</summary>
/// <remarks>Failure: IOException where too few drives answer. See: docs/design/sites.md.</remarks>
internal sealed class SiteGuard(SiteRecords records, LifecycleDay day, TimeProvider time)
{
    /// <summary>The marks of healthy sites pass midnight within seconds.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private volatile Wait? _wait;

    /// <summary>The expired bytes that wait for other sites.</summary>
    public WaitingBytes Waiting { get; } = new();

    /// <summary>Returns the latest midnight, up to that of the pass, until which this site knows all about a bucket.</summary>
    public async ValueTask<DateTimeOffset> FindMidnightAsync(string bucket, DateTimeOffset midnight, CancellationToken cancellationToken)
    {
        if (records.View is not { } view)
        {
            return midnight;
        }

        Wait wait = _wait is { } begun && begun.Midnight == midnight ? begun : _wait = new Wait(midnight, time.GetTimestamp());
        TimeSpan patience = day.Length * 0.8 < Patience ? day.Length * 0.8 : Patience;
        while (view.GetComplete(bucket, heedsExcuses: true) < midnight && time.GetElapsedTime(wait.Started) < patience)
        {
            await Task.Delay(Period, time, cancellationToken);
        }

        DateTimeOffset complete = view.GetComplete(bucket, heedsExcuses: true);
        return complete < midnight ? day.BeginOf(complete) : midnight;
    }

    /// <summary>Whether a verdict must wait because other sites may have versions of its key that this one lacks.</summary>
    public async ValueTask<bool> HoldsAsync(
        BucketDescription life, string key, LifecycleVerdict verdict, DateTimeOffset midnight, CancellationToken cancellationToken)
    {
        string bucket = life.Name;
        if (records.View is not { } view || view.GetComplete(bucket, heedsExcuses: false) == DateTimeOffset.MaxValue)
        {
            return false;
        }

        if (await view.IsQueuedAsync(bucket, key, cancellationToken))
        {
            return true;
        }

        // A marker may hide versions at other sites, and a purged version comes back if it was locked there. The key is listed
        // again last, because such a version may have arrived since it was judged.
        return verdict.Subject is { IsDeleteMarker: true, NoncurrentSince: null }
            && (view.GetComplete(bucket, heedsExcuses: false) < midnight
                || !await view.ReceivesAllAsync(bucket, key, cancellationToken)
                || await records.HasRemovalAsync(new SlotName(bucket, key, VersionId.Null), cancellationToken)
                || await records.HasOlderAsync(RegisterNames.OfObject(life.Id, key), verdict.Version.Birth, cancellationToken));
    }

    /// <summary>
    /// Returns a delete marker that sorts directly above the version that it expires, so that it cannot hide a later write of another
    /// site. All sites derive the same one. Returns null if the marker must be an ordinary one.
    /// </summary>
    public async ValueTask<RegisterDraft?> DeriveMarkerAsync(
        BucketDescription bucket, string key, RegisterValue expired, DateTimeOffset midnight, CancellationToken cancellationToken)
    {
        if (records.View is not { KnowsDerivedMarkers: true } view
            || view.GetComplete(bucket.Name, heedsExcuses: false) == DateTimeOffset.MaxValue)
        {
            return null;
        }

        // The day is part of the ID, because a client may have removed the marker of an earlier night for good.
        ulong step = 1 + (ulong)(midnight.UtcTicks / day.Length.Ticks % ushort.MaxValue);
        ulong issuer = unchecked(expired.Birth.Incarnation + step);
        Ballot birth = new(expired.Birth.Clock + (issuer < step ? 1UL : 0), issuer);
        VersionId slot = bucket.NewSlot() ?? new VersionId(birth);

        // The births of a site's null versions must rise.
        WriteId id = new((await records.DemandAsync(cancellationToken)).Id, birth);
        bool isTaken = (await records.ReadRemovalAsync(new SlotName(bucket.Name, key, slot), cancellationToken)).Knows(id)
            || VersionRecordCodec.DecodeFields(expired.Body.Span).Lineage.Vector.Knows(id);
        RecordFields fields = RecordFields.None.WithDate(RecordFields.ExpiredNumber, midnight);
        return isTaken ? null : new RegisterDraft
        {
            Slot = slot, OwnBirth = birth, Body = VersionRecordCodec.Encode(VersionRecord.DeleteMarker with { Fields = fields }),
        };
    }

    private sealed record Wait(DateTimeOffset Midnight, long Started);
}
