namespace Cairn.Objects.Lifecycle;

/// <summary>An action of a rule that labels versions with a storage class. Their data does not move.</summary>
public sealed record LifecycleTransition(string StorageClass)
{
    /// <summary>Whether it applies to noncurrent versions instead of current ones.</summary>
    public bool IsForNoncurrent { get; init; }

    /// <summary>The number of days since the version was created, or since it became noncurrent.</summary>
    public int Days { get; init; }

    /// <summary>If it is set, the transition applies from this date on, regardless of the version's age.</summary>
    public DateTimeOffset? Date { get; init; }

    /// <summary>The number of the newest noncurrent versions of an object that keep their class.</summary>
    public int KeptNoncurrent { get; init; }

    /// <summary>Returns the time from which it applies to a version, or null if it does not apply.</summary>
    internal DateTimeOffset? FindStart(in LifecycleSubject version, LifecycleDay day)
    {
        if (version.NoncurrentSince is { } since)
        {
            return IsForNoncurrent && version.Newer > KeptNoncurrent ? day.EndOf(since, Days) : null;
        }

        return IsForNoncurrent ? null : Date ?? day.EndOf(version.Created, Days);
    }
}
