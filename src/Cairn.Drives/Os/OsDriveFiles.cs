using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>The files of a drive below a folder of the operating system.</summary>
/// <remarks>
/// Purpose: this is the production implementation of the file seam. Every call that may wait for the device runs on the
/// drive's threads.
/// Failure: as the seam specifies. The framework's file exceptions are converted to DriveIoException.
/// </remarks>
internal sealed class OsDriveFiles(string root, DriveThreads threads) : IDriveFiles
{
    // For smaller files, writing the final partial block separately costs more than using the page cache.
    private const long LargeFile = 1 << 20;

    private readonly DevicePace _readPace = DevicePace.ForReads();
    private readonly SyncBatches _syncs = new(threads);

    private volatile bool _isDirectRefused;
    private volatile Located? _located;

    public bool IsSlow => threads.IsSlow;

    public string Root => root;

    /// <summary>Returns the files below another folder, which use the same threads.</summary>
    public OsDriveFiles At(string folder) => new(folder, threads);

    public ValueTask<IDriveFile> CreateAsync(string path, long expectedLength, CancellationToken cancellationToken) =>
        RunAsync<IDriveFile>(
            DeviceCall.Write(0),
            () => expectedLength < LargeFile
                ? Open(path, FileMode.CreateNew, FileAccess.ReadWrite)
                : CreateLarge(path, expectedLength),
            cancellationToken);

    public ValueTask<IDriveFile> OpenAsync(string path, CancellationToken cancellationToken) =>
        RunAsync<IDriveFile>(DeviceCall.Read(0), () => Open(path, FileMode.Open, FileAccess.Read), cancellationToken);

    public ValueTask DeleteAsync(string path, CancellationToken cancellationToken) =>
        ChangeAsync(() => Delete(path), cancellationToken);

    public ValueTask ProbeWritesAsync(CancellationToken cancellationToken) =>
        DoAsync(() => WriteProbe.Run(root), cancellationToken);

    public ValueTask RenameAsync(string source, string target, CancellationToken cancellationToken) =>
        ChangeAsync(() => File.Move(Full(source), Full(target), overwrite: true), cancellationToken);

    public ValueTask<bool> ExistsAsync(string path, CancellationToken cancellationToken) =>
        RunAsync(() => PathStatus.Find(Full(path)) is not null, cancellationToken);

    public ValueTask EnsureDirectoryAsync(string path, CancellationToken cancellationToken) =>
        DoAsync(() => EnsureDirectory(path), cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAsync(string path, CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<string>>(DeviceCall.Read(0), () => List(path), cancellationToken);

    public ValueTask SyncDirectoryAsync(string path, CancellationToken cancellationToken) =>
        DoAsync(() => LinuxCalls.SyncDirectory(Full(path)), cancellationToken);

    public ValueTask<DriveUsage> StatAsync(CancellationToken cancellationToken) =>
        RunAsync(() => FileSystemUsage.Read(root) with { Location = Locate() }, cancellationToken);

    // Reading the mount table is costly, so it is repeated only if another file system appears at the path.
    private DriveLocation? Locate()
    {
        ulong? device = PathStatus.Find(root)?.Device;
        Located? located = _located;
        if (located?.Location is null || located.Device != device)
        {
            located = new Located(device, BlockDevices.Find(root));
            _located = located;
        }

        return located.Location;
    }

    private string[] List(string path)
    {
        string full = Full(path);
        if (!PathStatus.IsFolder(full))
        {
            return [];
        }

        string[] names = [.. OwnEntries.List(full)];
        Array.Sort(names, StringComparer.Ordinal);
        return names;
    }

    private void Delete(string path)
    {
        string full = Full(path);
        if (PathStatus.IsEntry(full))
        {
            File.Delete(full);
        }
    }

    private string Full(string path) => Path.Combine(root, path);

    private OsDriveFile Open(string path, FileMode mode, FileAccess access)
    {
        SafeFileHandle handle = OpenHandle(path, mode, access);
        if (threads.IsSlow)
        {
            LinuxCalls.KeepAccessTime(handle);
        }

        return new(handle, threads, _readPace, _syncs);
    }

    private IDriveFile CreateLarge(string path, long length)
    {
        SafeFileHandle handle = OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite);
        OsDriveFile file = new(handle, threads, _readPace, _syncs) { ExpectedLength = length };
        if (threads.IsSlow)
        {
            // Pieces that are written at different times should still lie side by side.
            if (length > OsDriveFile.MaxBatchedSize)
            {
                LinuxCalls.TakeBlocks(handle, length);
            }

            return file;
        }

        if (_isDirectRefused || IsInMemory || DirectBuffers.Shared.TryRent() is not { } buffer)
        {
            return file;
        }

        // Allocate all blocks at once. Concurrent direct writes to several files would otherwise fragment them.
        LinuxCalls.TakeBlocks(handle, length);
        return new DirectDriveFile(handle, file, threads, buffer, () => _isDirectRefused = true);
    }

    // tmpfs has no device, so direct writes would only add a copy.
    private bool IsInMemory => new DriveInfo(root).DriveFormat == "tmpfs";

    // FileShare.Delete lets a dropped shard be unlinked while it is read. SequentialScan makes the kernel read further
    // ahead.
    private SafeFileHandle OpenHandle(string path, FileMode mode, FileAccess access) =>
        File.OpenHandle(Full(path), mode, access, FileShare.ReadWrite | FileShare.Delete, FileOptions.SequentialScan);

    // The entries are made durable from the top down. That includes those that exist: a concurrent call, or a process that
    // was killed, may have created one without syncing it yet.
    private void EnsureDirectory(string path)
    {
        string parent = root;
        foreach (string segment in path.Split('/'))
        {
            string child = Path.Combine(parent, segment);
            if (PathStatus.Find(child) is null)
            {
                Directory.CreateDirectory(child);
            }

            LinuxCalls.SyncDirectory(parent);
            parent = child;
        }
    }

    private async ValueTask<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await threads.RunAsync(() => OsFault.Guard(work));
    }

    private async ValueTask<T> RunAsync<T>(DeviceCall call, Func<T> work, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await threads.RunAsync(call, () => OsFault.Guard(work));
    }

    private async ValueTask ChangeAsync(Action work, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await threads.RunAsync(DeviceCall.Write(0), () => OsFault.Guard(work));
    }

    private async ValueTask DoAsync(Action work, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await threads.RunAsync(() => OsFault.Guard(work));
    }

    private sealed record Located(ulong? Device, DriveLocation? Location);
}
