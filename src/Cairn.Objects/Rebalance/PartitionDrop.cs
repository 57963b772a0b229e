using System.Collections.Concurrent;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Has drives drop what they hold of partitions that have moved away.</summary>
/// <remarks>
/// Invariants: a register stays, and with it the leftover, while the partition may need one of its entries.
/// Restart: begins again, and finds less.
/// </remarks>
internal sealed class PartitionDrop(StoreEngine engine)
{
    private readonly RegisterWalk _walk = new(engine) { AreRemovedIncluded = true, AreValuesKept = true };
    private readonly FormerCopies _copies = new(engine);

    /// <param name="leftovers">Of the layout of this epoch.</param>
    /// <param name="epoch">In its name: who slept meanwhile must not drop what has come back to the drive.</param>
    /// <param name="cancellationToken">Some of it may be gone.</param>
    /// <returns>What is gone for sure.</returns>
    public async ValueTask<IReadOnlyList<Leftover>> RunAsync(
        IReadOnlyList<Leftover> leftovers, long epoch, CancellationToken cancellationToken)
    {
        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Routine);
        List<Leftover> dropped = [];
        foreach (IGrouping<int, Leftover> ofDrive in leftovers.GroupBy(left => left.Drive))
        {
            HashSet<int> partitions = [.. ofDrive.Select(left => left.Partition)];
            if (await TryDropAsync(engine.Drives[ofDrive.Key], partitions, epoch, cancellationToken))
            {
                dropped.AddRange(ofDrive);
            }
        }

        return dropped;
    }

    private async ValueTask<bool> TryDropAsync(
        DriveHandle drive, HashSet<int> partitions, long epoch, CancellationToken cancellationToken)
    {
        bool isWhole = drive.State is DriveState.Online or DriveState.Recovering;

        // The registers that span pages and are not dropped yet, and whether their entries so far may be dropped.
        ConcurrentDictionary<RegisterKey, bool> unfinished = [];
        try
        {
            await foreach (WalkPage page in _walk.ReadAsync(drive, PartitionFilter.Of(partitions), cancellationToken))
            {
                await engine.Pace.RunAsync(
                    BackgroundKind.Routine, page.Rows.Count, row => DropAsync(page, row), cancellationToken, drives: 1);
            }
        }
        catch (HealInterruptedException)
        {
            return false;
        }

        // If the partition returned at another position, a retained shard would be mistaken for that position's shard.
        return isWhole && unfinished.IsEmpty && (!drive.IsRetaining() || engine.Layout.Drives[drive.Index].Duty == LayoutDuty.Left);

        async ValueTask DropAsync(WalkPage page, int row)
        {
            RegisterKey key = RegisterKey.Of(page.Space, page.Bucket, page.Rows[row].Name.Span);
            if (!partitions.Contains(StoreLayout.PartitionOf(key)))
            {
                return;
            }

            bool mayDrop = (!unfinished.TryRemove(key, out bool mayDropEarlier) || mayDropEarlier)
                && await TryReleaseAsync(drive, key, page.Rows[row], cancellationToken);
            if (page.Rows[row].IsCut)
            {
                unfinished[key] = mayDrop;
            }
            else if (!mayDrop || await drive.EvictAsync(key, epoch) != DriveFault.None)
            {
                isWhole = false;
            }
        }
    }

    private async ValueTask<bool> TryReleaseAsync(
        DriveHandle drive, RegisterKey key, ListRow row, CancellationToken cancellationToken)
    {
        foreach (RegisterEntry entry in row.Entries)
        {
            // An entry of a restored drive may refer to the shard of another position.
            bool isDuplicate = !drive.IsRetaining() && await _copies.IsDuplicateAsync(key, entry);
            if (!isDuplicate && !await _copies.TryReleaseAsync(drive, key, entry, cancellationToken))
            {
                return false;
            }
        }

        return true;
    }
}
