using Cairn.Primitives.Files;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Backup.Files;

/// <summary>A backup in a folder.</summary>
/// <remarks>Failure: a killed process may leave a file that ends in .tmp, which pruning removes.</remarks>
public sealed class FolderFiles(string root) : IBackupFiles
{
    /// <summary>EIO, which the runtime passes on as the HResult.</summary>
    private const int IoErrorNumber = 5;

    /// <summary>ERROR_CRC, with which Windows reports a bad sector.</summary>
    private const int WindowsDataError = unchecked((int)0x80070017);

    private readonly Lock _naming = new();

    public FileNameRules Names { get; init; } = FileNameRules.Current;

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        TryWriteAsync(name, content, mayReplace: false, cancellationToken);

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        TryWriteAsync(name, content, mayReplace: true, cancellationToken);

    public async Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        try
        {
            await using FileStream file =
                new(PathOf(name), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, bufferSize: 0);
            byte[] content = new byte[Math.Clamp(file.Length - offset, 0, length)];
            file.Position = offset;
            await file.ReadExactlyAsync(content, cancellationToken);
            return content;
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (IOException badSector) when (badSector.HResult is IoErrorNumber or WindowsDataError)
        {
            // Like a truncated file, this costs only the block that was requested.
            return [];
        }
    }

    public IAsyncEnumerable<(string Name, long Size)> ListAsync(string prefix, CancellationToken cancellationToken)
    {
        int slash = prefix.LastIndexOf('/');
        DirectoryInfo folder = new(PathOf(prefix[..slash]));
        return (folder.Exists ? folder.EnumerateFiles(prefix[(slash + 1)..] + "*", SearchOption.AllDirectories) : [])
            .Where(file => file.Exists)
            .Select(file => (Path.GetRelativePath(root, file.FullName).Replace(Path.DirectorySeparatorChar, '/'), file.Length))
            .ToAsyncEnumerable();
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        File.Delete(PathOf(name));
        return Task.CompletedTask;
    }

    private async Task<bool> TryWriteAsync(string name, ReadOnlyMemory<byte> content, bool mayReplace, CancellationToken cancellationToken)
    {
        string path = PathOf(name);
        string folder = Path.GetDirectoryName(path)!;
        string draft = $"{path}.{Guid.NewGuid():N}.tmp";
        try
        {
            EnsureFolder(folder);
            using (SafeFileHandle file = File.OpenHandle(draft, FileMode.CreateNew, FileAccess.Write))
            {
                await RandomAccess.WriteAsync(file, content, 0, cancellationToken);
                DiskSync.SyncFile(file);
            }

            bool isContested = name.StartsWith("runs/", StringComparison.Ordinal) && !Path.HasExtension(name);
            bool isWritten = TryName(draft, path, isContested, mayReplace);
            DiskSync.SyncFolder(folder);
            return isWritten;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            string remedy = failure is UnauthorizedAccessException ? " Choose a directory that this user can write to." : "";
            throw new BackupException(
                $"The backup cannot be written: {failure.Message.TrimEnd('.')}. Any earlier runs are intact.{remedy}");
        }
        finally
        {
            if (File.Exists(draft))
            {
                File.Delete(draft);
            }
        }
    }

    private bool TryName(string draft, string path, bool isContested, bool mayReplace)
    {
        lock (_naming)
        {
            // File.Move looks first and renames then, so two processes could both take the name of a run.
            using SafeFileHandle? turn = isContested
                ? File.OpenHandle(Path.Combine(root, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None)
                : null;
            if (!mayReplace && File.Exists(path))
            {
                return false;
            }

            File.Move(draft, path, mayReplace);
            return true;
        }
    }

    private static void EnsureFolder(string folder)
    {
        if (!Directory.Exists(folder) && Path.GetDirectoryName(folder) is { } parent)
        {
            EnsureFolder(parent);
            Directory.CreateDirectory(folder);
            DiskSync.SyncFolder(parent);
        }
    }

    /// <summary>The names contain that of a bucket, which may be one that Windows reserves, such as "aux".</summary>
    private string PathOf(string name)
    {
        if (Names.FindWindowsProblem(name) is { } problem)
        {
            throw new BackupException(
                $"A folder cannot hold {name}, because {problem}. Use a backup in a bucket instead.");
        }

        return Path.Combine(root, name);
    }
}
