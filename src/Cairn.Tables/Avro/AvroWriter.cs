using System.Buffers;
using System.Text;

namespace Cairn.Tables.Avro;

/// <summary>Avro's binary encoding. The caller writes the fields in the order of its schema.</summary>
internal sealed class AvroWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    public AvroWriter Long(long value)
    {
        ulong rest = unchecked((ulong)((value << 1) ^ (value >> 63)));
        for (; rest >= 0x80; rest >>= 7)
        {
            _bytes.Write([(byte)((rest & 0x7F) | 0x80)]);
        }

        return Raw([(byte)rest]);
    }

    public AvroWriter Raw(ReadOnlySpan<byte> bytes)
    {
        _bytes.Write(bytes);
        return this;
    }

    public AvroWriter Boolean(bool value) => Raw([value ? (byte)1 : (byte)0]);

    public AvroWriter Bytes(ReadOnlySpan<byte> bytes) => Long(bytes.Length).Raw(bytes);

    public AvroWriter String(string text) => Bytes(Encoding.UTF8.GetBytes(text));

    /// <summary>A union of null and a number.</summary>
    public AvroWriter Optional(long? value) => value is { } number ? Long(1).Long(number) : Long(0);

    public AvroWriter Optional(bool? value) => value is { } flag ? Long(1).Boolean(flag) : Long(0);

    /// <summary>A union of null and an array. An empty array is written as null.</summary>
    public AvroWriter OptionalItems<T>(IReadOnlyCollection<T> items, Action<T> write) =>
        items.Count == 0 ? Long(0) : Long(1).Items(items, write);

    /// <summary>A union of null and bytes or text.</summary>
    public AvroWriter Optional(byte[]? value) => value is null ? Long(0) : Long(1).Bytes(value);

    /// <summary>An array or a map, as one block.</summary>
    public AvroWriter Items<T>(IReadOnlyCollection<T> items, Action<T> write)
    {
        if (items.Count > 0)
        {
            Long(items.Count);
            foreach (T item in items)
            {
                write(item);
            }
        }

        return Long(0);
    }
}
