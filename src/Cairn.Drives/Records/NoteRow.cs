using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>A row of the System family that holds one change that the change log may lack.</summary>
/// <remarks>
/// The key is "n" and the ballot. Releases without notes ignore these rows. Notes have no column family of their own,
/// because those releases could then not open the index. The origin of a note is in the next row, whose key has one more
/// byte. Release 0.4.0 skips that row, because it does not know its layout.
/// </remarks>
internal static class NoteRow
{
    private const byte Layout = 1;
    private const byte OriginLayout = 2;
    private const byte Prefix = (byte)'n';

    public static byte[] UpperBound { get; } = [Prefix + 1];

    public static byte[] Key(Ballot ballot)
    {
        byte[] key = new byte[1 + Ballot.Size];
        key[0] = Prefix;
        ballot.Write(key.AsSpan(1));
        return key;
    }

    /// <summary>The first possible key of a note that follows the ballot.</summary>
    public static byte[] LowerBound(Ballot after) => Key(after.Next);

    public static byte[] OriginKey(Ballot ballot) => [.. Key(ballot), 0];

    public static bool IsOriginKey(ReadOnlySpan<byte> key) => key.Length > 1 + Ballot.Size;

    public static IEnumerable<(byte[] Key, byte[] Row)> RowsOf(ChangeNote note)
    {
        byte[] key = Key(note.Ballot);
        yield return (key, Encode(key, note));
        if (note.HasOrigin)
        {
            key = OriginKey(note.Ballot);
            yield return (key, EncodeOrigin(key, note.Origin));
        }
    }

    public static Ballot BallotOf(ReadOnlySpan<byte> key) => Ballot.Read(key[1..]);

    public static byte[] Encode(ReadOnlySpan<byte> key, ChangeNote note)
    {
        byte[] row = new byte[2 + Ballot.Size + note.Key.Encoded.Length + RowSeal.Size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        writer.Byte((byte)note.Kind);
        writer.Ballot(note.Slot.Birth);
        writer.Raw(note.Key.Encoded.Span);
        RowSeal.Write(IndexFamily.System, key, row);
        return row;
    }

    public static ChangeNote Decode(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, key, row));
        reader.ExpectVersion(Layout);
        ChangeKind kind = (ChangeKind)reader.Byte();
        VersionId slot = new(reader.Ballot());
        return new ChangeNote(RegisterKey.FromEncoded(reader.Rest().ToArray()), slot, BallotOf(key), kind);
    }

    public static Guid DecodeOrigin(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, key, row));
        reader.ExpectVersion(OriginLayout);
        return reader.Uuid();
    }

    private static byte[] EncodeOrigin(ReadOnlySpan<byte> key, Guid origin)
    {
        byte[] row = [OriginLayout, .. origin.ToByteArray(bigEndian: true), .. new byte[RowSeal.Size]];
        RowSeal.Write(IndexFamily.System, key, row);
        return row;
    }
}
