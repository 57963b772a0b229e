using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Safety;

/// <summary>Takes the safety model at its word: removes as much as it claims can fail, and then reads or writes.</summary>
/// <remarks>
/// The worst set is chosen by what the simulator knows, not by the model: the units that hold a key's shards and have had no fault,
/// because the others may be useless already. Every request must succeed at its first attempt, through every node that reported.
/// </remarks>
internal sealed class ClaimCheck(SimCluster cluster, StoreWorkload workload, LastingFaults faults)
{
    /// <summary>Takes the test writes, so that the listings of the clients do not show them.</summary>
    public const string Bucket = "claims";

    private const int LargeSize = 20_000;

    private readonly World _world = cluster.World;
    private readonly SimRandom _random = SimRandom.Named(cluster.World.Seed, "claims");
    private int _writes;

    /// <param name="safety">What the store has claimed at this very moment.</param>
    /// <param name="key">The register of one of the workload's keys.</param>
    public async Task RunAsync(StoreSafety safety, RegisterKey key)
    {
        (string kind, Margin? claim) = _random.PickWeighted([6, 2, 1, 1]) switch
        {
            0 => ("read", safety.Reads),
            1 => (StorageClasses.Standard, safety.Writes),
            2 => (StorageClasses.ReducedRedundancy, safety.ReducedWrites),
            _ => ("delete", safety.Deletes),
        };
        if (claim is not { } margin)
        {
            Excuse.NoMarginClaimed.Use();
            workload.Outcomes.Count(kind, "no claim");
            return;
        }

        FailureUnit unit = _random.Pick([FailureUnit.Drive, FailureUnit.Node, margin.Zones > 0 ? FailureUnit.Zone : FailureUnit.Drive]);
        int count = unit switch { FailureUnit.Drive => margin.Drives, FailureUnit.Node => margin.Nodes, _ => margin.Zones };
        workload.Outcomes.Count(kind, $"claims {count} {unit} while {(safety.IsComplete ? "whole" : "degraded")}");
        _world.Record("claims", $"{kind} survives {count} of {unit}");
        bool mayRunFull = cluster.Disks.Any(disk => MayRunFull(disk.CapacityBytes - disk.UsedBytes));
        Action[] undo = [.. FindWorst(safety.Layout, key, unit, count).SelectMany(drives => Remove(drives, unit))];
        foreach (SimNode node in cluster.Nodes.Where(node => node.IsUp && !safety.Unreported.Contains(node.Name)))
        {
            if (kind == "read")
            {
                await new StoreAudit(workload).ReadAllAsync($"auditor at {node.Name}", new NodeAccess(node));
            }
            else
            {
                await WriteAsync(node, kind, mayRunFull);
            }
        }

        Array.ForEach(undo, action => action());
    }

    private IEnumerable<IGrouping<string, LayoutDrive>> FindWorst(StoreLayout layout, RegisterKey key, FailureUnit unit, int count)
    {
        LayoutDrive[] holders = [.. layout.DrivesOf(StoreLayout.PartitionOf(key)).ToArray().Select(number => layout.Drives[number])];
        return layout.Drives
            .Where(drive => drive.Duty != LayoutDuty.Left)
            .GroupBy(drive => unit switch { FailureUnit.Drive => drive.Id.ToString(), FailureUnit.Node => drive.Node, _ => drive.Zone })
            .OrderByDescending(drives => drives.Count(drive => holders.Contains(drive) && !faults.Disturbed.Contains(NodeOf(drive))))
            .ThenByDescending(drives => drives.Count(holders.Contains))
            .ThenBy(_ => _random.NextUInt64())
            .Take(count);
    }

    private List<Action> Remove(IEnumerable<LayoutDrive> drives, FailureUnit unit)
    {
        List<Action> undo = [];
        foreach (LayoutDrive drive in drives)
        {
            SimNode node = NodeOf(drive);
            if (unit == FailureUnit.Drive && node.FindDisk(drive.Id) is { IsPresent: true } disk)
            {
                disk.Remove();
                undo.Add(disk.Return);
            }
            else if (unit != FailureUnit.Drive && node.IsStarted && !node.Process.IsPaused)
            {
                node.Kill(losesPower: _random.Chance(0.5));
                undo.Add(node.Start);
            }
        }

        return undo;
    }

    private SimNode NodeOf(LayoutDrive drive) => cluster.Nodes[cluster.NumberOf(drive.Node)];

    // The model does not know the size of the next object. A disk that is not full yet may have too little space for the test writes.
    private bool MayRunFull(long freeBytes) =>
        freeBytes >= SimDrive.Options.ReserveBytes && freeBytes < SimDrive.Options.ReserveBytes + (cluster.Count * LargeSize);

    private async Task WriteAsync(SimNode node, string kind, bool mayRunFull)
    {
        string key = "k" + ++_writes;
        ObjectError error;
        if (kind == "delete")
        {
            error = (await node.CallAsync(store => store.DeleteAsync(Bucket, key, null, null, CancellationToken.None).AsTask())).Error;
        }
        else
        {
            PutRequest request = new() { Bucket = Bucket, Key = key, StorageClass = kind };
            using SimBody body = new(_world, _random, workload.Contents.Create(_random.Pick([100, LargeSize])), breaks: false);
            error = (await node.CallAsync(store => store.PutAsync(request, body, CancellationToken.None).AsTask())).Error;
        }

        if (error == ObjectError.StorageFull && mayRunFull && kind != "delete")
        {
            Excuse.ObjectExceedsFreeSpace.Use();
        }
        else if (error != ObjectError.None)
        {
            throw _world.Fail($"The store claims to accept a write of the kind {kind}, but {node.Name} returns {error}.");
        }
    }
}
