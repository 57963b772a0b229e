using Cairn.Objects.Backups;
using Cairn.Objects.Versions;

namespace Cairn.Delivery.Replication;

/// <summary>Decides whether a target's object is newer than all that the source remembers, and thus may be the only copy.</summary>
/// <remarks>
/// Purpose: the source goes back in time if its store or drives are restored, or if its bucket is created and filled again.
/// See: docs/internals/assumptions.md.
/// </remarks>
/// <param name="Lost">The periods of which the source knows no write.</param>
/// <param name="BucketCreated">A replica that was born before this time comes from another bucket.</param>
/// <param name="RulesSince">A version that was written before this time is sent by a listing, and not because a client wrote it.</param>
internal sealed record SourceHistory(LostPeriod[] Lost, DateTimeOffset BucketCreated, DateTimeOffset RulesSince)
{
    /// <summary>A node of release 0.4.0 sends no history with its tasks.</summary>
    public static SourceHistory None { get; } = new([], default, default);

    /// <summary>Whether the target must be asked. That is not the case for what a client has just written or deleted.</summary>
    public bool MayLag(KeyChange change, ObjectDescription? current) =>
        current?.Origin is not null || current?.WrittenByClient < RulesSince
        || Array.Exists(Lost, period => period.To > GetKnownUntil(change, current));

    /// <param name="copy">The object at the target.</param>
    /// <param name="change">The reason to update it.</param>
    /// <param name="current">The current version of the key, or null.</param>
    /// <param name="wanted">The mark of the replica of that version, or null if no rule sends it.</param>
    /// <param name="now">The present time.</param>
    public bool IsNewer(TargetObject copy, KeyChange change, ObjectDescription? current, ReplicaMark? wanted, DateTimeOffset now)
    {
        if (copy.Found is not { } found || (wanted is not null && IsSame(copy, current!, wanted)))
        {
            return false;
        }

        // An import has an old birth, and a change of tags keeps it. Only the time of the delivery shows that they were lost.
        bool isDeliveredLate = copy.OwnMark is not null && (change.IsListed || change.Purpose == KeyPurpose.Check)
            && Array.Exists(Lost, period => period.IsRestore && Overlaps(period, found.ModifiedAt ?? now));
        if (copy.OwnMark?.Birth is { } birth && birth > GetKnownUntil(change, current))
        {
            return isDeliveredLate || Array.Exists(Lost, period => period.Contains(birth, now));
        }

        if (isDeliveredLate && copy.IsWhole && copy.Mark!.Stamp == wanted?.Stamp)
        {
            return true;
        }

        // Anything else is at most replaced, and never deleted.
        return wanted is not null && copy is not { OwnMark: not null, IsWhole: true }
            && (IsFromFormerBucket(copy, current!) || IsWrittenLater(found.ModifiedAt ?? now, copy, current!));
    }

    // The target's dates are rounded down to whole seconds.
    private static bool Overlaps(LostPeriod period, DateTimeOffset modified) =>
        modified <= period.To && modified.AddSeconds(1) > period.From;

    private static DateTimeOffset GetKnownUntil(KeyChange change, ObjectDescription? current) =>
        current?.Birth.Time ?? change.RemovedAt ?? default;

    // A version that has the same mark as the copy was made from it.
    private static bool IsSame(TargetObject copy, ObjectDescription current, ReplicaMark wanted) =>
        (copy.IsWhole && ReplicaMark.Parse(ReplicaMark.FindText(current.Metadata)) == copy.Mark)
        || (copy.Found!.Length == current.Size && ((copy.IsWhole && copy.Mark!.Content == wanted.Content)
            || (copy.OwnMark is null && copy.HasETag(current.ETag))));

    // A bucket restore gives versions new dates, so nothing shows which of the two is newer.
    private bool IsFromFormerBucket(TargetObject copy, ObjectDescription current) =>
        copy.OwnMark is null && copy.Mark?.Birth < BucketCreated && current.Origin is null && current.WrittenByClient < RulesSince;

    // An imported version has the date that it had in another store.
    private bool IsWrittenLater(DateTimeOffset modified, TargetObject copy, ObjectDescription current) => current.Origin is not null
        ? ((copy.IsWhole ? copy.Mark!.Birth : null) ?? modified) > current.Birth.Time
        : Array.Exists(Lost, period => Overlaps(period, modified)
            && (current.Birth.Time < modified || (period.IsRestore && current.Birth.Time <= period.From)));
}
