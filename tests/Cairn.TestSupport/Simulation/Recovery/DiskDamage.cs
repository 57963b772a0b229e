using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Shards;
using Cairn.Objects.Engine.Data;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>Changes the contents of disks behind the back of their nodes.</summary>
internal sealed class DiskDamage(SimCluster cluster, LedgerClient client)
{
    private readonly SimRandom _random = SimRandom.Named(cluster.World.Seed, "damage");

    /// <summary>Flips a bit in some shards of one version, up to one more than its parity covers.</summary>
    public void RotShards()
    {
        ShardCensus census = new(cluster.Disks);
        DataPiece[] pieces =
            [.. client.Slots.Select(slot => slot.Writes[^1].Content).OfType<Content>().SelectMany(census.FindPieces)];
        if (pieces.Length == 0)
        {
            return;
        }

        DataPiece piece = _random.Pick(pieces);
        int count = _random.Pick([1, piece.Code.ParityShards, piece.Code.ParityShards + 1]);
        foreach (SimDisk disk in cluster.Disks.OrderBy(_ => _random.NextUInt64()).Take(count))
        {
            if (disk.RotFile(_random, ShardFiles.PathOf(piece.Id)) is null
                && disk.Tables.Find(IndexFamily.Shards, ShardRow.Key(piece.Id)) is { } row)
            {
                byte[] rotten = [.. row.Value];
                rotten[_random.Next(rotten.Length)] ^= 1;
                disk.Tables.Replace(IndexFamily.Shards, row, row with { Value = rotten });
                cluster.World.Record(disk.Name, "rot in shard", piece.Id.ToString());
            }
        }
    }

    /// <summary>Damages a row or a block in the index of one disk.</summary>
    public void RotIndex() =>
        _random.Pick(cluster.Disks.ToArray()).RotIndex(_random, _random.Pick([IndexFamily.Heads, IndexFamily.Shards]));

    /// <summary>Adds the files that only another state of the disk has, as a copy without deletions does.</summary>
    public static void AddStaleFiles(SimDisk disk, SimDisk other)
    {
        SimDisk present = disk.Copy();
        disk.Names.Clear();
        disk.Names.Take(other.Names);
        disk.Names.Take(present.Names);
        disk.World.Record(disk.Name, "gets stale files");
    }
}
