using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Scanning;

/// <summary>Finishes the writes whose coordinator has died or given up.</summary>
/// <remarks>
/// Purpose: a crash between accept and commit leaves pending values. Such a value may be chosen but uncommitted, may be
/// missing from the journals for the drives that lack it, or may have no chance of being chosen. Reads handle each
/// case, but at a cost, and only for the keys that are read. This job pays that cost once. The winning value is
/// accepted again, committed, and journaled for the drives that lack it. Other values are cleared away.
/// Steps:
/// (1) Every second, ask this node's drives for values that have been pending for two seconds.
/// (2) Settle each value. The nodes take turns: this node waits one more second for each online drive of another node
/// that comes earlier in the partition, so that the other node goes first.
/// (3) If the value is chosen but lacks its spare shards, give it more parity in the background.
/// Failure: a value that cannot be settled because too few drives respond stays as it is, and is retried with a growing
/// backoff. The job stores nothing, because drives find their pending values again after a crash. Recovering drives are
/// skipped: the rebuild commits their values after reading them back, and a value that has really lost its coordinator
/// is also found on other drives.
/// Concurrency: the job runs alongside client requests and settles one value at a time.
/// </remarks>
internal sealed class PendingWatch(StoreEngine engine, ExtraParity parity)
{
    /// <summary>A live coordinator finishes a write within this time.</summary>
    public static readonly TimeSpan OrphanAge = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly Backoff Retries = new(OrphanAge, TimeSpan.FromMinutes(1));

    private readonly Dictionary<PendingSlot, Attempt> _attempts = [];
    private readonly Job _job = engine.Jobs.Add("settle");

    private HeldCommits Held => field ??= new(engine, parity, _job);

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

    /// <summary>Checks this node's drives once, and settles the values that are due.</summary>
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

        // A failed attempt may replace the value with a removal, which resets its age and hides it for a while. So keep
        // its backoff until the maximum delay has passed.
        foreach ((PendingSlot pending, Attempt attempt) in _attempts.ToArray())
        {
            if (!seen.Contains(pending) && engine.Environment.Time.GetElapsedTime(attempt.Since) > Retries.Max)
            {
                _attempts.Remove(pending);
            }
        }
    }

    // While writes wait in a queue that moves, their commits do too. Settling them would only lengthen that queue.
    private IReadOnlyList<PendingSlot> FindPending(DriveHandle drive)
    {
        if (drive is not { IsOwn: true, Drive: { } own })
        {
            return [];
        }

        bool isQueued = drive.Timing.QueueOf(DriveCall.Write).HasCompleted(OrphanAge / 2, within: OrphanAge);
        return own.FindPending(isQueued ? engine.Options.DriveDeadline : OrphanAge);
    }

    // (2)
    private async ValueTask SettleAsync(DriveHandle drive, PendingSlot pending, CancellationToken stopping)
    {
        // Skip the leftovers of a partition that has moved off this drive. They count toward no quorum, and are dropped
        // with the rest of the partition.
        if (engine.PartitionOf(pending.Key).PositionOf(drive) < 0)
        {
            return;
        }

        TimeProvider time = engine.Environment.Time;
        if (!_attempts.TryGetValue(pending, out Attempt attempt))
        {
            attempt = new Attempt(time.GetTimestamp(), time.GetTimestamp(), TurnOf(drive, pending.Key) * Period);
            _attempts[pending] = attempt;
        }

        if (Held.IsRunning(pending.Key, pending.Slot))
        {
            _attempts[pending] = attempt with { Since = time.GetTimestamp() };
            return;
        }

        if (time.GetElapsedTime(attempt.Since) < attempt.Pause)
        {
            return;
        }

        // If this settles the value, its commit is on the way, and the next pass does not find it again.
        TimeSpan waited = time.GetElapsedTime(attempt.Found) / (1 + TurnOf(drive, pending.Key));
        await _job.TryAsync(pending.Key, () => ClearAsync(pending, waited, stopping), stopping);
        _attempts[pending] = attempt with { Since = time.GetTimestamp(), Pause = Retries.Next(attempt.Pause) };
    }

    private async ValueTask ClearAsync(PendingSlot pending, TimeSpan waited, CancellationToken stopping)
    {
        AcceptRound? held = null;
        using (engine.Enter())
        {
            if (!await engine.Quorum.Settler.ClearAsync(pending.Key, pending.Slot, stopping, round => held = round))
            {
                engine.Losses.Suspect(pending.Key, pending.Slot);
            }
        }

        // (3)
        if (held is not null)
        {
            await Held.StartAsync(held, waited, stopping);
        }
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

    /// <summary>When the value was first seen, when the present wait began, and how long that wait is.</summary>
    private readonly record struct Attempt(long Found, long Since, TimeSpan Pause);
}
