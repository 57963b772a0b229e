using System.Buffers.Binary;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>
/// A row of the Versions family: a committed entry that is not current and whose slot has no pending entry.
/// </summary>
/// <remarks>
/// The key is the register key, a NUL, and the birth ballot with all bits inverted, so that a register's versions are
/// adjacent and sorted newest first. The suffix has a fixed size, so the key's length distinguishes names that contain
/// a NUL.
/// </remarks>
internal static class VersionRow
{
    private const byte Layout = 1;
    private const int SuffixSize = 1 + Ballot.Size;

    public static byte[] Key(RegisterKey register, Ballot birth)
    {
        ReadOnlySpan<byte> encoded = register.Encoded.Span;
        byte[] key = new byte[encoded.Length + SuffixSize];
        encoded.CopyTo(key);
        Span<byte> suffix = key.AsSpan(encoded.Length + 1);
        BinaryPrimitives.WriteUInt64BigEndian(suffix, ~birth.Clock);
        BinaryPrimitives.WriteUInt64BigEndian(suffix[8..], ~birth.Incarnation);
        return key;
    }

    /// <summary>The key just above the keys of all versions of a register.</summary>
    public static byte[] UpperBound(ReadOnlySpan<byte> register)
    {
        byte[] key = new byte[register.Length + 1];
        register.CopyTo(key);
        key[^1] = 1;
        return key;
    }

    /// <summary>Whether the key belongs to this register, and not to one whose name continues after a NUL.</summary>
    public static bool IsOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> register) =>
        key.Length == register.Length + SuffixSize && key.StartsWith(register) && key[register.Length] == 0;

    public static ReadOnlySpan<byte> RegisterOf(ReadOnlySpan<byte> key) => key[..^SuffixSize];

    public static Ballot BirthOf(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> suffix = key[^Ballot.Size..];
        return new Ballot(
            ~BinaryPrimitives.ReadUInt64BigEndian(suffix), ~BinaryPrimitives.ReadUInt64BigEndian(suffix[8..]));
    }

    public static byte[] Encode(ReadOnlySpan<byte> key, StoredEntry entry)
    {
        bool hasProofs = !entry.Proofs.Encoded.IsEmpty;
        byte[] row = new byte[1 + entry.EncodedSize + (hasProofs ? entry.ProofsSize : 0) + RowSeal.Size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        entry.Write(ref writer);
        if (hasProofs)
        {
            writer.Bytes(entry.Proofs.Encoded.Span);
        }

        RowSeal.Write(IndexFamily.Versions, key, row);
        return row;
    }

    /// <exception cref="Os.DriveIoException">Corrupt, or written by a newer release.</exception>
    public static StoredEntry Decode(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.Versions, key, row));
        reader.ExpectVersion(Layout);
        StoredEntry entry = StoredEntry.Read(ref reader);
        entry.ReadProofs(ref reader);
        return entry;
    }
}
