using System.Collections.Concurrent;
using System.Security.Cryptography;
using Cairn.Backup.Files;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local;

/// <summary>Creates and deletes files below one folder, and nowhere else.</summary>
/// <remarks>
/// Invariants: a name is resolved one segment at a time from the open root, without following links.
/// On Linux, a link that appears during a write cannot redirect it either. A file gets its name only after all of its
/// content has been verified.
/// Failure: a process that is killed may leave temporary files, which listings ignore.
/// </remarks>
/// <param name="root">The folder. It is created by the first write, and may itself be a link.</param>
/// <param name="files">The operations and the naming rules of the system.</param>
/// <param name="isMove">Whether sources are deleted. Each file is then durable when its write returns, and not only after Flush.</param>
/// <param name="onWritten">Called with the number of bytes of each write.</param>
internal sealed class FolderWriter(string root, LocalFiles files, bool isMove, Action<long> onWritten) : IDisposable
{
    private const string DraftPrefix = ".cairn-download-";

    /// <summary>A few files are synced one by one. For more, one sync of the file system is faster.</summary>
    private const int MaxSingleSyncs = 16;

    /// <summary>A large file goes to the device in steps of this size during the download, which shortens the final sync.</summary>
    private const int WritebackBytes = 32 << 20;

    private readonly string _draftStem = DraftPrefix + RandomNumberGenerator.GetHexString(12, lowercase: true);
    private readonly Lazy<IOpenFolder> _root = new(() => OpenRoot(files, Path.GetFullPath(root)));

    /// <summary>One open folder for each group of folders that has unsynced files.</summary>
    private readonly ConcurrentDictionary<object, IOpenFolder> _unsynced = [];
    private readonly Lock _naming = new();
    private long _files;

    /// <summary>Whether a write fails if its name is taken, even by a concurrent write of this writer.</summary>
    public bool KeepsExisting { get; init; }

    public static bool IsDraft(string fileName) => fileName.StartsWith(DraftPrefix, StringComparison.Ordinal);

    public async Task WriteAsync(string name, ContentReader content, CancellationToken cancellationToken)
    {
        bool isMarker = content.Size == 0 && name.EndsWith('/');
        string[] segments = Split(isMarker ? name[..^1] : name);
        long number = Interlocked.Increment(ref _files);
        bool syncs = isMove || number <= MaxSingleSyncs;
        using IOpenFolder folder = OpenFolder(isMarker ? segments : segments.AsSpan(..^1), creates: true, syncs);
        if (!isMarker)
        {
            await ReplaceAsync(folder, $"{_draftStem}-{number}", segments[^1], content, syncs, cancellationToken);
        }

        if (syncs)
        {
            folder.Sync();
        }
        else
        {
            _unsynced.GetOrAdd(folder.ReadSyncGroup(), static (_, open) => open.Reopen(), folder);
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
            if (files.Find(Path.Join(path, segment), followsLink: false) is not { } found)
            {
                return;
            }

            if (!isMarker && index == segments.Length - 1)
            {
                RequireFile(found, segment);
            }
            else if (!found.IsFolder)
            {
                throw LocalFiles.FolderNeeded(segment);
            }

            files.RequireSpelling(path, segment);
            path = Path.Join(path, segment);
        }
    }

    /// <summary>Deletes the folder with this name, if there is one. It must hold nothing but other folders.</summary>
    public void DeleteEmptyFolders(string name)
    {
        string[] segments = Split(name.TrimEnd('/'));
        if (files.Find(Path.Join(root, name), followsLink: false) is not { IsFolder: true })
        {
            return;
        }

        using IOpenFolder parent = OpenFolder(segments.AsSpan(..^1), creates: false, syncs: false);
        foreach (string child in Directory.GetDirectories(Path.Join(root, name)))
        {
            DeleteEmptyFolders(LocalFiles.Join(name, Path.GetFileName(child)));
        }

        parent.DeleteEmptyFolder(segments[^1]);
    }

    public void DeleteUnchanged(TreeEntry entry)
    {
        string[] segments = Split(entry.Name);
        using IOpenFolder folder = OpenFolder(segments.AsSpan(..^1), creates: false, syncs: false);
        if (folder.Find(segments[^1], followsLink: true)?.Matches(entry) != true)
        {
            throw new IOException("the file has changed in the meantime, so it was not deleted; run the command again");
        }

        folder.Delete(segments[^1]);
    }

    public void Flush() => _unsynced.Values.ToList().ForEach(folder => folder.SyncGroup());

    public void Dispose()
    {
        _unsynced.Values.ToList().ForEach(folder => folder.Dispose());
        if (_root.IsValueCreated)
        {
            _root.Value.Dispose();
        }
    }

    private static void RequireFile(FileStatus? old, string name)
    {
        if (old is { IsFile: false })
        {
            throw new IOException($"the target {name} is a folder, a symbolic link or a device; only regular files are replaced");
        }
    }

    private static IOpenFolder OpenRoot(LocalFiles files, string path)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (!Path.Exists(path) && Path.GetDirectoryName(path) is { } parentPath)
        {
            using IOpenFolder parent = OpenRoot(files, parentPath);
            Directory.CreateDirectory(path);
            parent.Sync();
        }

        return Directory.Exists(path) ? files.OpenFolder(path) : throw new IOException($"{path} is not a folder");
    }

    private string[] Split(string name)
    {
        string[] segments = name.Split('/');
        if (Array.TrueForAll(segments, files.Names.Allows))
        {
            return segments;
        }

        string cause = files.Names.FindWindowsProblem(name)
            ?? "a segment is empty, '.', '..', too long or contains NUL";
        throw new IOException(
            $"the key is not a safe path, because {cause}; "
            + "read the object with cairn cat, or leave it out with --exclude");
    }

    private IOpenFolder OpenFolder(ReadOnlySpan<string> segments, bool creates, bool syncs)
    {
        IOpenFolder? folder = null;
        foreach (string segment in segments)
        {
            using IOpenFolder? previous = folder;
            IOpenFolder parent = previous ?? _root.Value;
            folder = parent.TryOpenFolder(segment);
            if (folder is null && creates)
            {
                parent.EnsureFolder(segment);
            }

            // A folder that exists may have just been created by another worker, which has not synced it yet.
            folder ??= parent.TryOpenFolder(segment) ?? throw LocalFiles.FolderRemoved();
            if (syncs)
            {
                parent.Sync();
            }
        }

        return folder ?? _root.Value.Reopen();
    }

    private void Publish(IOpenFolder folder, string draft, string name)
    {
        if (!KeepsExisting
            && (!isMove || files.ChecksSpelling || folder.Find(draft.ToUpperInvariant(), followsLink: false) is null))
        {
            folder.Rename(draft, name);
            return;
        }

        // If the file system ignores case, an existing file may be the only copy of another key that was just moved.
        lock (_naming)
        {
            if (folder.Find(name, followsLink: false) is not null)
            {
                throw new IOException($"{name} exists on a file system that ignores case; move the object to another name");
            }

            folder.Rename(draft, name);
        }
    }

    private async Task ReplaceAsync(
        IOpenFolder folder, string draft, string name, ContentReader content, bool syncs,
        CancellationToken cancellationToken)
    {
        FileStatus? old = folder.Find(name, followsLink: false);
        RequireFile(old, name);
        using SafeFileHandle file = folder.CreateDraft(draft, name, old);
        try
        {
            await content.CopyInAnyOrderAsync(Write, cancellationToken);
            File.SetLastWriteTimeUtc(file, content.ModifiedAt?.UtcDateTime ?? DateTime.UtcNow);

            // Without this sync, a power failure after the rename could lose both the old and the new content.
            if (syncs || old is not null)
            {
                DiskSync.SyncFile(file);
            }
            else
            {
                files.PrepareGroupSync(file);
            }

            // Windows neither renames nor deletes a file that is open.
            file.Dispose();
            Publish(folder, draft, name);
        }
        catch (Exception)
        {
            file.Dispose();
            folder.Delete(draft);
            throw;
        }

        void Write(ReadOnlyMemory<byte> bytes, long offset)
        {
            RandomAccess.Write(file, bytes.Span, offset);
            onWritten(bytes.Length);
            if ((offset + bytes.Length) / WritebackBytes > offset / WritebackBytes)
            {
                files.StartWriteback(file);
            }
        }
    }
}
