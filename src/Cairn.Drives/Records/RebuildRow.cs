using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Records;

/// <summary>The row of the System family that holds a <see cref="RebuildCheckpoint"/>.</summary>
internal static class RebuildRow
{
    private const byte Layout = 1;

    public static byte[] Encode(RebuildCheckpoint checkpoint)
    {
        ByteWriter writer = new(stackalloc byte[256], canGrow: true);
        writer.Byte(Layout);
        writer.Ballot(checkpoint.Inherited);
        writer.Number(checkpoint.Done);
        writer.Number(checkpoint.Total);
        writer.Number(checkpoint.CountedEpoch + 1 ?? 0);
        writer.Bytes(checkpoint.Position.GetValueOrDefault().Encoded.Span);
        writer.Raw(stackalloc byte[RowSeal.Size]);
        byte[] row = writer.Detach();
        RowSeal.Write(IndexFamily.System, RecoveryKeys.Rebuild, row);
        return row;
    }

    /// <returns>Null if the row is absent, damaged or of a newer release, because a rebuild works without it.</returns>
    public static RebuildCheckpoint? TryDecode(byte[]? row)
    {
        if (row is not [Layout, ..] || !RowSeal.IsIntact(IndexFamily.System, RecoveryKeys.Rebuild, row))
        {
            return null;
        }

        ByteReader reader = RowFormat.Reader(row.AsMemory(1..^RowSeal.Size));
        return new RebuildCheckpoint(reader.Ballot())
        {
            Done = reader.Number(),
            Total = reader.Number(),
            CountedEpoch = reader.Number() is > 0 and long next ? next - 1 : null,
            Position = reader.Bytes() is { IsEmpty: false } key ? RegisterKey.FromEncoded(key.ToArray()) : null,
        };
    }
}
