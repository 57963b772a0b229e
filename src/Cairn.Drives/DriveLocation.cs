using Cairn.Primitives.Codecs;

namespace Cairn.Drives;

/// <summary>Says where a drive is stored, and thereby what it shares with other drives.</summary>
/// <remarks>The identifiers are unique across machines, and are valid until the machine restarts.</remarks>
/// <param name="Path">The drive's directory on its node.</param>
/// <param name="FileSystem">Drives with the same value report the same used space.</param>
/// <param name="Pool">Drives with the same value share their free space. It is the file system or a ZFS pool.</param>
/// <param name="Disks">The disks below the file system. Drives that have one in common fail together.</param>
public sealed record DriveLocation(string Path, string FileSystem, string Pool, IReadOnlyList<string> Disks)
{
    public static DriveLocation Read(ref ByteReader reader)
    {
        string path = reader.Text();
        string fileSystem = reader.Text();
        string pool = reader.Text();
        string[] disks = new string[reader.Count()];
        for (int index = 0; index < disks.Length; index++)
        {
            disks[index] = reader.Text();
        }

        return new DriveLocation(path, fileSystem, pool, disks);
    }

    public void Write(ref ByteWriter writer)
    {
        writer.Text(Path);
        writer.Text(FileSystem);
        writer.Text(Pool);
        writer.Number(Disks.Count);
        foreach (string disk in Disks)
        {
            writer.Text(disk);
        }
    }

    /// <summary>Numbers the drives, so that those with a disk in common have the same number.</summary>
    /// <remarks>A drive that spans two disks joins their groups. A drive without a location stays alone.</remarks>
    public static int[] NumberByDisk(IReadOnlyList<DriveLocation?> drives)
    {
        ArgumentNullException.ThrowIfNull(drives);
        int[] groups = [.. Enumerable.Range(0, drives.Count)];
        Dictionary<string, int> firstDrives = [];
        for (int drive = 0; drive < groups.Length; drive++)
        {
            foreach (string disk in drives[drive]?.Disks ?? [])
            {
                if (!firstDrives.TryAdd(disk, drive))
                {
                    groups.AsSpan().Replace(groups[drive], groups[firstDrives[disk]]);
                }
            }
        }

        return groups;
    }
}
