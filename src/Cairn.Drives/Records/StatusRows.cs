using Cairn.Drives.Index;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>Translates between a <see cref="DriveStatus"/> and the rows of System that store it.</summary>
/// <remarks>
/// Invariants: every combination of rows has a status, because an older release changes only the rows that it knows.
/// Trust is not stored, so a drive is checked again whenever it is opened.
/// See: docs/formats/drive.md.
/// </remarks>
internal static class StatusRows
{
    private const byte Layout = 1;

    /// <summary>This row exists while there is a finding against the drive. It holds the mark that proved it.</summary>
    public static byte[] RestoredKey { get; } = "restored"u8.ToArray();

    /// <summary>This row exists while the finding can be lifted.</summary>
    public static byte[] SuspicionKey { get; } = "suspicion"u8.ToArray();

    /// <summary>This row exists from an operator's acceptance until the drive has been merged with the others.</summary>
    public static byte[] AcceptedKey { get; } = "accepted"u8.ToArray();

    /// <param name="findAsync">Returns a row of System, or null if there is none.</param>
    /// <param name="isRecovering">The flag in the drive's identity.</param>
    /// <exception cref="Os.DriveIoException">A row is corrupt, or the device failed.</exception>
    public static async ValueTask<DriveStatus> ReadAsync(Func<byte[], ValueTask<byte[]?>> findAsync, bool isRecovering)
    {
        DriveCleanup cleanup = DriveCleanup.None;
        if (await findAsync(AcceptedKey) is not null)
        {
            cleanup = DriveCleanup.Merge;
        }
        else if (await findAsync(SystemRow.RetainingKey) is not null)
        {
            cleanup = DriveCleanup.Release;
        }

        if (await findAsync(RestoredKey) is null)
        {
            return new DriveStatus(DriveStage.Unchecked, IsComplete: !isRecovering, cleanup);
        }

        return await findAsync(SuspicionKey) is { } suspicion
            ? DecodeSuspicion(suspicion, cleanup)
            : new DriveStatus(DriveStage.Outdated, IsComplete: false, cleanup);
    }

    /// <summary>Lists the rows of a status. A row that is null must be deleted.</summary>
    /// <remarks>The caller that records a finding adds the row <see cref="RestoredKey"/>, because it has the proof.</remarks>
    public static IEnumerable<(byte[] Key, byte[]? Row)> Encode(DriveId drive, DriveStatus status, bool hasLostRanges)
    {
        yield return (SystemRow.IdentityKey, SystemRow.EncodeIdentity(drive, isRecovering: !status.IsVoting, hasLostRanges));
        yield return (SuspicionKey, status.Witness is { } witness ? EncodeSuspicion(witness, status) : null);
        yield return (AcceptedKey, status.Cleanup == DriveCleanup.Merge ? SystemRow.EncodeMark(AcceptedKey) : null);
        yield return (SystemRow.RetainingKey, status.IsRetaining ? SystemRow.EncodeMark(SystemRow.RetainingKey) : null);
        if (!status.HasFinding)
        {
            yield return (RestoredKey, null);
        }
    }

    private static byte[] EncodeSuspicion(DriveId witness, DriveStatus status)
    {
        byte[] row = new byte[1 + 16 + 2 + RowSeal.Size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        writer.Uuid(witness.Value);
        writer.Flag(status.IsComplete);
        writer.Flag(status.Stage == DriveStage.Refused);
        RowSeal.Write(IndexFamily.System, SuspicionKey, row);
        return row;
    }

    private static DriveStatus DecodeSuspicion(byte[] row, DriveCleanup cleanup)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, SuspicionKey, row));
        reader.ExpectVersion(Layout);
        DriveId witness = new(reader.Uuid());
        bool isComplete = reader.Flag();
        return new DriveStatus(reader.Flag() ? DriveStage.Refused : DriveStage.Suspected, isComplete, cleanup, witness);
    }
}
