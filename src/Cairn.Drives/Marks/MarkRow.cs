using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Marks;

/// <summary>The rows of System that hold a drive's own mark and the marks that it remembers of other drives.</summary>
internal static class MarkRow
{
    private const byte Layout = 1;
    private const byte Prefix = (byte)'w';

    /// <summary>
    /// Holds the mark that proved that this drive was restored to an older state. It exists until the drive is pruned
    /// or accepted, or the finding is lifted.
    /// </summary>
    public static byte[] RestoredKey => StatusRows.RestoredKey;

    /// <summary>Holds the last marks of earlier openings.</summary>
    public static byte[] RunsKey { get; } = "runs"u8.ToArray();

    public static byte[] Key(DriveId drive) => [Prefix, .. drive.Value.ToByteArray(bigEndian: true)];

    public static byte[] Encode(ReadOnlySpan<byte> key, DriveMark mark)
    {
        byte[] row = new byte[1 + DriveMark.Size + RowSeal.Size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        mark.Write(ref writer);
        RowSeal.Write(IndexFamily.System, key, row);
        return row;
    }

    public static byte[] EncodeRuns(IReadOnlyList<DriveMark> runs)
    {
        byte[] row = new byte[1 + ByteWriter.SizeOfNumber(runs.Count) + (runs.Count * DriveMark.Size) + RowSeal.Size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        DriveMark.WriteList(ref writer, runs);
        RowSeal.Write(IndexFamily.System, RunsKey, row);
        return row;
    }

    public static DriveMark Decode(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = Open(key, row);
        return DriveMark.Read(ref reader);
    }

    /// <exception cref="Os.DriveIoException">A row is corrupt, or the device failed.</exception>
    public static async ValueTask<StoredMarks> LoadAsync(IDriveIndex index)
    {
        List<DriveMark> marks = [];
        await index.ScanAsync(() =>
        {
            using IIndexCursor cursor = index.OpenCursor(IndexFamily.System, [Prefix], [Prefix + 1]);
            while (cursor.MoveNext())
            {
                marks.Add(Decode(cursor.Key, cursor.Value.ToArray()));
            }
        });
        byte[]? proof = await index.GetAsync(IndexFamily.System, RestoredKey);
        byte[]? runs = await index.GetAsync(IndexFamily.System, RunsKey);
        return new StoredMarks(
            marks,
            runs is null ? [] : DecodeRuns(runs),
            proof is null ? null : Decode(RestoredKey, proof),
            await index.GetAsync(IndexFamily.System, StatusRows.AcceptedKey) is not null);
    }

    private static DriveMark[] DecodeRuns(byte[] row)
    {
        ByteReader reader = Open(RunsKey, row);
        return DriveMark.ReadList(ref reader);
    }

    private static ByteReader Open(scoped ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, key, row));
        reader.ExpectVersion(Layout);
        return reader;
    }
}
