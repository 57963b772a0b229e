using System.Collections.Concurrent;
using Cairn.Drives;
using Cairn.Drives.Os;

namespace Cairn.Testing.Drives;

/// <summary>The files of a memory drive. As in a bucket, a directory is only the common prefix of some paths.</summary>
/// <remarks>Concurrency: any caller. A drive never changes the same path from two threads at once.</remarks>
internal sealed class MemoryFiles : IDriveFiles
{
    /// <summary>The size that the drive reports. It is fixed, so that a test behaves the same on every machine.</summary>
    private const long CapacityBytes = 1L << 40;

    private readonly ConcurrentDictionary<string, MemoryFile> _files = new(StringComparer.Ordinal);

    public ValueTask<IDriveFile> CreateAsync(string path, long expectedLength, CancellationToken cancellationToken)
    {
        MemoryFile file = new();
        return _files.TryAdd(path, file) ? new(file) : throw new DriveIoException(DriveFault.Io, $"The file {path} already exists.");
    }

    public ValueTask<IDriveFile> OpenAsync(string path, CancellationToken cancellationToken) => new(Get(path));

    public ValueTask DeleteAsync(string path, CancellationToken cancellationToken)
    {
        _files.TryRemove(path, out _);
        return ValueTask.CompletedTask;
    }

    public ValueTask RenameAsync(string source, string target, CancellationToken cancellationToken)
    {
        _files[target] = Get(source);
        return DeleteAsync(source, cancellationToken);
    }

    public ValueTask<bool> ExistsAsync(string path, CancellationToken cancellationToken) => new(_files.ContainsKey(path));

    public ValueTask EnsureDirectoryAsync(string path, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public ValueTask<IReadOnlyList<string>> ListAsync(string path, CancellationToken cancellationToken)
    {
        string prefix = path.Length == 0 ? "" : path + "/";
        IEnumerable<string> names = _files.Keys
            .Where(file => file.StartsWith(prefix, StringComparison.Ordinal))
            .Select(file => file[prefix.Length..].Split('/')[0]);
        return ValueTask.FromResult<IReadOnlyList<string>>([.. names.Distinct().Order(StringComparer.Ordinal)]);
    }

    public ValueTask SyncDirectoryAsync(string path, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public ValueTask<DriveUsage> StatAsync(CancellationToken cancellationToken) =>
        new(new DriveUsage(CapacityBytes, CapacityBytes - _files.Values.Sum(file => file.Length)));

    private MemoryFile Get(string path) =>
        _files.GetValueOrDefault(path) ?? throw new DriveIoException(DriveFault.NotFound, $"The file {path} does not exist.");
}
