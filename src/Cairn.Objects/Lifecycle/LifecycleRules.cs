using System.Text;
using Cairn.Objects.Layout;
using Cairn.Objects.Passes;

namespace Cairn.Objects.Lifecycle;

/// <summary>The lifecycle rules of a bucket. Where several are about a version, the one counts by which it goes first.</summary>
/// <remarks>Pure: nothing here looks at a clock.</remarks>
public sealed record LifecycleRules(IReadOnlyList<LifecycleRule> All)
{
    /// <summary>As in AWS, a smaller object keeps its class unless the rule filters by size.</summary>
    private const int MinTransitionBytes = 128 << 10;

    /// <summary>Whether any rule has a transition, even a disabled rule.</summary>
    public bool HasTransitions { get; } = All.Any(rule => rule.Transitions.Count > 0);

    /// <summary>Whether transitions to the archive classes have no minimum size.</summary>
    public bool ArchivesSmallObjects { get; init; }

    /// <summary>Whether somebody has to read the tags of versions.</summary>
    public bool NeedTags { get; } = All.Any(rule => rule is { IsEnabled: true, Tags.Count: > 0 });

    public bool AreOff => !All.Any(rule => rule.IsEnabled);

    /// <summary>When a current version that is no delete marker expires.</summary>
    /// <returns>Null: no rule says so.</returns>
    public LifecycleEnd? FindExpiry(
        string key, long size, IReadOnlyList<KeyValuePair<string, string>> tags, DateTimeOffset created, LifecycleDay day) =>
        First(rule => rule.Covers(key, size, tags) ? rule.ExpiryOf(created, day) : null);

    /// <summary>When a version goes, or expires if it is current.</summary>
    public LifecycleEnd? FindEnd(in LifecycleSubject version, LifecycleDay day)
    {
        LifecycleSubject subject = version;
        return subject.NoncurrentSince is { } since
            ? First(rule => rule.NoncurrentDays is { } days && subject.Newer > rule.KeptNoncurrent && IsCovered(rule, subject)
                ? day.EndOf(since, days)
                : null)
            : !subject.IsDeleteMarker ? FindExpiry(subject.Key, subject.Size, subject.Tags, subject.Created, day)
            : subject.HasOlder ? null
            : First(rule => !rule.CoversBare(subject.Key) ? null
                : rule.RemovesMarkers ? subject.Created
                : rule.ExpiryOf(subject.Created, day));
    }

    /// <summary>Returns the coldest class that is due for a version, or null if the version keeps its class.</summary>
    public string? FindTransition(in LifecycleSubject version, DateTimeOffset at, LifecycleDay day)
    {
        string? coldest = null;
        foreach (LifecycleRule rule in All)
        {
            if (version.IsDeleteMarker || !IsCovered(rule, version))
            {
                continue;
            }

            bool isLargeEnough = version.Size >= MinTransitionBytes || (rule.SizeAbove ?? rule.SizeBelow) is not null;
            foreach (LifecycleTransition transition in rule.Transitions)
            {
                if ((isLargeEnough || (ArchivesSmallObjects && StorageClasses.IsArchive(transition.StorageClass)))
                    && transition.FindStart(version, day) <= at
                    && StorageClasses.CanTransition(coldest ?? version.StorageClass, transition.StorageClass))
                {
                    coldest = transition.StorageClass;
                }
            }
        }

        return coldest;
    }

    /// <summary>When an unfinished upload goes.</summary>
    public LifecycleEnd? FindUploadEnd(string key, DateTimeOffset started, LifecycleDay day)
    {
        ArgumentNullException.ThrowIfNull(day);
        return First(rule => rule.UploadDays is { } days && rule.CoversBare(key) ? day.EndOf(started, days) : null);
    }

    /// <summary>Where all that the rules are about lies.</summary>
    internal PassScope FindScope()
    {
        LifecycleRule[] enabled = [.. All.Where(rule => rule.IsEnabled)];
        byte[][] prefixes = [.. enabled.Select(rule => Encoding.UTF8.GetBytes(rule.Prefix))];
        int common = prefixes.Length == 0 ? 0 : prefixes.Min(prefix => prefix.AsSpan().CommonPrefixLength(prefixes[0]));
        return new PassScope(
            common == 0 ? default : prefixes[0].AsMemory(0, common),
            Array.Exists(enabled, rule =>
                rule is not { Days: null, Date: null, NoncurrentDays: null, RemovesMarkers: false, Transitions: [] }));
    }

    private static bool IsCovered(LifecycleRule rule, in LifecycleSubject version) => version.IsDeleteMarker
        ? rule.CoversBare(version.Key)
        : rule.Covers(version.Key, version.Size, version.Tags);

    private LifecycleEnd? First(Func<LifecycleRule, DateTimeOffset?> endBy)
    {
        LifecycleEnd? first = null;
        foreach (LifecycleRule rule in All)
        {
            if (endBy(rule) is { } end && !(first?.At <= end))
            {
                first = new LifecycleEnd(end, rule.Id);
            }
        }

        return first;
    }
}
