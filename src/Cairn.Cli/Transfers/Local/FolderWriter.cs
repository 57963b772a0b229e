using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local;

/// <summary>Creates and deletes files below one folder, and nowhere else.</summary>
/// <remarks>
/// Invariants: a name is resolved one segment at a time from the open root, without following links. A link that appears during the
/// transfer therefore cannot redirect a write either. A file gets its name only after all of its content has been verified.
/// Failure: a process that is killed may leave temporary files, which listings ignore.
/// </remarks>
/// <param name="root">The folder. It is created by the first write, and may itself be a link.</param>
/// <param name="isMove">Whether sources are deleted. Each file is then durable when its write returns, and not only after Flush.</param>
/// <param name="onWritten">Called with the number of bytes of each write.</param>
internal sealed class FolderWriter(string root, bool isMove, Action<long> onWritten) : IDisposable
{
    private const string DraftPrefix = ".cairn-download-";
    private const int MaxNameBytes = 255;

    /// <summary>A few files are synced one by one. For more, one sync of the file system is faster.</summary>
    private const int MaxSingleSyncs = 16;

    /// <summary>A large file goes to the device in steps of this size during the download, which shortens the final sync.</summary>
    private const int WritebackBytes = 32 << 20;

    private readonly string _draftStem = DraftPrefix + RandomNumberGenerator.GetHexString(12, lowercase: true);
    private readonly Lazy<SafeFileHandle> _root = new(() => OpenRoot(Path.GetFullPath(root)));

    /// <summary>One open folder for each file system that has unsynced files.</summary>
    private readonly ConcurrentDictionary<ulong, SafeFileHandle> _unsynced = [];
    private readonly Lock _naming = new();
    private long _files;

    public static bool IsDraft(string fileName) => fileName.StartsWith(DraftPrefix, StringComparison.Ordinal);

    public static bool IsFileName(string segment) => segment is not ("" or "." or "..")
        && !segment.Contains('\0', StringComparison.Ordinal) && Encoding.UTF8.GetByteCount(segment) <= MaxNameBytes;

    public async Task WriteAsync(string name, ContentReader content, CancellationToken cancellationToken)
    {
        bool isMarker = content.Size == 0 && name.EndsWith('/');
        string[] segments = Split(isMarker ? name[..^1] : name);
        long number = Interlocked.Increment(ref _files);
        bool syncs = isMove || number <= MaxSingleSyncs;
        using SafeFileHandle folder = OpenFolder(isMarker ? segments : segments.AsSpan(..^1), creates: true, syncs);
        if (!isMarker)
        {
            await ReplaceAsync(folder, $"{_draftStem}-{number}", segments[^1], content, syncs, cancellationToken);
        }

        if (syncs)
        {
            RandomAccess.FlushToDisk(folder);
        }
        else
        {
            _unsynced.GetOrAdd(FileCalls.Stat(folder).Identity.Device, static (_, open) => OpenAgain(open), folder);
        }
    }

    /// <summary>Throws what <see cref="WriteAsync"/> would throw because of the name, without changing anything.</summary>
    public void CheckWritable(string name, long size)
    {
        bool isMarker = size == 0 && name.EndsWith('/');
        string[] segments = Split(isMarker ? name[..^1] : name);
        string path = root;
        foreach ((int index, string segment) in segments.Index())
        {
            path = Path.Join(path, segment);
            if (FileCalls.Find(FileCalls.WorkingFolder, path, followsLink: false) is not { } found)
            {
                return;
            }

            if (!isMarker && index == segments.Length - 1)
            {
                RequireFile(found, segment);
            }
            else if (!found.IsFolder)
            {
                throw FileCalls.FolderNeeded(segment);
            }
        }
    }

    /// <summary>Deletes the folder with this name, if there is one. It must hold nothing but other folders.</summary>
    public void DeleteEmptyFolders(string name)
    {
        string[] segments = Split(name.TrimEnd('/'));
        if (FileCalls.Find(FileCalls.WorkingFolder, Path.Join(root, name), followsLink: false) is not { IsFolder: true })
        {
            return;
        }

        using SafeFileHandle parent = OpenFolder(segments.AsSpan(..^1), creates: false, syncs: false);
        foreach (string child in Directory.GetDirectories(Path.Join(root, name)))
        {
            DeleteEmptyFolders(Path.Join(name, Path.GetFileName(child)));
        }

        FileCalls.DeleteEmptyFolder(parent, segments[^1]);
    }

    public void DeleteUnchanged(TreeEntry entry)
    {
        string[] segments = Split(entry.Name);
        using SafeFileHandle folder = OpenFolder(segments.AsSpan(..^1), creates: false, syncs: false);
        if (FileCalls.Find(folder, segments[^1], followsLink: true)?.Matches(entry) != true)
        {
            throw new IOException("the file has changed in the meantime, so it was not deleted; run the command again");
        }

        FileCalls.Delete(folder, segments[^1]);
    }

    public void Flush() => _unsynced.Values.ToList().ForEach(FileCalls.SyncFileSystem);

    public void Dispose()
    {
        _unsynced.Values.ToList().ForEach(folder => folder.Dispose());
        if (_root.IsValueCreated)
        {
            _root.Value.Dispose();
        }
    }

    private static string[] Split(string name)
    {
        string[] segments = name.Split('/');
        return Array.TrueForAll(segments, IsFileName)
            ? segments
            : throw new IOException("the key is not a safe path, because a segment is empty, '.', '..', too long or contains NUL; "
                + "read the object with cairn cat, or leave it out with --exclude");
    }

    private static void RequireFile(FileStatus? old, string name)
    {
        if (old is { IsFile: false })
        {
            throw new IOException($"the target {name} is a folder, a symbolic link or a device; only regular files are replaced");
        }
    }

    private static SafeFileHandle OpenRoot(string path)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (!Path.Exists(path))
        {
            using SafeFileHandle parent = OpenRoot(Path.GetDirectoryName(path)!);
            Directory.CreateDirectory(path);
            RandomAccess.FlushToDisk(parent);
        }

        return Directory.Exists(path) ? FileCalls.Open(path) : throw new IOException($"{path} is not a folder");
    }

    private static SafeFileHandle OpenAgain(SafeFileHandle folder) => FileCalls.TryOpenFolder(folder, ".") ?? throw FolderRemoved();

    private static IOException FolderRemoved() => new("the folder was removed in the meantime");

    private SafeFileHandle OpenFolder(ReadOnlySpan<string> segments, bool creates, bool syncs)
    {
        SafeFileHandle? folder = null;
        foreach (string segment in segments)
        {
            using SafeFileHandle? previous = folder;
            SafeFileHandle parent = previous ?? _root.Value;
            folder = FileCalls.TryOpenFolder(parent, segment);
            if (folder is null && creates)
            {
                FileCalls.EnsureFolder(parent, segment);
            }

            // A folder that exists may have just been created by another worker, which has not synced it yet.
            folder ??= FileCalls.TryOpenFolder(parent, segment) ?? throw FolderRemoved();
            if (syncs)
            {
                RandomAccess.FlushToDisk(parent);
            }
        }

        return folder ?? OpenAgain(_root.Value);
    }

    private void Publish(SafeFileHandle folder, string draft, string name)
    {
        if (!isMove || FileCalls.Find(folder, draft.ToUpperInvariant(), followsLink: false) is null)
        {
            FileCalls.Rename(folder, draft, name);
            return;
        }

        // The file system ignores case, so an existing file may be the only copy of another key that was just moved.
        lock (_naming)
        {
            if (FileCalls.Find(folder, name, followsLink: false) is not null)
            {
                throw new IOException($"{name} exists on a file system that ignores case; move the object to another name");
            }

            FileCalls.Rename(folder, draft, name);
        }
    }

    private async Task ReplaceAsync(
        SafeFileHandle folder, string draft, string name, ContentReader content, bool syncs, CancellationToken cancellationToken)
    {
        FileStatus? old = FileCalls.Find(folder, name, followsLink: false);
        RequireFile(old, name);
        using SafeFileHandle file = FileCalls.Create(folder, draft, old?.Permissions);
        try
        {
            await content.CopyInAnyOrderAsync(Write, cancellationToken);
            File.SetLastWriteTimeUtc(file, content.ModifiedAt?.UtcDateTime ?? DateTime.UtcNow);

            // Without this sync, a power failure after the rename could lose both the old and the new content.
            if (syncs || old is not null)
            {
                RandomAccess.FlushToDisk(file);
            }

            Publish(folder, draft, name);
        }
        catch (Exception)
        {
            FileCalls.Delete(folder, draft);
            throw;
        }

        void Write(ReadOnlyMemory<byte> bytes, long offset)
        {
            RandomAccess.Write(file, bytes.Span, offset);
            onWritten(bytes.Length);
            if ((offset + bytes.Length) / WritebackBytes > offset / WritebackBytes)
            {
                FileCalls.StartWriteback(file);
            }
        }
    }
}
