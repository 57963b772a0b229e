using Cairn.Drives.Index;
using Cairn.Drives.Marks;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Simulation.Disks;

/// <summary>The contents of a disk at one instant, whether or not its node runs.</summary>
/// <param name="disk">The disk that the snapshot belongs to.</param>
internal sealed class SimSnapshot(SimDisk disk)
{
    // Marks are exchanged every second; slow disks and links take longer.
    private static readonly TimeSpan MarkTimeout = TimeSpan.FromSeconds(8);

    private readonly SimDisk _contents = disk.Copy();

    /// <summary>Takes the disk back to this snapshot. Its node must be down.</summary>
    public void Restore()
    {
        DriveMark? current = FindDrive(disk) is { } drive ? FindMark(disk, drive) : null;
        disk.LosePower();
        disk.Names.Clear();
        disk.Names.Take(_contents.Names);
        disk.Tables.Clear();
        disk.Tables.Take(_contents.Tables);
        if (disk.HidesRestores && current is { } mark)
        {
            byte[] key = MarkRow.Key(mark.Drive);
            disk.Tables.Apply([new IndexChange(IndexFamily.System, key, MarkRow.Encode(key, mark), false)]);
        }

        disk.World.HasRestoredDisk = true;
        disk.World.Record(disk.Name, "goes back in time");
    }

    /// <summary>Waits until the snapshot is outside the window in which the store does not promise to detect a restore.</summary>
    /// <param name="disks">All disks of the store.</param>
    /// <returns>False if that has not happened after a few seconds, for example because the store is idle.</returns>
    public async Task<bool> TryAwaitOutdatedAsync(IEnumerable<SimDisk> disks)
    {
        Excuse.SnapshotTooRecent.UseIf(!IsOutdated(disks));
        TimeSpan end = disk.World.Now + MarkTimeout;
        while (!IsOutdated(disks) && disk.World.Now < end)
        {
            await disk.World.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        return IsOutdated(disks);
    }

    /// <summary>Whether all other disks remember a later mark of the drive than the snapshot has.</summary>
    public bool IsOutdated(IEnumerable<SimDisk> disks) =>
        FindDrive(_contents) is { } drive
        && FindMark(_contents, drive) is { } own
        && disks.All(other => FindMark(other, drive)?.Count > own.Count);

    private static DriveId? FindDrive(SimDisk holder) =>
        holder.Tables.Find(IndexFamily.System, SystemRow.IdentityKey) is { } row ? SystemRow.DecodeIdentity(row.Value).Drive : null;

    private static DriveMark? FindMark(SimDisk holder, DriveId drive) =>
        holder.Tables.Find(IndexFamily.System, MarkRow.Key(drive)) is { } row ? MarkRow.Decode(row.Key, row.Value) : null;
}
