namespace Cairn.Objects.Listing;

/// <summary>Decides whether a page that is passing over delete markers ends before it is full.</summary>
/// <param name="limit">The time that the page may take; null: there is no limit.</param>
/// <param name="time">Measures it.</param>
internal sealed class ListingDeadline(TimeSpan? limit, TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();

    public bool HasPassed => time.GetElapsedTime(_started) >= limit;
}
