using System.Buffers.Binary;
using System.Text;
using MessagePack;

namespace Cairn.MinioDrives.Formats;

/// <summary>A MessagePack value that is decoded on demand. Nil and absent values read as zero or empty, as they do in MinIO.</summary>
/// <remarks>Failure: the members throw the library's exceptions, so use them inside <see cref="Decoding.Run"/>.</remarks>
/// <param name="input">The value, and everything that follows it.</param>
internal readonly struct PackedValue(ReadOnlyMemory<byte> input)
{
    public bool IsNil => input.IsEmpty || input.Span[0] == MessagePackCode.Nil;

    public bool IsTrue => !IsNil && new MessagePackReader(input.Span).ReadBoolean();

    public long Number => IsNil ? 0 : new MessagePackReader(input.Span).ReadInt64();

    public int Number32 => checked((int)Number);

    /// <summary>The content of a binary value or a string, as a slice of the input.</summary>
    public ReadOnlyMemory<byte> Bytes
    {
        get
        {
            using MessagePackReader reader = new(input.Span);
            int length = IsNil ? 0 : reader.ReadBinHeader();
            return input.Slice((int)reader.BytesConsumed, length);
        }
    }

    public string Text => Encoding.UTF8.GetString(Bytes.Span);

    public Guid Uuid => IsNil ? Guid.Empty : new Guid(Bytes.Span, bigEndian: true);

    /// <summary>A time in the extension type 5 of Go's library (seconds and nanoseconds), or in the standard type.</summary>
    public DateTimeOffset Time => input.Span is [MessagePackCode.Ext8, 12, 5, .. var time]
        ? DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(time))
            .AddTicks(BinaryPrimitives.ReadInt32BigEndian(time[sizeof(long)..]) / TimeSpan.NanosecondsPerTick)
        : new MessagePackReader(input.Span).ReadTimestamp();

    public PackedValue Next => new(Rest);

    /// <summary>The input after this value. The library skips nested values without recursion, so no input overflows the stack.</summary>
    public ReadOnlyMemory<byte> Rest
    {
        get
        {
            using MessagePackReader reader = new(input.Span);
            reader.Skip();
            return input[(int)reader.BytesConsumed..];
        }
    }

    public List<PackedValue> ToList()
    {
        using MessagePackReader reader = new(input.Span);
        int count = IsNil ? 0 : reader.ReadArrayHeader();
        List<PackedValue> items = [];
        for (PackedValue item = new(input[(int)reader.BytesConsumed..]); items.Count < count; item = item.Next)
        {
            items.Add(item);
        }

        return items;
    }

    public Dictionary<string, PackedValue> ToMap()
    {
        using MessagePackReader reader = new(input.Span);
        int count = IsNil ? 0 : reader.ReadMapHeader();
        Dictionary<string, PackedValue> map = [];
        for (PackedValue key = new(input[(int)reader.BytesConsumed..]); count > 0; count--)
        {
            PackedValue value = key.Next;
            map[key.Text] = value;
            key = value.Next;
        }

        return map;
    }
}
