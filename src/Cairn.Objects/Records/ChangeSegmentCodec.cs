using System.IO.Compression;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Segments of the change log to bytes and back; docs/formats/records.md shows the layout.</summary>
internal static class ChangeSegmentCodec
{
    private const byte Format = 1;
    private const byte PackedFormat = 2;
    private const string Name = "change log segment";

    /// <summary>Bytes. A shorter segment is not worth packing.</summary>
    private const int LeastPacked = 1024;

    /// <summary>Bytes, far above the largest segment.</summary>
    private const int MostUnpacked = 1 << 20;

    /// <summary>Brotli's quickest, with a window that spans a whole segment.</summary>
    private const int Quality = 1, Window = 16;

    public static byte[] Encode(IReadOnlyList<ChangeNote> changes)
    {
        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        writer.Byte(Format);
        writer.Number(changes.Count);
        foreach (ChangeNote change in changes)
        {
            writer.Byte((byte)change.Kind);
            writer.Ballot(change.Ballot);
            writer.Ballot(change.Slot.Birth);
            writer.Bytes(change.Key.Encoded.Span);
        }

        NoteOrigins.Write(ref writer, changes);
        return writer.Detach();
    }

    /// <summary>Compresses an encoded segment, where that makes it shorter.</summary>
    /// <remarks>Ballots and keys are much alike. Unpacked, a long backlog made the drives' indexes cost a small PUT 5 % more.</remarks>
    public static byte[] Pack(byte[] plain)
    {
        byte[] packed = plain.Length < LeastPacked ? [] : GC.AllocateUninitializedArray<byte>(plain.Length - (plain.Length / 16));
        if (packed.Length == 0 || !BrotliEncoder.TryCompress(plain, packed, out int size, Quality, Window))
        {
            return plain;
        }

        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        writer.Byte(PackedFormat);
        writer.Number(plain.Length);
        writer.Bytes(packed.AsSpan(0, size));
        return writer.Detach();
    }

    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static IReadOnlyList<ChangeNote> Decode(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        return DecodePlain(reader.Format(Name, PackedFormat) == PackedFormat ? Unpack(reader.Number(), reader.Bytes()) : record);
    }

    private static byte[] Unpack(long size, ReadOnlySpan<byte> packed)
    {
        byte[] plain = size <= MostUnpacked ? new byte[size] : throw RecordFormatException.Malformed("a packed segment is too long");
        return BrotliDecoder.TryDecompress(packed, plain, out int written) && written == size
            ? plain
            : throw RecordFormatException.Malformed("a segment cannot be unpacked");
    }

    private static ChangeNote[] DecodePlain(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        reader.Format(Name, Format);
        ChangeNote[] changes = new ChangeNote[reader.Count()];
        for (int index = 0; index < changes.Length; index++)
        {
            ChangeKind kind = (ChangeKind)reader.Byte();
            Ballot ballot = reader.Ballot();
            VersionId slot = new(reader.Ballot());
            byte[] key = reader.Bytes().ToArray();
            changes[index] = key.Length >= RegisterKey.HeaderSize
                ? new ChangeNote(RegisterKey.FromEncoded(key), slot, ballot, kind)
                : throw RecordFormatException.Malformed("a register key is too short");
        }

        NoteOrigins.Read(ref reader, changes);
        return changes;
    }
}
