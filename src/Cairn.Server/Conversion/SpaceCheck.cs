using Cairn.Cli.Output;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Os;
using Cairn.Objects.Layout;

namespace Cairn.Server.Conversion;

/// <summary>Estimates whether the drives have enough free space for the versions that a conversion still has to copy.</summary>
internal static class SpaceCheck
{
    /// <summary>An allowance for the index entry of a shard, or for the unused half of the last block of its file.</summary>
    private const int OverheadBytesPerShard = 2048;

    /// <exception cref="IOException">A file system has too little free space.</exception>
    public static void Run(long versions, long sizeBytes, StoreLayout layout, IEnumerable<DriveBay> drives)
    {
        long shardBytes = (sizeBytes / (layout.Width - layout.StandardParity)) + (versions * OverheadBytesPerShard);
        foreach (IGrouping<ulong?, DriveBay> device in drives.GroupBy(drive => PathStatus.Find(drive.Name)?.Device))
        {
            string path = device.First().Name;
            DriveInfo space = new(path);
            double shardsPerVersion = (double)device.Sum(drive => layout.CountPartitions(drive.Id)) / StoreLayout.PartitionCount;
            double needed = (shardsPerVersion * shardBytes) + new LocalDriveOptions().ReserveOf(space.TotalSize);
            if (needed > space.AvailableFreeSpace)
            {
                throw new IOException(
                    $"The file system of {path} needs about {ByteSize.Format(needed)} of free space, but has only "
                    + $"{ByteSize.Format(space.AvailableFreeSpace)}. Add space, or use other drives with 'cairn migrate'.");
            }
        }
    }
}
