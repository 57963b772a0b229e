using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;

namespace Cairn.Objects.Lifecycle;

/// <summary>Tells which versions of an object go at a midnight; those that are locked until later stay.</summary>
/// <remarks>A version that stays may get a transition instead.</remarks>
internal static class LifecycleJudge
{
    /// <param name="rules">Of the bucket.</param>
    /// <param name="passed">The object.</param>
    /// <param name="at">The midnight.</param>
    /// <param name="day">By which the rules count.</param>
    /// <returns>
    /// Oldest first: what is left of an object when its removal breaks off is judged again, and an older version must not seem to have
    /// been replaced later than it was.
    /// </returns>
    public static IEnumerable<LifecycleVerdict> Judge(LifecycleRules rules, PassedObject passed, DateTimeOffset at, LifecycleDay day)
    {
        DateTimeOffset now = at > passed.Visited ? at : passed.Visited;
        for (int index = passed.Versions.Count - 1; index >= 0; index--)
        {
            RegisterValue version = passed.Versions[index];
            VersionHead head = VersionRecordCodec.DecodeHead(version.Body.Span);
            DateTimeOffset? replaced = index > 0 ? RecordDates.GetAgeStart(passed.Versions[index - 1], now) : passed.Replaced;
            LifecycleSubject subject = new(passed.Key, GetAgeStart(version, now))
            {
                IsDeleteMarker = head.IsDeleteMarker,
                Size = head.Size,
                StorageClass = head.ShownClass,
                Tags = rules.NeedTags && !head.IsDeleteMarker ? VersionRecordCodec.DecodeMetadata(version.Body.Span).Tags : [],
                NoncurrentSince = replaced,
                Newer = passed.Newer + index,
                HasOlder = index < passed.Versions.Count - 1 || passed.IsCut,
            };
            if (rules.FindEnd(subject, day) is { } end && end.At <= at)
            {
                LifecycleVerdict verdict = new(version, subject, end.Rule);
                if (verdict.IsAllowed(version, at))
                {
                    yield return verdict;
                    continue;
                }
            }

            if (rules.HasTransitions && rules.FindTransition(subject, at, day) is { } newClass)
            {
                yield return new LifecycleVerdict(version, subject, Rule: "") { NewClass = newClass };
            }
        }
    }

    // Removing a null version also removes the writes that have lost a conflict against it, so the youngest of them counts.
    private static DateTimeOffset GetAgeStart(RegisterValue version, DateTimeOffset now)
    {
        DateTimeOffset start = RecordDates.GetAgeStart(version, now);
        return version.Slot.IsNull && VersionRecordCodec.DecodeFields(version.Body.Span).Lineage.Hidden is [.., var youngest]
            && youngest.Birth.Time > start && youngest.Birth.Time <= now
                ? youngest.Birth.Time
                : start;
    }
}
