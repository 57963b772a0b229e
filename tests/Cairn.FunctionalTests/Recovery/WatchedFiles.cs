using Cairn.Backup.Files;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>A backup in a directory that lets a test act, or fail, before each file is written or read.</summary>
internal sealed class WatchedFiles(string folder) : IBackupFiles
{
    private readonly FolderFiles _files = new(folder);

    public Action<string> BeforeAccess { get; set; } = _ => { };

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        BeforeAccess(name);
        return _files.TryCreateAsync(name, content, cancellationToken);
    }

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        BeforeAccess(name);
        return _files.ReadAsync(name, offset, length, cancellationToken);
    }

    public IAsyncEnumerable<(string Name, long Size)> ListAsync(string prefix, CancellationToken cancellationToken) =>
        _files.ListAsync(prefix, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => _files.DeleteAsync(name, cancellationToken);
}
