using System.Globalization;
using Cairn.Drives.Format;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Puts a new index in the place of a drive's index, and keeps the old one.</summary>
/// <remarks>
/// Steps: (1) the new index is built in its own folder; (2) the old one is renamed to "previous"; (3) the new one takes
/// its place; (4) the old one gets its final name. Each rename is synced.
/// Failure: after a crash between (2) and (3), the drive has no index, so it needs another repair. That one moves the old
/// index back and starts again. The methods wait for the device, and throw the framework's file exceptions.
/// </remarks>
/// <param name="root">The drive's folder.</param>
internal sealed class IndexFolders(string root)
{
    private const string OldPrefix = "index-";

    public string Current { get; } = Path.Combine(root, DriveFolders.Index);

    public string Retained { get; } = Path.Combine(root, DriveFolders.Retained);

    public string New => Path.Combine(Retained, "new");

    private string Previous => Path.Combine(Retained, "previous");

    /// <summary>Whether a copy of the tables fits on the drive beside its reserve files.</summary>
    public bool HasRoomForCopy()
    {
        long[] tables = TableFile.List(Current);
        long tableBytes = tables.Sum(number => new FileInfo(Path.Combine(Current, TableFile.NameOf(number))).Length);
        DriveUsage usage = FileSystemUsage.Read(Current);

        // The copy also holds the rows of the log and RocksDB's own files, so half of the rest must be enough to open it.
        return RocksDbOpening.HasRoom(usage with
        {
            FreeBytes = (usage.FreeBytes - tableBytes) / 2,
            FreeInodes = (usage.FreeInodes - tables.Length) / 2,
        });
    }

    /// <summary>Releases the drive's reserve files if a copy of the tables may not fit beside them.</summary>
    public void MakeRoom()
    {
        if (PathStatus.IsFolder(Current) && !HasRoomForCopy())
        {
            new ReserveFiles(Current).Release();
        }
    }

    /// <summary>Undoes or completes an interrupted repair, and creates the folder of the new index.</summary>
    public void Prepare()
    {
        if (PathStatus.IsEntry(Previous) && !PathStatus.IsEntry(Current))
        {
            Move(Previous, Current);
        }
        else if (PathStatus.IsEntry(Previous))
        {
            NameOld();
        }

        Directory.CreateDirectory(Current);
        Directory.CreateDirectory(Retained);
        DeleteNew();
        Directory.CreateDirectory(New); // (1)
        LinuxCalls.SyncDirectory(root);
    }

    public void DeleteNew() => OwnEntries.Delete(New);

    /// <summary>Deletes the index and all older ones. The rename keeps a crash from leaving only some of its tables.</summary>
    public void Discard()
    {
        Directory.CreateDirectory(Retained);
        DeleteNew();
        Move(Current, New);
        DeleteNew();
        DeleteOld();
        LinuxCalls.SyncDirectory(Retained);
    }

    /// <summary>Keeps the files of a log that is outside the drive with the old index.</summary>
    public void KeepLog(string folder)
    {
        NumberedFiles files = new(folder, IndexLog.FilePrefix);
        foreach (string name in files.List().Select(files.NameOf))
        {
            HardLink.CreateOrCopy(Path.Combine(folder, name), Path.Combine(Current, NumberedFiles.QuarantinePrefix + name));
        }

        LinuxCalls.SyncDirectory(Current);
    }

    /// <summary>Keeps shard files with the old index, because the drive deletes unused ones sooner or later.</summary>
    public void KeepShards(Func<DataId, bool> isUnused)
    {
        string shards = Path.Combine(root, DriveFolders.Shards);
        IEnumerable<string> folders = PathStatus.IsFolder(shards) ? OwnEntries.List(shards) : [];
        foreach (string folder in folders.Select(name => Path.Combine(shards, name)).Where(PathStatus.IsFolder))
        {
            foreach (string name in OwnEntries.List(folder).Where(name => ShardFiles.TryParseName(name, out DataId data) && isUnused(data)))
            {
                HardLink.CreateOrCopy(Path.Combine(folder, name), Path.Combine(Current, "shard-" + name));
            }
        }

        LinuxCalls.SyncDirectory(Current);
    }

    /// <returns>The path of the old index, relative to the drive.</returns>
    public string Swap()
    {
        LinuxCalls.SyncDirectory(New);
        Move(Current, Previous); // (2)
        Move(New, Current); // (3)
        return Path.GetRelativePath(root, NameOld()); // (4)
    }

    public void DeleteOld()
    {
        if (PathStatus.IsFolder(Retained))
        {
            Array.ForEach(Directory.GetFileSystemEntries(Retained, OldPrefix + "*"), OwnEntries.Delete);
            LinuxCalls.SyncDirectory(Retained);
        }
    }

    private string NameOld()
    {
        // Release 0.4.0 leaves packs here if its renewal of an index is interrupted. The new index has their shards.
        foreach (string pack in Directory.GetFiles(Retained, PackStore.Prefix + "*"))
        {
            File.Move(pack, Path.Combine(Previous, "rescued-" + Path.GetFileName(pack)), overwrite: true);
        }

        string old = Enumerable.Range(1, int.MaxValue)
            .Select(number => Path.Combine(Retained, OldPrefix + number.ToString(CultureInfo.InvariantCulture)))
            .First(path => !PathStatus.IsEntry(path));
        Move(Previous, old);
        return old;
    }

    private void Move(string source, string target)
    {
        Directory.Move(source, target);
        LinuxCalls.SyncDirectory(Retained);
        LinuxCalls.SyncDirectory(root);
    }
}
