namespace Cairn.Backup.Files;

/// <summary>Where a backup is kept: named files that are written once, unless they need a repair.</summary>
/// <remarks>Names are made by the format, never from keys of objects. Concurrency: any caller.</remarks>
public interface IBackupFiles
{
    /// <summary>Writes a whole file, durably on return. After a failure the file is whole or absent.</summary>
    /// <returns>False if the name is taken. Some servers overwrite the file instead, so this cannot serve as a lock.</returns>
    Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken);

    /// <summary>Creates or replaces a whole file, durably on return. After a failure, the file is either old or new.</summary>
    Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken);

    /// <returns>Fewer bytes than asked for if the file ends earlier; null if there is no such file.</returns>
    Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken);

    /// <summary>The files whose names begin with the prefix, which contains a slash, in any order.</summary>
    IAsyncEnumerable<(string Name, long Size)> ListAsync(string prefix, CancellationToken cancellationToken);

    Task DeleteAsync(string name, CancellationToken cancellationToken);
}
