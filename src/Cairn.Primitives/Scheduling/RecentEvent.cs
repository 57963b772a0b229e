namespace Cairn.Primitives.Scheduling;

/// <summary>Remembers for a while that something happened, such as a refusal, so that a later health check still sees it.</summary>
/// <remarks>Concurrency: any thread.</remarks>
public sealed class RecentEvent(TimeProvider time)
{
    private const long Never = long.MinValue;

    /// <summary>Longer than the usual interval between two scrapes of the metrics.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    private long _notedAt = Never;

    public bool IsRecent
    {
        get
        {
            long notedAt = Volatile.Read(ref _notedAt);
            return notedAt != Never && time.GetElapsedTime(notedAt) < Duration;
        }
    }

    public void Note() => Volatile.Write(ref _notedAt, time.GetTimestamp());
}
