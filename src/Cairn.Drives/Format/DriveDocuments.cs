using Cairn.Drives.Os;

namespace Cairn.Drives.Format;

/// <summary>Small files of a drive that are replaced as a whole.</summary>
/// <remarks>
/// Steps of a write: (1) write a temporary file beside the document, (2) sync it, (3) rename it over the document, (4)
/// write the checked copy, if there is one, under the temporary name, (5) sync the directory. After a crash at any step,
/// the document is entirely the old one or the new one.
/// Concurrency: one writer per document.
/// </remarks>
public static class DriveDocuments
{
    /// <summary>The document with the node's vote on the layout. A drive cannot decide alone which of its files is right.</summary>
    public const string VoteName = "agreement";

    internal const string TemporarySuffix = CheckedCopy.Suffix;

    private const int MaxBytes = 16 << 20;

    /// <summary>The bytes, or null when there is no such document.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static async ValueTask<byte[]?> ReadAsync(IDriveFiles files, string name, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(files);
        if (!await files.ExistsAsync(name, cancellationToken))
        {
            return null;
        }

        await using IDriveFile file = await files.OpenAsync(name, cancellationToken);
        if (file.Length > MaxBytes)
        {
            throw new DriveIoException(DriveFault.Corrupt, $"{name} exceeds the maximum size of a document.");
        }

        byte[] content = new byte[file.Length];
        int read = await file.ReadAsync(0, content, cancellationToken);
        return read == content.Length ? content : content[..read];
    }

    /// <summary>Puts or replaces a file that has no checked copy. Durable on completion.</summary>
    /// <exception cref="DriveIoException">The write failed. Either the old document or the new one is in
    /// place.</exception>
    public static ValueTask WriteAsync(
        IDriveFiles files, string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(files);
        return WriteAsync(files, name, content, copy: null, cancellationToken);
    }

    internal static async ValueTask WriteAsync(
        IDriveFiles files, string name, ReadOnlyMemory<byte> content, byte[]? copy, CancellationToken cancellationToken)
    {
        string temporary = name + TemporarySuffix;
        await CreateAsync(files, temporary, content, cancellationToken); // (1) and (2)
        await files.RenameAsync(temporary, name, CancellationToken.None); // (3)
        if (copy is not null)
        {
            await CreateAsync(files, temporary, copy, CancellationToken.None); // (4)
        }

        await files.SyncDirectoryAsync(DirectoryOf(name), CancellationToken.None); // (5)
    }

    /// <summary>Replaces a file durably, but not atomically. Another file must hold the same content.</summary>
    internal static async ValueTask OverwriteAsync(
        IDriveFiles files, string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        await CreateAsync(files, name, content, cancellationToken);
        await files.SyncDirectoryAsync(DirectoryOf(name), CancellationToken.None);
    }

    // Only the first step can be canceled, and a full drive keeps no partial file, because that would look like damage.
    private static async ValueTask CreateAsync(
        IDriveFiles files, string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        await files.DeleteAsync(name, cancellationToken);
        try
        {
            await using IDriveFile file = await files.CreateAsync(name, content.Length, CancellationToken.None);
            await file.WriteAsync(0, content, CancellationToken.None);
            await file.SyncAsync(CancellationToken.None);
        }
        catch (DriveIoException failure) when (failure.Fault == DriveFault.Full)
        {
            await files.DeleteAsync(name, CancellationToken.None);
            throw;
        }
    }

    private static string DirectoryOf(string name) =>
        name.LastIndexOf('/') is var slash and >= 0 ? name[..slash] : string.Empty;
}
