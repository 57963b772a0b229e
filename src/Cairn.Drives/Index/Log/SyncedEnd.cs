using System.Buffers.Binary;
using Cairn.Drives.Os;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Memory;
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
/// <param name="Keys">The row of <see cref="RecentKeys"/> up to that batch. It is empty if the log has none.</param>
internal readonly record struct SyncedEnd(Guid Opening, long LogFile, long NextSequence, ReadOnlyMemory<byte> Keys)
{
    public const string FileName = "log.synced";

    private const int FileOffset = 16;
    private const int SequenceOffset = 24;
    private const int LengthOffset = 32;
    private const int KeysOffset = 36;

    /// <returns>The recorded end if it lies in a file of that opening, from the first file on. Otherwise, null.</returns>
    public static SyncedEnd? Find(NumberedFiles files, Guid opening, long firstFile)
    {
        byte[] bytes;
        try
        {
            bytes = DamagedFile.Read(Path.Combine(files.Folder, FileName));
        }
        catch (DriveIoException e) when (!e.IsOutOfResources)
        {
            // The log is then judged by its own content.
            return null;
        }

        long size = KeysOffset;
        size += bytes.Length < size ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(LengthOffset));
        if (bytes.Length < size + sizeof(uint)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan((int)size)) != Crc32C.Compute(bytes.AsSpan(0, (int)size)))
        {
            return null;
        }

        SyncedEnd end = new(
            new Guid(bytes.AsSpan(0, FileOffset), bigEndian: true),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(FileOffset)),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(SequenceOffset)),
            bytes.AsMemory(KeysOffset..(int)size));
        return end.Opening == opening && end.LogFile >= firstFile ? end : null;
    }

    /// <summary>Overwrites the file's content in the page cache.</summary>
    /// <exception cref="IOException">The device failed, or is full.</exception>
    public void Write(SafeFileHandle file)
    {
        int size = KeysOffset + Keys.Length;
        using PooledBuffer<byte> buffer = BufferPool.Rent(size + sizeof(uint));
        Span<byte> bytes = buffer.Span[..(size + sizeof(uint))];
        _ = Opening.TryWriteBytes(bytes, bigEndian: true, out _);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[FileOffset..], LogFile);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[SequenceOffset..], NextSequence);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[LengthOffset..], Keys.Length);
        Keys.Span.CopyTo(bytes[KeysOffset..]);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[size..], Crc32C.Compute(bytes[..size]));
        RandomAccess.Write(file, bytes, fileOffset: 0);
    }
}
