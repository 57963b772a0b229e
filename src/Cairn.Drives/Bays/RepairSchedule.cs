using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Bays;

/// <summary>Decides when a drive's damaged index is repaired.</summary>
/// <remarks>
/// Purpose: a repair keeps every readable row, so it needs nothing from other drives. It does close the drive while it
/// copies the index, so a drive that still serves lets another repair of its node end first.
/// Invariants: every wait is bounded. Repairs that fail, or after which the damage returns, become rarer.
/// Concurrency: only the bay's loop calls it.
/// </remarks>
internal sealed class RepairSchedule(TimeProvider time, Func<bool> isOtherRepairing)
{
    // Long enough to copy the index of a large drive. After that, the other device probably hangs.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(30);

    // Damage that is found this many pauses after a repair is taken for new damage.
    private const int CalmPauses = 4;

    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(5), TimeSpan.FromHours(1));

    private long? _waitingSince;
    private long? _ended;
    private TimeSpan _pause;

    public bool IsDue(bool isServing)
    {
        _waitingSince ??= time.GetTimestamp();
        bool isPausing = _ended is { } ended && time.GetElapsedTime(ended) < _pause;
        return !isPausing && (!isServing || !isOtherRepairing() || time.GetElapsedTime(_waitingSince.Value) >= MaxWait);
    }

    /// <summary>Call this after each repair, whether or not it succeeded.</summary>
    public void NoteEnd(long began)
    {
        bool wasCalm = _ended is not { } ended || time.GetElapsedTime(ended, began) > CalmPauses * _pause;
        _pause = Retries.Next(wasCalm ? TimeSpan.Zero : _pause);
        _ended = time.GetTimestamp();
        _waitingSince = null;
    }
}
