using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Mounting;

/// <summary>Empty files that hold the inodes and blocks which a drive needs to open its index.</summary>
/// <remarks>
/// Purpose: the drive's reserve is only free space, which any other program can take. These files cannot be taken.
/// Failure: nothing is synced, because a missing file is created again and no data depends on it.
/// </remarks>
/// <param name="index">The folder of the index. Older releases ignore unknown files there.</param>
internal sealed class ReserveFiles(string index)
{
    // Together they exceed what RocksDbOpening requires.
    private const int Count = 16;
    private const long FileBytes = 1 << 20;

    private readonly NumberedFiles _files = new(index, "reserve-");

    public bool IsComplete { get; private set; }

    /// <summary>Creates the missing files, unless that would make the drive full.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Ensure(LocalDriveOptions options)
    {
        long[] present = _files.List();
        long[] missing = [.. Enumerable.Range(0, Count).Select(number => (long)number).Except(present)];
        DriveUsage usage = FileSystemUsage.Read(index);
        DriveUsage after = usage with
        {
            FreeBytes = usage.FreeBytes - (missing.Length * FileBytes),
            FreeInodes = usage.FreeInodes - missing.Length,
        };
        if (missing.Length > 0 && options.IsNearlyFull(after))
        {
            return;
        }

        foreach (long number in missing)
        {
            using SafeFileHandle file = _files.Open(number, FileMode.Create, FileAccess.Write);
            LinuxCalls.TakeBlocks(file, FileBytes);
        }

        IsComplete = true;
    }

    /// <summary>Removes the files. The index must be closed.</summary>
    /// <remarks>
    /// RocksDB's records of its options go too. Nothing reads them, and on a drive that has no reserve files they free
    /// the inode and the blocks that a log needs.
    /// </remarks>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Release()
    {
        IsComplete = false;
        Array.ForEach(_files.List(), _files.Delete);
        OsFault.Guard(() => Array.ForEach(Directory.GetFiles(index, "OPTIONS-*"), File.Delete));

        // Journaling file systems reuse freed blocks only after a commit.
        _files.Sync();
    }
}
