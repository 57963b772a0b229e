using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Index;
using Cairn.Drives.Shards;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>The mutation that erases the shards of a restored drive as soon as k other drives are online.</summary>
internal static class EarlyErase
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    public static async Task RunAsync(SimCluster cluster)
    {
        while (true)
        {
            await cluster.World.DelayAsync(Period);
            int online = cluster.Nodes.SelectMany(node => node.Bays).Count(bay => bay.State == DriveState.Online);
            foreach (SimNode node in cluster.Nodes.Where(node => online >= node.Layout?.Standard.DataShards))
            {
                foreach (DriveBay bay in node.Bays.Where(bay => bay.Drive is { Marks.IsRestored: true }))
                {
                    Erase(node.FindDisk(bay.Id)!);
                }
            }
        }
    }

    private static void Erase(SimDisk disk)
    {
        foreach (IndexFamily family in new[] { IndexFamily.Heads, IndexFamily.Versions, IndexFamily.Shards })
        {
            disk.Tables.Apply(disk.Tables.Table(family).Select(row => new IndexChange(family, row.Key, default, true)));
        }

        string[] paths = [.. disk.Names.Files().Select(file => file.Path)];
        foreach (string path in paths.Where(path => path.StartsWith(ShardFiles.Root, StringComparison.Ordinal)))
        {
            disk.Names.Change(new SimNameChange(path, null, null));
        }
    }
}
