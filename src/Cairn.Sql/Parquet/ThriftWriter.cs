namespace Cairn.Sql.Parquet;

/// <summary>Encodes integer fields in Thrift's compact protocol.</summary>
internal static class ThriftWriter
{
    public const byte Int32 = 5;
    public const byte Int64 = 6;

    /// <summary>Writes the 32-bit field 1 at the start of a struct.</summary>
    public static void WriteFirstField(Stream output, int value)
    {
        output.WriteByte((1 << 4) | Int32);
        WriteSigned(output, value);
    }

    /// <summary>Writes a field in the long form, which does not depend on the preceding field.</summary>
    public static void WriteField(Stream output, int id, byte type, long value)
    {
        output.WriteByte(type);
        WriteSigned(output, id);
        WriteSigned(output, value);
    }

    private static void WriteSigned(Stream output, long value)
    {
        ulong rest = (ulong)((value << 1) ^ (value >> 63));
        for (; rest >= 0x80; rest >>= 7)
        {
            output.WriteByte((byte)((rest & 0x7F) | 0x80));
        }

        output.WriteByte((byte)rest);
    }
}
