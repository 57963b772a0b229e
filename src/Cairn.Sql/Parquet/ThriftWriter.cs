namespace Cairn.Sql.Parquet;

/// <summary>Encodes fields in Thrift's compact protocol.</summary>
internal static class ThriftWriter
{
    public const byte I32 = 5;
    public const byte I64 = 6;
    public const byte Binary = 8;
    public const byte Struct = 12;

    private const byte List = 9;

    /// <summary>Writes the 32-bit field 1 at the start of a struct.</summary>
    public static void WriteFirstField(Stream output, int value)
    {
        output.WriteByte((1 << 4) | I32);
        WriteSigned(output, value);
    }

    public static void WriteField(Stream output, int id, byte type, long value)
    {
        BeginField(output, id, type);
        WriteSigned(output, value);
    }

    public static void WriteField(Stream output, int id, ReadOnlySpan<byte> value)
    {
        BeginField(output, id, Binary);
        WriteBinary(output, value);
    }

    /// <summary>Writes the header of a field in the long form, which does not depend on the preceding field.</summary>
    public static void BeginField(Stream output, int id, byte type)
    {
        output.WriteByte(type);
        WriteSigned(output, id);
    }

    public static void BeginList(Stream output, int id, byte itemType, int count)
    {
        BeginField(output, id, List);
        output.WriteByte((byte)(0xF0 | itemType));
        WriteUnsigned(output, (ulong)count);
    }

    public static void EndStruct(Stream output) => output.WriteByte(0);

    public static void WriteBinary(Stream output, ReadOnlySpan<byte> value)
    {
        WriteUnsigned(output, (ulong)value.Length);
        output.Write(value);
    }

    public static void WriteSigned(Stream output, long value) =>
        WriteUnsigned(output, (ulong)((value << 1) ^ (value >> 63)));

    public static void WriteUnsigned(Stream output, ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            output.WriteByte((byte)((value & 0x7F) | 0x80));
        }

        output.WriteByte((byte)value);
    }
}
