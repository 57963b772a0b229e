using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>Formats an empty folder as a drive.</summary>
/// <remarks>
/// Steps: (1) write a marker file, so that the remains of a crash are not mistaken for a user's files; (2) record the
/// drive's ID in the index; (3) write format.json, which makes the folder a drive; (4) remove the marker.
/// Invariants: a drive with a format.json has an index that records the drive's ID, so a later loss of the index is
/// detected.
/// </remarks>
public static class DriveFormatter
{
    /// <summary>The marker file, which exists from the first step of formatting to the last.</summary>
    public const string MarkName = "formatting";

    /// <summary>Step 1. Call it before the index is created.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static ValueTask BeginAsync(IDriveFiles files, CancellationToken cancellationToken) =>
        DriveDocuments.WriteAsync(files, MarkName, default, cancellationToken);

    /// <summary>Steps 2 to 4.</summary>
    /// <param name="files">The drive's files.</param>
    /// <param name="index">A new, empty index.</param>
    /// <param name="format">The format to write.</param>
    /// <param name="isRecovering">True if the drive replaces another drive, whose promises it does not know.</param>
    /// <param name="cancellationToken">After a cancellation, formatting can start again.</param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static async ValueTask FinishAsync(
        IDriveFiles files, IDriveIndex index, DriveFormat format, bool isRecovering, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(index);
        ArgumentNullException.ThrowIfNull(format);
        await FormatIndexAsync(index, format.Drive, isRecovering); // (2)
        await WriteAsync(files, format, cancellationToken); // (3)
        await files.DeleteAsync(MarkName, cancellationToken); // (4)
        await files.SyncDirectoryAsync(string.Empty, cancellationToken);
    }

    /// <summary>Step 2. A drive that is never discovered through a folder needs no other step.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static ValueTask FormatIndexAsync(IDriveIndex index, DriveId drive, bool isRecovering)
    {
        IndexBatch batch = new();
        byte[] identity = SystemRow.EncodeIdentity(drive, isRecovering);
        batch.Put(IndexFamily.System, SystemRow.IdentityKey, identity);
        batch.Put(IndexFamily.System, SystemRow.CleanKey, SystemRow.EncodeMark(SystemRow.CleanKey));
        if (isRecovering)
        {
            batch.Put(IndexFamily.System, RecoveryKeys.Rebuild, RebuildRow.Encode(new(Inherited: Ballot.Zero)));
        }

        return index.WriteAsync(batch);
    }

    /// <summary>The format of a drive; null when it has none.</summary>
    /// <exception cref="DriveIoException">NewerFormat, Corrupt, or the device failed.</exception>
    public static async ValueTask<DriveFormat?> ReadAsync(IDriveFiles files, CancellationToken cancellationToken)
    {
        DocumentCopies format = await CheckedDocuments.ReadAsync(files, DriveFormat.FileName, owner: null, cancellationToken);
        DocumentCopies? witness = format.IsPlainDamaged
            ? await CheckedDocuments.ReadAsync(files, WalPlace.FileName, owner: null, cancellationToken)
            : null;
        return DriveFormatCodec.Decode(format, witness?.Owner);
    }

    /// <summary>Puts or replaces the format of a drive. Durable on completion.</summary>
    /// <exception cref="DriveIoException">The write failed. Either the old format or the new one is in place.</exception>
    internal static ValueTask WriteAsync(IDriveFiles files, DriveFormat format, CancellationToken cancellationToken) =>
        CheckedDocuments.WriteAsync(files, DriveFormat.FileName, format.Drive, DriveFormatCodec.Encode(format), cancellationToken);
}
