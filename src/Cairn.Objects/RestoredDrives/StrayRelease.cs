using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Drives.Retention;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Drops the entries of a restored drive that belong to partitions that it no longer holds.</summary>
/// <remarks>
/// Purpose: the layout does not list these copies, so no move drops them. If the partition returned to the drive, they
/// would bring back deleted values.
/// </remarks>
internal sealed class StrayRelease(StoreEngine engine, LocalDrive drive, Job job)
{
    private readonly DriveHandle _target = engine.HandleOf(drive.Id);
    private readonly FormerCopies _copies = new(engine);

    /// <returns>Whether no such entry is left.</returns>
    /// <exception cref="HealInterruptedException">The drive cannot be read.</exception>
    public async ValueTask<bool> TryRunAsync(CancellationToken stopping)
    {
        bool isDone = true;
        for (EntryPage? page = null; engine.Layout.Progress.HasBegun && page is not { IsLast: true };)
        {
            page = (await drive.ReadEntriesAsync(page, stopping)).Value
                ?? throw new HealInterruptedException("the drive cannot list its entries");
            IReadOnlyList<(RegisterKey Key, RegisterEntry Entry)> entries = page.Entries;
            bool[] results = new bool[entries.Count];
            await engine.Pace.RunAsync(BackgroundKind.Repair, results.Length, VisitAsync, stopping, drives: 1);
            isDone &= results.All(isReleased => isReleased);

            async ValueTask VisitAsync(int index)
            {
                (RegisterKey key, RegisterEntry entry) = entries[index];
                await job.TryAsync(key, async () => results[index] = await TryReleaseAsync(key, entry, stopping), stopping);
            }
        }

        return isDone;
    }

    private async ValueTask<bool> TryReleaseAsync(RegisterKey key, RegisterEntry entry, CancellationToken stopping)
    {
        if (!IsStray(engine.PartitionOf(key)))
        {
            await RepairIfMisplacedAsync(key, entry, stopping);
            return true;
        }

        if (!await _copies.TryReleaseAsync(_target, key, entry, stopping))
        {
            return false;
        }

        // A move that returns the partition waits for this operation before it copies anything.
        using StorePlacement.Use use = engine.Enter();
        return !IsStray(use.Placement.PartitionOf(key))
            || await drive.PruneAsync(key, entry, keepsShards: false) == DriveFault.None;
    }

    // Pruning keeps a shard of another position if it is needed, and a rebuild cannot replace it until others are repaired.
    private async ValueTask RepairIfMisplacedAsync(RegisterKey key, RegisterEntry entry, CancellationToken stopping)
    {
        Partition partition = engine.PartitionOf(key);
        int position = partition.PositionOf(_target);
        if (position >= 0
            && position != entry.ShardIndex
            && entry is { IsCommitted: true, Data.Count: > 0 }
            && !await RegisterHealer.HoldsAsync(partition.MemberAt(position, _target), key, entry.Slot, entry.Ballot))
        {
            await new VersionRepair(engine, new RegisterHealer(engine)).RunAsync(new(key, entry.Slot), stopping);
        }
    }

    // The mover drops a leftover, once no older epoch can reach it.
    private bool IsStray(Partition partition) => partition.PositionOf(_target) < 0 && !partition.HasLeftoverOn(_target);
}
