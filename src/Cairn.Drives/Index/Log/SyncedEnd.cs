using System.Buffers.Binary;
using Cairn.Drives.Os;
using Cairn.Primitives.Checksums;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Log;

/// <summary>How far a log has been durable, as recorded in a file beside it.</summary>
/// <remarks>
/// Purpose: a log that has lost its end looks like one whose last write was interrupted. Only a record elsewhere can show
/// that the missing writes were acknowledged.
/// Invariants: the file is written after the log's sync, and is never synced itself. Whatever a power cut leaves of it is
/// therefore a lower bound. A file that is missing, damaged, or written by another opening proves nothing.
/// See: docs/design/drive-index.md.
/// </remarks>
/// <param name="Opening">The stamp of the log's files.</param>
/// <param name="LogFile">The number of the file that holds the last durable batch.</param>
/// <param name="NextSequence">The sequence number after that batch.</param>
internal readonly record struct SyncedEnd(Guid Opening, long LogFile, long NextSequence)
{
    public const string FileName = "log.synced";

    private const int FileOffset = 16;
    private const int SequenceOffset = 24;
    private const int ChecksumOffset = 32;
    private const int Size = ChecksumOffset + sizeof(uint);

    /// <returns>The recorded end if it lies in a file of that opening, from the first file on. Otherwise, null.</returns>
    public static SyncedEnd? Find(NumberedFiles files, Guid opening, long firstFile)
    {
        byte[] bytes;
        try
        {
            bytes = DamagedFile.Read(Path.Combine(files.Folder, FileName), count: Size);
        }
        catch (DriveIoException e) when (!e.IsOutOfResources)
        {
            // The log is then judged by its own content.
            return null;
        }

        if (bytes.Length < Size
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(ChecksumOffset)) != Crc32C.Compute(bytes.AsSpan(0, ChecksumOffset)))
        {
            return null;
        }

        SyncedEnd end = new(
            new Guid(bytes.AsSpan(0, FileOffset), bigEndian: true),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(FileOffset)),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(SequenceOffset)));
        return end.Opening == opening && end.LogFile >= firstFile ? end : null;
    }

    /// <summary>Overwrites the file's content in the page cache.</summary>
    /// <exception cref="IOException">The device failed, or is full.</exception>
    public void Write(SafeFileHandle file)
    {
        Span<byte> bytes = stackalloc byte[Size];
        _ = Opening.TryWriteBytes(bytes, bigEndian: true, out _);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[FileOffset..], LogFile);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[SequenceOffset..], NextSequence);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumOffset..], Crc32C.Compute(bytes[..ChecksumOffset]));
        RandomAccess.Write(file, bytes, fileOffset: 0);
    }
}
