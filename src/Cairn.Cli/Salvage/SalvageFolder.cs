using Cairn.Backup.Files;
using Cairn.Cli.Transfers.Local;
using Cairn.Primitives.Files;

namespace Cairn.Cli.Salvage;

/// <summary>Writes salvaged versions below an empty folder, with one subfolder for each standing.</summary>
/// <remarks>Invariant: a version whose key is no valid path, or whose path is taken, gets a derived name.</remarks>
public sealed class SalvageFolder : ISalvageTarget
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly FolderWriter _writer;
    private readonly FileStream _report;

    /// <param name="root">The absolute path of the folder.</param>
    /// <exception cref="InvalidDataException">The folder is not empty.</exception>
    public SalvageFolder(string root)
    {
        // The folder will hold the decrypted objects of all users.
        DirectoryInfo folder =
            OperatingSystem.IsWindows() ? Directory.CreateDirectory(root) : Directory.CreateDirectory(root, Private);
        if (folder.EnumerateFileSystemInfos().FirstOrDefault(entry => !Housekeeping.IsName(entry.Name)) is { } found)
        {
            throw new InvalidDataException(
                $"{root} is not empty. It holds '{found.Name}'. Name a new folder, so that no file is replaced.");
        }

        _writer = new FolderWriter(root, LocalFiles.Current, isMove: false, static _ => { }) { KeepsExisting = true };
        _report = new FileStream(Path.Combine(root, "report.jsonl"), FileMode.CreateNew, FileAccess.Write);
        DiskSync.SyncFolder(root);
    }

    /// <summary>The file of the report. This object syncs and closes it.</summary>
    public Stream Report => _report;

    public Task EnsureBucketAsync(string bucket, bool isVersioned, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public async Task<string> WriteAsync(
        SalvageItem item, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        try
        {
            if (item is not { IsCurrent: true, HasKeysBelow: true })
            {
                return await WriteAtAsync(item.PlainPath);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Only the file system knows all of its naming rules. If the name was not the cause, the next write fails.
        }

        return await WriteAtAsync(item.SafePath);

        async Task<string> WriteAtAsync(string path)
        {
            await using IAsyncEnumerator<ReadOnlyMemory<byte>> blocks = content.GetAsyncEnumerator(cancellationToken);
            using SalvagedContent reader = new(item, blocks);
            await _writer.WriteAsync(path, reader, cancellationToken);
            return path;
        }
    }

    public Task HideAsync(string bucket, string key, CancellationToken cancellationToken) => Task.CompletedTask;

    public void Flush()
    {
        _writer.Flush();
        _report.Flush();
        DiskSync.SyncFile(_report.SafeFileHandle);
    }

    public void Dispose()
    {
        _writer.Dispose();
        _report.Dispose();
    }
}
