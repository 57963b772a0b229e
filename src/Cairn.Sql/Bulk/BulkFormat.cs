using System.Buffers.Binary;
using System.Text;

namespace Cairn.Sql.Bulk;

/// <summary>
/// Encodes the metadata of an uncompressed Parquet file that has only text columns, with one page for each chunk.
/// </summary>
/// <remarks>See: parquet.thrift, which defines the numbers of the fields, and Thrift's compact protocol.</remarks>
internal sealed class BulkFormat(int columnCount)
{
    // Thrift's types.
    private const int Int32 = 5;
    private const int Int64 = 6;
    private const int Binary = 8;
    private const int List = 9;
    private const int Struct = 12;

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
        List<byte> levels = [];
        AddUnsigned(levels, ((ulong)column.Levels.Length << 1) | 1);
        levels.AddRange(column.Levels);
        int sizeBytes = sizeof(int) + levels.Count + column.Values.Length;
        List<byte> page = [];
        AddFields(page, (1, Int32, DataPage), (2, Int32, sizeBytes), (3, Int32, sizeBytes));
        AddField(page, 5, Struct);
        AddFields(page, (1, Int32, rowCount), (2, Int32, Plain), (3, Int32, RunLength), (4, Int32, RunLength));
        return [.. page, 0, 0, .. EncodeLength(levels.Count), .. levels];
    }

    /// <param name="offsets">The start of each column's page, and the end of the last.</param>
    /// <param name="rowCount">The number of rows in the group.</param>
    public void AddGroup(long[] offsets, int rowCount)
    {
        AddList(_groups, 1, Struct, columnCount);
        for (int index = 0; index < columnCount; index++)
        {
            long sizeBytes = offsets[index + 1] - offsets[index];
            AddFields(_groups, (2, Int64, offsets[index]));
            AddField(_groups, 3, Struct);
            AddFields(_groups, (1, Int32, ByteArray));
            AddList(_groups, 2, Int32, 1);
            _groups.Add(Plain);
            AddList(_groups, 3, Binary, 1);
            AddText(_groups, NameOf(index));
            AddFields(_groups, (4, Int32, Uncompressed), (5, Int64, rowCount), (6, Int64, sizeBytes));
            AddFields(_groups, (7, Int64, sizeBytes), (9, Int64, offsets[index]));
            _groups.AddRange([0, 0]);
        }

        AddFields(_groups, (2, Int64, offsets[^1] - offsets[0]), (3, Int64, rowCount));
        _groups.Add(0);
        _groupCount++;
    }

    public byte[] EncodeFooter(long rowCount)
    {
        List<byte> footer = [];
        AddFields(footer, (1, Int32, 1));
        AddList(footer, 2, Struct, 1 + columnCount);
        AddField(footer, 4, Binary);
        AddText(footer, "rows");
        AddFields(footer, (5, Int32, columnCount));
        footer.Add(0);
        for (int index = 0; index < columnCount; index++)
        {
            AddFields(footer, (1, Int32, ByteArray), (3, Int32, Optional), (6, Int32, Utf8));
            AddField(footer, 4, Binary);
            AddText(footer, NameOf(index));
            footer.Add(0);
        }

        AddFields(footer, (3, Int64, rowCount));
        AddList(footer, 4, Struct, _groupCount);
        return [.. footer, .. _groups, 0, .. EncodeLength(footer.Count + _groups.Count + 1), .. Magic.Span];
    }

    private static string NameOf(int index) => $"c{index + 1}";

    private static byte[] EncodeLength(int sizeBytes)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, sizeBytes);
        return bytes;
    }

    /// <summary>Adds integer fields. None is negative, so the zigzag encoding only doubles them.</summary>
    private static void AddFields(List<byte> output, params ReadOnlySpan<(int Id, int Type, long Value)> fields)
    {
        foreach ((int id, int type, long value) in fields)
        {
            AddField(output, id, type);
            AddUnsigned(output, (ulong)value << 1);
        }
    }

    /// <summary>Uses the long form of the header, which does not depend on the preceding field.</summary>
    private static void AddField(List<byte> output, int id, int type) => output.AddRange((byte)type, (byte)(id << 1));

    private static void AddList(List<byte> output, int id, int itemType, int count)
    {
        AddField(output, id, List);
        output.Add((byte)(0xF0 | itemType));
        AddUnsigned(output, (ulong)count);
    }

    private static void AddText(List<byte> output, string text)
    {
        AddUnsigned(output, (ulong)text.Length);
        output.AddRange(Encoding.ASCII.GetBytes(text));
    }

    private static void AddUnsigned(List<byte> output, ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            output.Add((byte)(value | 0x80));
        }

        output.Add((byte)value);
    }
}
