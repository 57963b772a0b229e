using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Listing;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>Judges the disks and the responses of a store by what clients wrote and what the faults left.</summary>
/// <remarks>Not checked: a version whose ID no client has learned, and the order of concurrent requests.</remarks>
internal sealed class RecoveryOracle(SimCluster cluster, LedgerClient client)
{
    private readonly World _world = cluster.World;

    /// <summary>Records what has survived the faults. From now on, every further loss is the store's doing.</summary>
    /// <param name="horizon">The time of the newest state on any disk. No store can know of later writes.</param>
    public void TakeStock(TimeSpan horizon)
    {
        ShardCensus census = new(cluster.Disks);
        foreach (LedgerSlot slot in client.Slots)
        {
            for (int index = 0; index < slot.Writes.Count; index++)
            {
                LedgerWrite write = slot.Writes[index];
                if (write.Acknowledged > horizon)
                {
                    slot.Writes[index] = write with { Acknowledged = null };
                }
            }

            slot.Survivor = FindSurvivor(slot, census);
            _world.Record("oracle", "finds", Describe(slot, census));
        }
    }

    /// <summary>Changes a key during the recovery. No remedy may undo this write once it is acknowledged.</summary>
    public async Task WriteAsync()
    {
        TimeSpan began = _world.Now;
        await client.ChangeAsync(share: 0);
        foreach (LedgerSlot slot in client.Slots.Where(slot => slot.Writes[^1].Acknowledged > began))
        {
            // A delete writes nothing if the drives that respond lack the version, as accepted drives can.
            if (slot.Writes[^1].Content is not null)
            {
                slot.Survivor = slot.Writes.Count - 1;
            }
        }
    }

    /// <summary>Each surviving version must still have k shards, unless a later write can take its place.</summary>
    public void CheckShards()
    {
        ShardCensus census = new(cluster.Disks);
        foreach (LedgerSlot slot in client.Slots)
        {
            if (!slot.Writes.Skip(slot.Survivor).Any(write => write.Content is null || census.CanDecode(write.Content)))
            {
                bool isOverwritten = slot.Survivor < FindAcknowledged(slot);
                IEnumerable<SimDisk> drainedHolders = ListDrained().Except(census.FindDisksWithout(slot.Writes[slot.Survivor].Content!));
                if (Excuse.OverwrittenOnDrainedDrive.UseIf(isOverwritten && drainedHolders.Any()))
                {
                    continue;
                }

                string kind = isOverwritten ? "the last readable state" : "a version";
                throw _world.Fail($"Destroyed: {kind} had k intact shards after the faults. {Describe(slot, census)}");
            }
        }
    }

    /// <summary>Reads every version. A read may fail, but it must not return an older state without warning.</summary>
    /// <returns>The versions that cannot be read.</returns>
    public async Task<List<LedgerSlot>> ReadAllAsync(SimNode node)
    {
        int?[] seen = await Task.WhenAll(client.Slots.Select(slot => ReadAsync(node, slot)));
        return [.. client.Slots.Where((_, number) => seen[number] is null)];
    }

    /// <summary>Every version and the listing must be readable at the first attempt.</summary>
    public async Task CheckServedAsync(SimNode node, string occasion, bool hasStalled = false)
    {
        foreach (LedgerSlot slot in await ReadAllAsync(node))
        {
            ShardCensus census = new(cluster.Disks.Where(disk => disk.IsPresent));
            bool isInterrupted = client.InterruptedKeys.Contains(slot.Key);
            bool canRevert = slot.Writes[FindAcknowledged(slot)].Content is not { } content || census.IsStored(content);
            if (Excuse.LossDuringStall.UseIf(hasStalled && isInterrupted && canRevert))
            {
                continue;
            }

            string kind = isInterrupted ? "Unreadable under an interrupted write" : "Unreadable";
            throw _world.Fail($"{kind} {occasion}: {Describe(slot, census)}");
        }

        await ListAsync(node, occasion);
    }

    /// <summary>Each version must be readable with all of its shards, or else be in the list of losses.</summary>
    public async Task CheckEndAsync(SimNode node, IReadOnlyList<LedgerSlot> lost)
    {
        ShardCensus census = new(cluster.Disks);

        // Only a salvage reads a drained drive. CheckShards demands that the shards for it are kept.
        ShardCensus inService = new(cluster.Disks.Except(ListDrained()));
        IReadOnlyList<ObjectDescription> listed = await ListAsync(node, "at the end");
        foreach (LedgerSlot slot in client.Slots)
        {
            int? seen = await ReadAsync(node, slot);
            Content? content = seen is { } index ? slot.Writes[index].Content : null;
            ObjectDescription? row = listed.SingleOrDefault(
                found => found.Key == slot.Key && found.Version == (slot.Version ?? VersionId.Null));
            string? violation = seen switch
            {
                null when !lost.Contains(slot) => "Unreadable, but not listed as lost",
                null when slot.Writes[^1].Content is { } last && inService.IsStored(last) => "Wrongly listed as lost",
                null => null,
                _ when seen < slot.Survivor => "Not recovered, although it had k intact shards",
                _ when row?.ETag != content?.ETag => "The listing differs from the read",
                _ when content is not null && !census.HasAllShards(content) => "Called healthy, but shards are missing",
                _ => null,
            };
            if (violation is not null)
            {
                throw _world.Fail($"{violation}: {Describe(slot, census)}");
            }
        }
    }

    private IEnumerable<SimDisk> ListDrained() => cluster.Nodes.Select(node => node.LastLayout).MaxBy(layout => layout?.Epoch)!.Drives
        .Where(drive => drive.Duty == LayoutDuty.Left)
        .Select(drive => cluster.Nodes[cluster.NumberOf(drive.Node)].FindDisk(drive.Id))
        .OfType<SimDisk>();

    private async Task<int?> ReadAsync(SimNode node, LedgerSlot slot)
    {
        int? seen = await client.ReadAsync(node, slot);
        if (seen is not { } index || index >= FindAcknowledged(slot) || slot.MayRevive)
        {
            return seen;
        }

        if (slot.Writes[index].Content is { } content)
        {
            throw _world.Fail($"Revived without a warning: {node.Name} returns content {content.Id} for {slot}.");
        }

        if (!slot.WasListedAsLost)
        {
            throw _world.Fail($"Vanished without a warning: {node.Name} does not find {slot}.");
        }

        return seen;
    }

    private async Task<IReadOnlyList<ObjectDescription>> ListAsync(SimNode node, string occasion)
    {
        VersionQuery query = new() { Bucket = client.Bucket };
        ObjectResult<VersionPage> page =
            await node.CallAsync(store => store.ListVersionsAsync(query, default).AsTask());
        return page.Value?.Versions ?? throw _world.Fail($"The listing fails {occasion}: {page.Error}.");
    }

    // A drive that has accepted an acknowledged overwrite may drop the older shard, even if the commit comes later.
    private static int FindSurvivor(LedgerSlot slot, ShardCensus census)
    {
        for (int index = slot.Writes.Count - 1; index > 0; index--)
        {
            if (slot.Writes[index] is { Acknowledged: not null, Content: { } content })
            {
                if (census.IsStored(content) && !Excuse.RotBeforeCommit.UseIf(census.IsRotten(content)))
                {
                    return index;
                }

                census = new ShardCensus(census.FindDisksWithout(content));
            }
            else if (slot.Writes[index].Content is { } open && Excuse.RotBeforeCommit.UseIf(census.IsRotten(open)))
            {
                census = new ShardCensus(census.FindDisksWithout(open));
            }
        }

        return 0;
    }

    private static int FindAcknowledged(LedgerSlot slot) =>
        slot.Writes.FindLastIndex(write => write.Acknowledged is not null);

    private static string Describe(LedgerSlot slot, ShardCensus census) =>
        (slot.Survivor == 0 ? $"{slot}. " : $"{slot}, of which {slot.Writes[slot.Survivor]} survived. ")
        + string.Join(". ", slot.Writes.Select(write => write.Content).OfType<Content>().Select(census.Describe));
}
