using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>A row of Journal that repeats a row on which the whole store depends.</summary>
/// <remarks>
/// Purpose: the records of buckets, users and settings sort first, and share a few blocks. Each family has files of its
/// own, so no single damaged file holds both a row and its copy.
/// Invariants: a copy is written in the same batch as its original. It has the form of a journal line for a drive that
/// does not exist, which older releases neither use nor change.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal static class CopyRow
{
    private const byte Layout = 1;
    private const int HeaderSize = 1 + Ballot.Size;

    private static readonly byte[] Prefix = [.. Enumerable.Repeat((byte)0xff, 15), 0xf0];
    private static readonly byte[] Suffix = new byte[1 + Ballot.Size];

    /// <summary>The keys of Heads in which the copies show every register, as one range for each space.</summary>
    /// <remarks>The ranges touch, because the keys between two spaces belong to no register.</remarks>
    public static IndexRange[] Spaces { get; } =
    [
        new(IndexFamily.Heads, default, Start(RegisterSpace.Changes)),
        new(IndexFamily.Heads, Start(RegisterSpace.Changes), Start(RegisterSpace.Documents)),
        new(IndexFamily.Heads, Start(RegisterSpace.Documents), Start(RegisterSpace.Fallbacks)),
    ];

    /// <summary>An empty copy under this key stands for all segments of the change log, which grows with every write.</summary>
    public static byte[] AnySegment { get; } = RegisterKey.Of(RegisterSpace.Changes, default, []).Encoded.ToArray();

    /// <summary>The keys of all copies.</summary>
    public static IndexRange All { get; } = new(IndexFamily.Journal, Prefix, KeyRange.Successor(Prefix));

    public static bool IsKey(ReadOnlySpan<byte> key) => key.StartsWith(Prefix);

    /// <remarks>The keys of copies have the order of their originals, so this also translates the bounds of a range.</remarks>
    public static byte[] Key(ReadOnlySpan<byte> original) => [.. Prefix, .. original, .. Suffix];

    public static byte[] OriginalOf(ReadOnlySpan<byte> key) => key[Prefix.Length..^Suffix.Length].ToArray();

    public static byte[] Encode(ReadOnlySpan<byte> key, ReadOnlySpan<byte> original)
    {
        byte[] row = new byte[HeaderSize + original.Length + RowSeal.Size];
        row[0] = Layout;
        original.CopyTo(row.AsSpan(HeaderSize));
        RowSeal.Write(IndexFamily.Journal, key, row);
        return row;
    }

    /// <returns>The original row, or null if the copy is absent or corrupt.</returns>
    public static byte[]? TryDecode(ReadOnlySpan<byte> key, byte[]? row) =>
        row is [Layout, ..] && row.Length >= HeaderSize + RowSeal.Size && RowSeal.IsIntact(IndexFamily.Journal, key, row)
            ? row[HeaderSize..^RowSeal.Size]
            : null;

    /// <summary>Repeats the change of a head, if its space has copies. The row is null for a deletion.</summary>
    public static void Repeat(IndexBatch batch, RegisterKey register, byte[]? row)
    {
        if (register.Space is RegisterSpace.Buckets or RegisterSpace.Documents)
        {
            Set(batch, register.Encoded.Span, row);
        }
        else if (register.Space == RegisterSpace.Changes && row is not null)
        {
            Set(batch, AnySegment, []);
        }
    }

    /// <summary>Puts the copy of a row, or deletes it if the row is null.</summary>
    public static void Set(IndexBatch batch, ReadOnlySpan<byte> original, byte[]? row)
    {
        byte[] key = Key(original);
        if (row is null)
        {
            batch.Delete(IndexFamily.Journal, key);
        }
        else
        {
            batch.Put(IndexFamily.Journal, key, Encode(key, row));
        }
    }

    private static byte[] Start(RegisterSpace space) => [(byte)space];
}
