using System.Text;

namespace Cairn.SystemTests.Tables;

/// <summary>Writes or reads the primitive types of Kafka's protocol, in order.</summary>
internal sealed class KafkaWire(params byte[] content)
{
    private readonly List<byte> _bytes = [.. content];
    private int _position;

    public byte[] ToArray() => [.. _bytes];

    public KafkaWire Raw(params ReadOnlySpan<byte> bytes)
    {
        _bytes.AddRange(bytes);
        return this;
    }

    public KafkaWire Int16(int value) => Raw((byte)(value >> 8), (byte)value);

    public KafkaWire Int32(int value) => Int16(value >> 16).Int16(value);

    public KafkaWire Int64(long value) => Int32((int)(value >> 32)).Int32((int)value);

    public KafkaWire Unsigned(int value) => value < 128 ? Raw((byte)value) : Raw((byte)(value | 128)).Unsigned(value >> 7);

    public KafkaWire Signed(int value) => Unsigned((value << 1) ^ (value >> 31));

    public KafkaWire Text(string value) => Int16(value.Length).Raw(Encoding.ASCII.GetBytes(value));

    public KafkaWire CompactText(string value) => Unsigned(value.Length + 1).Raw(Encoding.ASCII.GetBytes(value));

    public KafkaWire Block(byte[] bytes) => Int32(bytes.Length).Raw(bytes);

    public KafkaWire NoTags() => Raw(0);

    public KafkaWire Each<T>(IEnumerable<T> items, Action<T> write, bool isCompact = false)
    {
        List<T> all = [.. items];
        _ = isCompact ? Unsigned(all.Count + 1) : Int32(all.Count);
        all.ForEach(write);
        return this;
    }

    public long Read(int size) => Take(size).Aggregate(0L, (value, part) => (value << 8) | part);

    public string ReadText(int lengthSize = 2) => Encoding.UTF8.GetString(Take((int)Read(lengthSize)));

    public byte[] Take(int size) => [.. _bytes.GetRange((_position += size) - size, size)];
}
