using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>Reads, writes and repairs a document of a drive together with its <see cref="CheckedCopy"/>.</summary>
/// <remarks>
/// Failure: a crash during a write leaves the old content or the new, possibly without a checked copy. A repair never
/// touches the file that holds the right content. The methods throw DriveIoException if the device fails.
/// Concurrency: one writer or repair per document.
/// </remarks>
internal static class CheckedDocuments
{
    /// <summary>Reads both files. One that cannot be read counts as damaged, as long as the other has the content.</summary>
    /// <param name="files">The drive's files.</param>
    /// <param name="name">The document's path within the drive.</param>
    /// <param name="owner">The drive's ID, or null if it is unknown.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public static async ValueTask<DocumentCopies> ReadAsync(
        IDriveFiles files, string name, DriveId? owner, CancellationToken cancellationToken)
    {
        byte[]? copy;
        DriveIoException? copyFailure = null;
        try
        {
            copy = await DriveDocuments.ReadAsync(files, name + CheckedCopy.Suffix, cancellationToken);
        }
        catch (DriveIoException failure) when (IsOfFile(failure))
        {
            copy = [];
            copyFailure = failure;
        }

        DocumentCopies copies = DocumentCopies.Decode(name, owner, plain: null, copy);
        try
        {
            copies = copies with { Plain = await DriveDocuments.ReadAsync(files, name, cancellationToken) };
        }
        catch (DriveIoException failure) when (copies.Checked is not null && IsOfFile(failure))
        {
            return copies;
        }

        if (copies.Plain is null && copyFailure is not null)
        {
            throw copyFailure;
        }

        return copies;
    }

    /// <summary>Puts or replaces both files. Durable on completion.</summary>
    public static async ValueTask WriteAsync(
        IDriveFiles files, string name, DriveId owner, byte[] content, CancellationToken cancellationToken)
    {
        byte[] copy = new CheckedCopy(owner, content).Encode(name);
        if (await HasOnlyCopyAsync(files, name, owner, cancellationToken))
        {
            // The usual steps begin by deleting the copy, so a crash or a full drive would leave no intact file.
            await DriveDocuments.OverwriteAsync(files, name, content, cancellationToken);
            await DriveDocuments.OverwriteAsync(files, name + CheckedCopy.Suffix, copy, CancellationToken.None);
        }
        else
        {
            await DriveDocuments.WriteAsync(files, name, content, copy, cancellationToken);
        }
    }

    /// <summary>Rewrites the files that do not hold the content, which the caller has validated.</summary>
    /// <returns>Whether a file was damaged. A missing checked copy is no damage, because older releases write none.</returns>
    public static async ValueTask<bool> RepairAsync(
        IDriveFiles files, string name, DriveId owner, byte[] content, CancellationToken cancellationToken)
    {
        DocumentCopies copies = await ReadAsync(files, name, owner, cancellationToken);
        bool isPlainRight = copies.Plain?.AsSpan().SequenceEqual(content) == true;
        bool isCopyRight = copies.Checked?.AsSpan().SequenceEqual(content) == true;
        if (isPlainRight && isCopyRight)
        {
            return false;
        }

        if (isCopyRight)
        {
            await DriveDocuments.OverwriteAsync(files, name, content, cancellationToken);
        }
        else if (isPlainRight)
        {
            byte[] copy = new CheckedCopy(owner, content).Encode(name);
            await DriveDocuments.OverwriteAsync(files, name + CheckedCopy.Suffix, copy, cancellationToken);
        }
        else
        {
            await WriteAsync(files, name, owner, content, cancellationToken);
        }

        return copies.IsCopyDamaged || copies.Checked is not null || (copies.Plain is not null && !isPlainRight);
    }

    private static async ValueTask<bool> HasOnlyCopyAsync(
        IDriveFiles files, string name, DriveId owner, CancellationToken cancellationToken)
    {
        try
        {
            return (await ReadAsync(files, name, owner, cancellationToken)).IsPlainDamaged;
        }
        catch (DriveIoException failure) when (IsOfFile(failure))
        {
            return false;
        }
    }

    private static bool IsOfFile(DriveIoException failure) =>
        failure.Fault is DriveFault.Io or DriveFault.Corrupt or DriveFault.NotFound;
}
