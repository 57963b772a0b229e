using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>The row of the System family that lists each <see cref="LostRange"/>. Older releases ignore it.</summary>
internal static class LossRow
{
    private const byte Layout = 1;

    public static byte[] Key { get; } = "lost"u8.ToArray();

    /// <summary>The key of the row's copy in Journal. Older releases expect it to be as long as that of a register.</summary>
    public static byte[] CopyKey { get; } = CopyRow.Key([.. Key, .. new byte[RegisterKey.HeaderSize]]);

    /// <summary>Lists the row and its copy. A drive that forgot its ranges would report lost keys as missing.</summary>
    public static (IndexFamily Family, byte[] Key, byte[] Row)[] EncodeBoth(IReadOnlyList<LostRange> ranges)
    {
        byte[] row = Encode(ranges);
        return [(IndexFamily.System, Key, row), (IndexFamily.Journal, CopyKey, CopyRow.Encode(CopyKey, row))];
    }

    public static byte[] Encode(IReadOnlyList<LostRange> ranges)
    {
        ByteWriter writer = new(stackalloc byte[256], canGrow: true);
        writer.Byte(Layout);
        writer.Number(ranges.Count);
        foreach (LostRange range in ranges)
        {
            writer.Byte((byte)range.Keys.Family);
            writer.Ballot(range.Ballot);
            writer.Bytes(range.Keys.Lower.Span);
            writer.Bytes(range.Keys.Upper.Span);
            writer.Ballot(range.Log.After);
            writer.Ballot(range.Log.UpTo);
            writer.Flag(range.IsJournalLost);
            writer.Flag(range.AreKeysNamed);
        }

        writer.Raw(stackalloc byte[RowSeal.Size]);
        byte[] row = writer.Detach();
        RowSeal.Write(IndexFamily.System, Key, row);
        return row;
    }

    /// <returns>No ranges if the row is null.</returns>
    /// <exception cref="Os.DriveIoException">Corrupt, or written by a newer release.</exception>
    public static LostRange[] Decode(byte[]? row)
    {
        if (row is null)
        {
            return [];
        }

        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, Key, row));
        reader.ExpectVersion(Layout);
        LostRange[] ranges = new LostRange[reader.Count()];
        for (int i = 0; i < ranges.Length; i++)
        {
            IndexFamily family = (IndexFamily)reader.Byte();
            Ballot ballot = reader.Ballot();
            ranges[i] = new LostRange(new IndexRange(family, reader.BytesMemory(), reader.BytesMemory()), ballot)
            {
                Log = new BallotWindow(reader.Ballot(), reader.Ballot()),
                IsJournalLost = reader.Flag(),
                AreKeysNamed = reader.Flag(),
            };
        }

        return ranges;
    }

    /// <exception cref="Os.DriveIoException">The row is corrupt, or the device failed.</exception>
    public static async ValueTask<LostRange[]> ReadAsync(IDriveIndex index) => Decode(await index.GetAsync(IndexFamily.System, Key));
}
