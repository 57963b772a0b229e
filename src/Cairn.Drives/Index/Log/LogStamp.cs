using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Log;

/// <summary>The first record of a log file, which names the opening that wrote the file.</summary>
/// <remarks>
/// A stamp is skipped during a replay. A release that knows no stamps reads it as a batch that deletes the checkpoint.
/// That is intended, because such a release then removes the files that the checkpoint asks for.
/// </remarks>
internal static class LogStamp
{
    private const int IdSize = 16;

    public static int Size { get; } = Encode(Guid.Empty, sequence: 0).Length;

    public static byte[] Encode(Guid opening, long sequence)
    {
        byte[] name = [.. LogCheckpoint.Key, .. opening.ToByteArray(bigEndian: true)];
        IndexBatch batch = new();
        batch.Delete(IndexFamily.System, LogCheckpoint.Key);
        batch.Delete(IndexFamily.System, name);
        byte[] record = new byte[LogRecord.SizeOf(batch)];
        LogRecord.Encode(batch, sequence, record);
        return record;
    }

    /// <returns>The opening, or null if the record is not an intact stamp.</returns>
    public static Guid? Decode(ReadOnlySpan<byte> record)
    {
        if (record.Length != Size || !LogRecord.TryReadHeader(record, out LogRecord header))
        {
            return null;
        }

        Guid opening = new(record[^IdSize..], bigEndian: true);
        return record.SequenceEqual(Encode(opening, header.Sequence)) ? opening : null;
    }

    /// <returns>The opening that wrote the file, or null if the file does not begin with a readable stamp.</returns>
    /// <exception cref="DriveIoException">The file cannot be opened.</exception>
    public static Guid? Read(NumberedFiles files, long number)
    {
        using SafeFileHandle file = files.Open(number, FileAccess.Read);
        byte[] record = new byte[Size];
        Span<byte> found = record.AsSpan(0, OsFault.Guard(() => DamagedFile.Fill(file, 0, record)));
        _ = BitCorrection.CorrectHeader(found);
        _ = BitCorrection.CorrectPayload(found);
        return Decode(found);
    }
}
