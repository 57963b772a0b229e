namespace Cairn.Drives.Os;

/// <summary>The files of one drive. Paths are relative to its root, with '/' between segments.</summary>
/// <remarks>
/// Production uses the operating system. The simulator models a page cache that loses at a crash whatever was not
/// synced: file content, and the creations, renames and removals in directories that were not synced.
/// Failure: methods throw DriveIoException with Offline, Full, Busy, Io or NotFound.
/// </remarks>
public interface IDriveFiles
{
    /// <summary>Whether the recent calls show that the device has to seek.</summary>
    bool IsSlow => false;

    /// <summary>Creates a file, and fails if it already exists.</summary>
    /// <param name="path">The file's path.</param>
    /// <param name="expectedLength">
    /// The length in bytes, or 0 if unknown. A large file may bypass the page cache and must be written sequentially.
    /// </param>
    /// <param name="cancellationToken">After a cancellation, the file may or may not exist.</param>
    ValueTask<IDriveFile> CreateAsync(string path, long expectedLength, CancellationToken cancellationToken);

    /// <summary>Opens a file for reading (NotFound if absent). It stays readable after a removal until disposed.</summary>
    ValueTask<IDriveFile> OpenAsync(string path, CancellationToken cancellationToken);

    /// <summary>Removes a file, if it exists. The removal is durable after SyncDirectoryAsync.</summary>
    ValueTask DeleteAsync(string path, CancellationToken cancellationToken);

    /// <summary>Waits or fails as a write would if the file system is frozen or read-only. Writes nothing.</summary>
    ValueTask ProbeWritesAsync(CancellationToken cancellationToken) => DeleteAsync(WriteProbe.FileName, cancellationToken);

    /// <summary>Renames, replacing the target atomically. Durable after the sync of both directories.</summary>
    ValueTask RenameAsync(string source, string target, CancellationToken cancellationToken);

    ValueTask<bool> ExistsAsync(string path, CancellationToken cancellationToken);

    /// <summary>Creates a directory and its parents durably.</summary>
    ValueTask EnsureDirectoryAsync(string path, CancellationToken cancellationToken);

    /// <summary>Names of files and directories directly in a directory, in ordinal order; empty if it does not exist.</summary>
    ValueTask<IReadOnlyList<string>> ListAsync(string path, CancellationToken cancellationToken);

    /// <summary>Makes the directory's entries durable.</summary>
    ValueTask SyncDirectoryAsync(string path, CancellationToken cancellationToken);

    ValueTask<DriveUsage> StatAsync(CancellationToken cancellationToken);
}
