using System.Buffers.Binary;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.Log;

/// <summary>A batch as it is stored in the log.</summary>
/// <remarks>
/// Layout: "cairnlog" (8), sequence (8), length of the payload (4), CRC-32C of these 20 bytes (4), CRC-64/NVME of the
/// payload (8); then per change the family (1, high bit: removed), length of the key, key and, unless removed, length
/// of the value and value. Numbers are little-endian, and lengths are base 128.
/// The header has its own checksum, because a reader that trusted a damaged length would mistake the record for the end
/// of the log.
/// </remarks>
internal readonly record struct LogRecord(long Sequence, int PayloadLength, ulong PayloadChecksum)
{
    public const int HeaderSize = 32;
    public const int PayloadChecksumOffset = 24;

    private const int SequenceOffset = 8;
    private const int LengthOffset = 16;
    private const int HeaderChecksumOffset = 20;
    private const byte RemovedFlag = 0x80;

    public static ReadOnlySpan<byte> Magic => "cairnlog"u8;

    /// <summary>The size of a batch's record in bytes, including the header.</summary>
    public static int SizeOf(IndexBatch batch)
    {
        long size = HeaderSize;
        foreach (IndexChange change in batch.Changes)
        {
            size += 1 + SizeOf(change.Key) + (change.IsDelete ? 0 : SizeOf(change.Value));
        }

        return checked((int)size);
    }

    /// <param name="batch">The batch to encode.</param>
    /// <param name="sequence">The previous record's sequence number plus one.</param>
    /// <param name="record">The destination, whose size is given by <see cref="SizeOf(IndexBatch)"/>.</param>
    public static void Encode(IndexBatch batch, long sequence, Span<byte> record)
    {
        ByteWriter payload = new(record[HeaderSize..]);
        foreach (IndexChange change in batch.Changes)
        {
            payload.Byte((byte)((byte)change.Family | (change.IsDelete ? RemovedFlag : 0)));
            payload.Bytes(change.Key.Span);
            if (!change.IsDelete)
            {
                payload.Bytes(change.Value.Span);
            }
        }

        WriteHeader(record[..(HeaderSize + payload.Length)], sequence);
    }

    /// <summary>Lengthens a record with the removal of a key that never exists, which any release replays.</summary>
    /// <param name="padded">The record, followed by 6 to 129 bytes of space.</param>
    /// <param name="size">The size of the record before the call.</param>
    public static void Pad(Span<byte> padded, int size)
    {
        Span<byte> key = padded[(size + 2)..];
        padded[size] = (byte)IndexFamily.System | RemovedFlag;
        padded[size + 1] = (byte)key.Length;
        key.Fill((byte)'-');
        LogCheckpoint.Key.CopyTo(key);
        WriteHeader(padded, BinaryPrimitives.ReadInt64LittleEndian(padded[SequenceOffset..]));
    }

    /// <summary>Returns a record that consists of padding, and so changes nothing.</summary>
    public static byte[] EncodePadding(long sequence)
    {
        byte[] record = new byte[HeaderSize + LogSectors.PaddingBytes];
        WriteHeader(record, sequence);
        Pad(record, HeaderSize);
        return record;
    }

    /// <returns>False if the bytes are not a valid header.</returns>
    public static bool TryReadHeader(ReadOnlySpan<byte> bytes, out LogRecord record)
    {
        record = default;
        if (bytes.Length < HeaderSize
            || !bytes.StartsWith(Magic)
            || BinaryPrimitives.ReadInt32LittleEndian(bytes[LengthOffset..]) < 0
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[HeaderChecksumOffset..])
                != Crc32C.Compute(bytes[..HeaderChecksumOffset]))
        {
            return false;
        }

        record = new LogRecord(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[SequenceOffset..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[LengthOffset..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[PayloadChecksumOffset..]));
        return true;
    }

    public bool IsIntact(ReadOnlySpan<byte> payload) =>
        payload.Length == PayloadLength && Crc64Nvme.Compute(payload) == PayloadChecksum;

    /// <summary>The changes of an intact payload, in order; keys and values are slices of it.</summary>
    public static IEnumerable<IndexChange> Decode(ReadOnlyMemory<byte> payload)
    {
        int offset = 0;
        while (offset < payload.Length)
        {
            yield return DecodeChange(payload, ref offset);
        }
    }

    private static void WriteHeader(Span<byte> record, long sequence)
    {
        Span<byte> payload = record[HeaderSize..];
        Magic.CopyTo(record);
        BinaryPrimitives.WriteInt64LittleEndian(record[SequenceOffset..], sequence);
        BinaryPrimitives.WriteInt32LittleEndian(record[LengthOffset..], payload.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(
            record[HeaderChecksumOffset..], Crc32C.Compute(record[..HeaderChecksumOffset]));
        BinaryPrimitives.WriteUInt64LittleEndian(record[PayloadChecksumOffset..], Crc64Nvme.Compute(payload));
    }

    private static IndexChange DecodeChange(ReadOnlyMemory<byte> payload, ref int offset)
    {
        ByteReader reader = RowFormat.Reader(payload[offset..]);
        byte kind = reader.Byte();
        ReadOnlyMemory<byte> key = reader.BytesMemory();
        bool isRemoved = (kind & RemovedFlag) != 0;
        ReadOnlyMemory<byte> value = isRemoved ? default : reader.BytesMemory();
        offset += reader.Offset;
        return new IndexChange((IndexFamily)(kind & ~RemovedFlag), key, value, isRemoved);
    }

    private static long SizeOf(ReadOnlyMemory<byte> bytes) => ByteWriter.SizeOfNumber(bytes.Length) + bytes.Length;
}
