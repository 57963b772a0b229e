namespace Cairn.Client.Copying;

/// <summary>A period whose writes a bucket may have lost, because its store was restored or the bucket was created again.</summary>
/// <param name="From">The bucket has every write before this time, unless a client has undone it. It is null for a new bucket.</param>
/// <param name="Until">When the present history of the bucket began.</param>
public readonly record struct HistoryGap(DateTimeOffset? From, DateTimeOffset Until)
{
    /// <summary>Whether a copy that differs from its source may hold a write that the source has lost.</summary>
    /// <param name="original">The date of the source's current version, or null if it has none.</param>
    /// <param name="copied">When the copy was written, by the source's clock.</param>
    public bool IsCopyLater(DateTimeOffset? original, DateTimeOffset copied)
    {
        // Many servers round their dates down to a second.
        DateTimeOffset latest = copied.Millisecond == 0 ? copied.AddSeconds(1) : copied;

        // Only an import has a date before its bucket was created.
        DateTimeOffset end = From is null ? DateTimeOffset.FromUnixTimeSeconds(Until.ToUnixTimeSeconds()) : Until;
        return copied < Until && !(latest < From) && (original is null || (original < end && original <= latest));
    }
}
