using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Cairn.TablesApi.Postgres.Wire;

/// <summary>Builds the body of a message or a binary value from big-endian fields.</summary>
internal sealed class FieldWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    public FieldWriter Clear()
    {
        _bytes.ResetWrittenCount();
        return this;
    }

    public FieldWriter Byte(int value) => Bytes([(byte)value]);

    public FieldWriter Int16(int value) => Bytes([(byte)(value >> 8), (byte)value]);

    public FieldWriter Int32(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(_bytes.GetSpan(sizeof(int)), value);
        _bytes.Advance(sizeof(int));
        return this;
    }

    public FieldWriter Int64(long value) => Int32((int)(value >> 32)).Int32((int)value);

    public FieldWriter Bytes(ReadOnlySpan<byte> value)
    {
        _bytes.Write(value);
        return this;
    }

    public FieldWriter Utf8(string value)
    {
        Encoding.UTF8.GetBytes(value, _bytes);
        return this;
    }

    /// <summary>Writes a string and a zero byte. A NUL inside the string is replaced, because it would end the field early.</summary>
    public FieldWriter Text(string value) => Utf8(value.Replace('\0', ' ')).Byte(0);

    /// <summary>Writes a value with its length, or SQL's NULL.</summary>
    public FieldWriter Value(FieldWriter? value) => value is null ? Int32(-1) : Int32(value.Written.Length).Bytes(value.Written.Span);
}
