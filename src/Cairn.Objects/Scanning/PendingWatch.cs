using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Scanning;

/// <summary>Finishes the writes whose coordinator has died or given up.</summary>
/// <remarks>
/// Purpose: a crash between accept and commit leaves values that are chosen but not committed, that no journal names for
/// the drives that missed them, or that can no longer be chosen. Reads cope with each of them at a price, and only on the
/// keys that are read; here it is paid once: what counts is accepted again by all drives, committed, and journaled for
/// those that lack it; what does not is cleared away.
/// Steps: (1) every second ask this node's drives what has waited for its commit for two seconds; (2) settle it, in turn:
/// a second later for each drive of the partition that comes before and is on another node, which then does it first.
/// Failure: what cannot be decided for want of drives stays as it is and is tried less and less often. Nothing is
/// remembered: drives find what is pending again after a crash. What a recovering drive holds is its rebuild's, which
/// commits it when it was read back; others hold what has really lost its coordinator.
/// Concurrency: beside clients; one value at a time.
/// </remarks>
internal sealed class PendingWatch(StoreEngine engine)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // A coordinator that is alive finishes within it.
    private static readonly TimeSpan OrphanAge = TimeSpan.FromSeconds(2);
    private static readonly Backoff Retries = new(OrphanAge, TimeSpan.FromMinutes(1));

    private readonly Dictionary<PendingSlot, Attempt> _attempts = [];
    private readonly Job _job = engine.Jobs.Add("settle");

    /// <summary>Whether a drive of this node holds an abandoned write. Reading its key may need a write quorum.</summary>
    /// <remarks>Any caller may ask.</remarks>
    public bool HasAbandonedWrites => engine.Drives.Any(drive => FindPending(drive)
        .Any(pending => engine.PartitionOf(pending.Key).PositionOf(drive) >= 0));

    public async Task RunAsync(CancellationToken stopping)
    {
        await Task.Delay(Period, engine.Environment.Time, stopping);
        await _job.RunAsync(
            async token =>
            {
                await PassAsync(token);
                return engine.Environment.Time.GetAlignedDelay(Period);
            },
            stopping);
    }

    /// <summary>Looks once, and settles what is due.</summary>
    public async ValueTask PassAsync(CancellationToken stopping)
    {
        HashSet<PendingSlot> seen = [];
        foreach (DriveHandle drive in engine.Drives)
        {
            // (1)
            IReadOnlyList<PendingSlot> found = drive.State == DriveState.Recovering ? [] : FindPending(drive);
            foreach (PendingSlot pending in found)
            {
                seen.Add(pending);
                await SettleAsync(drive, pending, stopping);
            }
        }

        // A failed attempt may replace the value with a removal, which has a new age, so the attempt is not forgotten at once.
        foreach ((PendingSlot pending, Attempt attempt) in _attempts.ToArray())
        {
            if (!seen.Contains(pending) && engine.Environment.Time.GetElapsedTime(attempt.Since) > Retries.Max)
            {
                _attempts.Remove(pending);
            }
        }
    }

    private static IReadOnlyList<PendingSlot> FindPending(DriveHandle drive) =>
        drive is { IsOwn: true, Drive: { } own } ? own.FindPending(OrphanAge) : [];

    // (2)
    private async ValueTask SettleAsync(DriveHandle drive, PendingSlot pending, CancellationToken stopping)
    {
        // What a partition has left behind on a drive counts nowhere any more, and is dropped with the rest of it.
        if (engine.PartitionOf(pending.Key).PositionOf(drive) < 0)
        {
            return;
        }

        TimeProvider time = engine.Environment.Time;
        if (!_attempts.TryGetValue(pending, out Attempt attempt))
        {
            attempt = new Attempt(time.GetTimestamp(), TurnOf(drive, pending.Key) * Period);
            _attempts[pending] = attempt;
        }

        if (time.GetElapsedTime(attempt.Since) < attempt.Pause)
        {
            return;
        }

        // Where it is settled its commit is on the way, and it is not seen again.
        using StorePlacement.Use use = engine.Enter();
        await _job.TryAsync(
            pending.Key, async () => await engine.Quorum.Settler.ClearAsync(pending.Key, pending.Slot, stopping), stopping);
        _attempts[pending] = new Attempt(time.GetTimestamp(), Retries.Next(attempt.Pause));
    }

    private int TurnOf(DriveHandle drive, RegisterKey key)
    {
        int turn = 0;
        foreach (DriveReplica other in engine.PartitionOf(key).Drives.SelectMany(replica => replica.Members))
        {
            if (other.Drive == drive)
            {
                return turn;
            }

            turn += other.Drive is { IsOwn: false, State: DriveState.Online } ? 1 : 0;
        }

        return turn;
    }

    /// <summary>When it was last looked at, and for how long it is left alone after that.</summary>
    private readonly record struct Attempt(long Since, TimeSpan Pause);
}
