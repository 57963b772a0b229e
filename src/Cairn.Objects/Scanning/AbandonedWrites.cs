using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Scanning;

/// <summary>Finds the drives of this node that hold a write whose coordinator has died or given up.</summary>
/// <remarks>
/// Purpose: only the commit of a value records which drives have missed it. Until such a write is settled, any drive
/// may therefore lack a shard although no journal says so, and reading its key may need a write quorum.
/// Invariants: a drive that has not yet found the pending values of its previous run is assumed to have some.
/// Concurrency: any caller.
/// See: docs/design/safety.md.
/// </remarks>
internal sealed class AbandonedWrites(StoreEngine engine)
{
    /// <summary>A commit usually follows its accept within this time.</summary>
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    /// <summary>Whether a write that was pending when a drive was opened may still be. This does not wait.</summary>
    public bool AreLeftFromCrash => engine.Drives.Any(drive => HasPending(drive, TimeSpan.MaxValue));

    /// <summary>Returns the drives with an abandoned write, among all writes that they hold when the call begins.</summary>
    /// <remarks>A recent write may have lost its coordinator too, which shows only if its commit does not arrive.</remarks>
    public async Task<DriveHandle[]> FindDrivesAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = engine.Environment.Time;
        long began = time.GetTimestamp();
        HashSet<DriveHandle> found = [];
        while (true)
        {
            TimeSpan waited = time.GetElapsedTime(began);
            found.UnionWith(engine.Drives.Where(drive => HasPending(drive, PendingWatch.OrphanAge)));
            if (waited >= PendingWatch.OrphanAge || !engine.Drives.Any(drive => !found.Contains(drive) && HasPending(drive, waited)))
            {
                return [.. found];
            }

            await Task.Delay(Poll, time, cancellationToken);
        }
    }

    // The values of a partition that has left the drive count toward no quorum.
    private bool HasPending(DriveHandle drive, TimeSpan age) =>
        drive is { IsOwn: true, Drive: { } own }
        && (own.RecallAge is not { } recalled
            || own.FindPending(recalled < age ? recalled : age)
                .Any(pending => engine.PartitionOf(pending.Key).PositionOf(drive) >= 0));
}
