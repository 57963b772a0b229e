using System.Buffers.Binary;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>
/// A row of the System family that holds several changes that the change log may lack. Its key is "m" and a sequence
/// number of the drive.
/// </summary>
internal static class NoteBundleRow
{
    private const byte Layout = 1;
    private const byte Prefix = (byte)'m';

    public static byte[] LowerBound { get; } = [Prefix];

    public static byte[] UpperBound { get; } = [Prefix + 1];

    public static byte[] Key(long number)
    {
        byte[] key = new byte[1 + sizeof(long)];
        key[0] = Prefix;
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(1), number);
        return key;
    }

    public static long NumberOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(key[1..]);

    public static byte[] Encode(ReadOnlySpan<byte> key, List<ChangeNote> notes)
    {
        int size = 1 + RowSeal.Size;
        foreach (ChangeNote note in notes)
        {
            size += 1 + (2 * Ballot.Size) + ByteWriter.SizeOfNumber(note.Key.Encoded.Length) + note.Key.Encoded.Length;
        }

        byte[] row = new byte[size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        foreach (ChangeNote note in notes)
        {
            writer.Byte((byte)note.Kind);
            writer.Ballot(note.Ballot);
            writer.Ballot(note.Slot.Birth);
            writer.Bytes(note.Key.Encoded.Span);
        }

        RowSeal.Write(IndexFamily.System, key, row);
        return row;
    }

    public static List<ChangeNote> Decode(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, key, row));
        reader.ExpectVersion(Layout);
        List<ChangeNote> notes = [];
        while (!reader.IsAtEnd)
        {
            (ChangeKind kind, Ballot ballot, VersionId slot) = ((ChangeKind)reader.Byte(), reader.Ballot(), new VersionId(reader.Ballot()));
            notes.Add(new ChangeNote(RegisterKey.FromEncoded(reader.Bytes().ToArray()), slot, ballot, kind));
        }

        return notes;
    }
}
