using Cairn.Cli.Output;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Os;
using Cairn.Migration.Runs;
using Cairn.Objects.Layout;

namespace Cairn.Server.Conversion;

/// <summary>Estimates whether the drives have enough free space for the versions that a conversion still has to copy.</summary>
internal static class SpaceCheck
{
    /// <summary>An allowance for the index entry of a shard, or for the unused half of the last block of its file.</summary>
    private const int OverheadBytesPerShard = 2048;

    /// <exception cref="IOException">A file system has too little free space.</exception>
    public static void Run(MigrationPlan plan, StoreLayout layout, IEnumerable<DriveBay> drives)
    {
        foreach (IGrouping<ulong?, DriveBay> device in drives.GroupBy(drive => PathStatus.Find(drive.Name)?.Device))
        {
            string path = device.First().Name;
            DriveInfo space = new(path);
            double shards = (double)device.Sum(drive => layout.CountPartitions(drive.Id)) / StoreLayout.PartitionCount;
            double needed = ComputeNeededBytes(plan, shards, layout.Width - layout.StandardParity, space.TotalSize);
            if (needed > space.AvailableFreeSpace)
            {
                throw new IOException(
                    $"The file system of {path} needs about {ByteSize.Format(needed)} of free space, but has only "
                    + $"{ByteSize.Format(space.AvailableFreeSpace)}. Add space, or use other drives with 'cairn migrate'.");
            }
        }
    }

    /// <param name="plan">The work that remains.</param>
    /// <param name="shards">The average number of shards that the file system gets from each version.</param>
    /// <param name="dataShards">The number of data shards of each version.</param>
    /// <param name="totalBytes">The size of the file system, which determines how much space a drive keeps in reserve.</param>
    public static double ComputeNeededBytes(MigrationPlan plan, double shards, int dataShards, long totalBytes) =>
        (shards * ((plan.BytesToCopy / dataShards) + (plan.VersionsToCopy * OverheadBytesPerShard)))
        + new LocalDriveOptions().ReserveOf(totalBytes);
}
