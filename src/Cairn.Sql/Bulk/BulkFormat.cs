using System.Buffers.Binary;
using System.Text;
using static Cairn.Sql.Parquet.ThriftWriter;

namespace Cairn.Sql.Bulk;

/// <summary>
/// Encodes the metadata of an uncompressed Parquet file that has only text columns, with one page for each chunk.
/// </summary>
/// <remarks>See: parquet.thrift, which defines the numbers of the fields, and Thrift's compact protocol.</remarks>
internal sealed class BulkFormat(int columnCount)
{
    // Parquet's enumerations.
    private const int ByteArray = 6;
    private const int Optional = 1;
    private const int Utf8 = 0;
    private const int DataPage = 0;
    private const int Plain = 0;
    private const int RunLength = 3;
    private const int Uncompressed = 0;

    private readonly List<byte> _groups = [];
    private int _groupCount;

    public static ReadOnlyMemory<byte> Magic { get; } = "PAR1"u8.ToArray();

    public int FooterBytes => _groups.Count;

    /// <summary>Returns everything that precedes the values of a page.</summary>
    public static byte[] EncodePageStart(BulkColumn column, int rowCount)
    {
        using MemoryStream levels = new();
        WriteUnsigned(levels, ((ulong)column.Levels.Length << 1) | 1);
        levels.Write(column.Levels);
        long sizeBytes = sizeof(int) + levels.Length + column.Values.Length;
        using MemoryStream page = new();
        WriteFields(page, I32, (1, DataPage), (2, sizeBytes), (3, sizeBytes));
        BeginField(page, 5, Struct);
        WriteFields(page, I32, (1, rowCount), (2, Plain), (3, RunLength), (4, RunLength));
        EndStruct(page);
        EndStruct(page);
        page.Write(EncodeLength((int)levels.Length));
        levels.WriteTo(page);
        return page.ToArray();
    }

    /// <param name="offsets">The start of each column's page, and the end of the last.</param>
    /// <param name="rowCount">The number of rows in the group.</param>
    public void AddGroup(long[] offsets, int rowCount)
    {
        using MemoryStream group = new();
        BeginList(group, 1, Struct, columnCount);
        for (int index = 0; index < columnCount; index++)
        {
            long sizeBytes = offsets[index + 1] - offsets[index];
            WriteField(group, 2, I64, offsets[index]);
            BeginField(group, 3, Struct);
            WriteField(group, 1, I32, ByteArray);
            BeginList(group, 2, I32, 1);
            WriteSigned(group, Plain);
            BeginList(group, 3, Binary, 1);
            WriteBinary(group, NameOf(index));
            WriteField(group, 4, I32, Uncompressed);
            WriteFields(group, I64, (5, rowCount), (6, sizeBytes), (7, sizeBytes), (9, offsets[index]));
            EndStruct(group);
            EndStruct(group);
        }

        WriteFields(group, I64, (2, offsets[^1] - offsets[0]), (3, rowCount));
        EndStruct(group);
        _groups.AddRange(group.ToArray());
        _groupCount++;
    }

    public byte[] EncodeFooter(long rowCount)
    {
        using MemoryStream footer = new();
        WriteField(footer, 1, I32, 1);
        BeginList(footer, 2, Struct, 1 + columnCount);
        WriteField(footer, 4, "rows"u8);
        WriteField(footer, 5, I32, columnCount);
        EndStruct(footer);
        for (int index = 0; index < columnCount; index++)
        {
            WriteFields(footer, I32, (1, ByteArray), (3, Optional), (6, Utf8));
            WriteField(footer, 4, NameOf(index));
            EndStruct(footer);
        }

        WriteField(footer, 3, I64, rowCount);
        BeginList(footer, 4, Struct, _groupCount);
        int sizeBytes = (int)footer.Length + _groups.Count + 1;
        return [.. footer.ToArray(), .. _groups, 0, .. EncodeLength(sizeBytes), .. Magic.Span];
    }

    private static byte[] NameOf(int index) => Encoding.ASCII.GetBytes($"c{index + 1}");

    private static byte[] EncodeLength(int sizeBytes)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, sizeBytes);
        return bytes;
    }

    private static void WriteFields(Stream output, byte type, params ReadOnlySpan<(int Id, long Value)> fields)
    {
        foreach ((int id, long value) in fields)
        {
            WriteField(output, id, type, value);
        }
    }
}
