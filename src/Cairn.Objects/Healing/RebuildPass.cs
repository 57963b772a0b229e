using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Healing;

/// <summary>One attempt to give a recovering drive every value that the other drives list.</summary>
/// <remarks>
/// Steps: (1) count the work, unless the checkpoint has the count. Then, for each page: (2) visit the registers that
/// the drive has from before its recovery; (3) move the position past the page; (4) restore the other registers.
/// Invariant: the inherited shards before the position have been opened. The position stops if that fails. Other
/// failures need no record, because the drive's listing shows them to the next pass.
/// </remarks>
internal sealed class RebuildPass(StoreEngine engine, Job job, DriveHandle target, HealProgress progress)
{
    // A crash loses this much of the reported progress, but none of the work.
    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(1);

    private readonly RegisterHealer _healer = new(engine);
    private readonly Lock _gate = new();

    // A drive that offers no checkpoint may have inherited any entry.
    private RebuildCheckpoint _checkpoint = target.Drive?.Rebuild ?? RebuildCheckpoint.InheritAll();
    private long _saved = engine.Environment.Time.GetTimestamp();
    private bool _isPositionStopped;

    /// <returns>The listings that were compared, and why buckets are missing from them, if any are.</returns>
    /// <exception cref="HealInterruptedException">The drive is gone.</exception>
    public async ValueTask<(RebuildListings Listings, string? Gap)> RunAsync(
        DriveHandle[] sources, bool hasReadQuorums, CancellationToken cancellationToken)
    {
        progress.Resume(_checkpoint.Done, _checkpoint.Total);
        if (hasReadQuorums && _checkpoint.CountedEpoch != engine.Layout.Epoch)
        {
            await CountAsync(sources, cancellationToken);
        }

        RebuildListings listings = new(engine, target, sources, _checkpoint);
        RebuildWalk walk = new(engine, listings);
        try
        {
            await walk.RunAsync(_checkpoint.Position, HealPageAsync, cancellationToken);
            return (listings, walk.Gap);
        }
        finally
        {
            Save();
        }

        async ValueTask HealPageAsync(List<RebuildItem> page)
        {
            await HealAsync(page.Where(item => item.IsInherited), walk, cancellationToken); // (2)
            if (!_isPositionStopped && walk.Gap is null && !listings.Failures.ContainsKey(target))
            {
                MovePast(page); // (3)
            }

            await HealAsync(page.Where(item => !item.IsInherited), walk, cancellationToken); // (4)
        }
    }

    // (1)
    private async ValueTask CountAsync(DriveHandle[] sources, CancellationToken cancellationToken)
    {
        long epoch = engine.Layout.Epoch;
        long total = _checkpoint.Done;
        RebuildListings listings = new(engine, target, sources, _checkpoint);
        RebuildWalk walk = new(engine, listings);
        await walk.RunAsync(start: null, AddAsync, cancellationToken);
        bool isComplete = walk.Gap is null && listings.Failures.Count == 0;
        _checkpoint = _checkpoint with { Total = total, CountedEpoch = isComplete ? epoch : null };
        progress.Resume(_checkpoint.Done, total);
        Save();

        ValueTask AddAsync(List<RebuildItem> page)
        {
            total += page.SelectMany(item => item.Slots).Sum(slot => slot.Cost);
            return ValueTask.CompletedTask;
        }
    }

    private void MovePast(List<RebuildItem> page)
    {
        RegisterKey? position = _checkpoint.Position;
        foreach (RebuildItem item in page)
        {
            if (!item.IsCut && !RebuildWalk.IsBefore(item.Key, position))
            {
                position = RegisterKey.FromEncoded([.. item.Key.Encoded.Span, 0]);
            }
        }

        long inherited = page.Where(item => item.IsInherited).SelectMany(item => item.Slots).Sum(slot => slot.Cost);
        _checkpoint = _checkpoint with { Position = position, Done = _checkpoint.Done + inherited };
        Save();
    }

    // Data IDs begin with their time, so this is the order in which the sources wrote their packs and files.
    // Registers that share their data go to the same worker, because only one at a time can write the shard.
    private async ValueTask HealAsync(
        IEnumerable<RebuildItem> items, RebuildWalk walk, CancellationToken cancellationToken)
    {
        List<List<RebuildItem>> groups = [];
        DataId previous = default;
        foreach (RebuildItem item in items.OrderBy(item => (item.Slots[0].Data.Clock, item.Slots[0].Data.Random)))
        {
            if (previous == default || previous != item.Slots[0].Data)
            {
                groups.Add([]);
            }

            groups[^1].Add(item);
            previous = item.Slots[0].Data;
        }

        await engine.Pace.RunAsync(BackgroundKind.Repair, groups.Count, HealGroupAsync, cancellationToken, drives: 1);

        async ValueTask HealGroupAsync(int group)
        {
            foreach (RebuildItem item in groups[group])
            {
                if (!await job.TryAsync(item.Key, () => HealAsync(item, walk, cancellationToken), cancellationToken))
                {
                    Count(item, new HealOutcome(HealVerdict.Unavailable), cost: 0, walk);
                }
            }
        }
    }

    private async ValueTask HealAsync(RebuildItem item, RebuildWalk walk, CancellationToken cancellationToken)
    {
        foreach (RebuildSlot slot in item.Slots)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Count(item, await HealAsync(item.Key, slot, cancellationToken), slot.Cost, walk);
        }
    }

    private async ValueTask<HealOutcome> HealAsync(
        RegisterKey key, RebuildSlot slot, CancellationToken cancellationToken)
    {
        if (target.State is DriveState.Offline or DriveState.Poisoned)
        {
            return new HealOutcome(HealVerdict.Unavailable);
        }

        Partition partition = engine.PartitionOf(key);
        int position = partition.PositionOf(target);
        if (position < 0
            || await RegisterHealer.HoldsAsync(partition.MemberAt(position, target), key, slot.Slot, slot.Ballot))
        {
            return new HealOutcome(HealVerdict.Nothing);
        }

        return await _healer.HealSlotAsync(key, slot.Slot, target, cancellationToken);
    }

    private void Count(RebuildItem item, HealOutcome outcome, long cost, RebuildWalk walk)
    {
        progress.Count(item.Key, outcome);
        lock (_gate)
        {
            if (!outcome.IsWhole)
            {
                progress.Unhealed = walk.Describe(item.Key);
                _isPositionStopped |= item.IsInherited;
                return;
            }

            progress.See(cost);

            // Inherited shards are opened again unless the position passes them, so only then is their work saved.
            if (!item.IsInherited)
            {
                _checkpoint = _checkpoint with { Done = _checkpoint.Done + cost };
            }

            if (engine.Environment.Time.GetElapsedTime(_saved) >= SavePeriod)
            {
                Save();
            }
        }
    }

    private void Save()
    {
        _saved = engine.Environment.Time.GetTimestamp();
        target.Drive?.SaveRebuild(_checkpoint);
    }
}
