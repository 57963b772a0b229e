using Cairn.Backup.Files;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>A backup that lets a test act, or fail, before each file is written or read.</summary>
internal sealed class WatchedFiles(IBackupFiles files) : IBackupFiles
{
    public Action<string> BeforeAccess { get; set; } = _ => { };

    /// <summary>Receives the name, the offset and the length of each read.</summary>
    public Action<string, long, int> BeforeRead { get; set; } = (_, _, _) => { };

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        BeforeAccess(name);
        return files.TryCreateAsync(name, content, cancellationToken);
    }

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        BeforeAccess(name);
        return files.PutAsync(name, content, cancellationToken);
    }

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        BeforeAccess(name);
        BeforeRead(name, offset, length);
        return files.ReadAsync(name, offset, length, cancellationToken);
    }

    public IAsyncEnumerable<(string Name, long Size)> ListAsync(string prefix, CancellationToken cancellationToken) =>
        files.ListAsync(prefix, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => files.DeleteAsync(name, cancellationToken);
}
