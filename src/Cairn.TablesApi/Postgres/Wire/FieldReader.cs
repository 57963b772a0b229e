using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace Cairn.TablesApi.Postgres.Wire;

/// <summary>Reads the big-endian fields of a message or of a binary value. Reading past the end is a protocol violation.</summary>
internal sealed class FieldReader(ReadOnlyMemory<byte> bytes)
{
    private ReadOnlyMemory<byte> _rest = bytes;

    public int Remaining => _rest.Length;

    public byte Byte() => Bytes(1).Span[0];

    public short Int16() => BinaryPrimitives.ReadInt16BigEndian(Bytes(sizeof(short)).Span);

    public int Int32() => BinaryPrimitives.ReadInt32BigEndian(Bytes(sizeof(int)).Span);

    public long Int64() => BinaryPrimitives.ReadInt64BigEndian(Bytes(sizeof(long)).Span);

    public ReadOnlyMemory<byte> Bytes(int length)
    {
        if (length < 0 || length > _rest.Length)
        {
            throw SqlStateException.Malformed("a field extends past its end");
        }

        ReadOnlyMemory<byte> taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }

    /// <summary>Reads a string that ends with a zero byte.</summary>
    public string Text()
    {
        string text = Decode(Bytes(_rest.Span.IndexOf((byte)0)).Span);
        Byte();
        return text;
    }

    public string RestAsText() => Decode(Bytes(Remaining).Span);

    /// <summary>Reads a length and that many bytes. Returns null for SQL's NULL.</summary>
    public FieldReader? Value()
    {
        int length = Int32();
        return length == -1 ? null : new FieldReader(Bytes(length));
    }

    /// <summary>Reads a 16-bit count and that many items.</summary>
    public List<T> List<T>(Func<T> read)
    {
        List<T> items = [];
        for (int count = (ushort)Int16(); items.Count < count;)
        {
            items.Add(read());
        }

        return items;
    }

    public void End()
    {
        if (Remaining > 0)
        {
            throw SqlStateException.Malformed("it has bytes after its last field");
        }
    }

    private static string Decode(ReadOnlySpan<byte> text) => Utf8.IsValid(text)
        ? Encoding.UTF8.GetString(text)
        : throw new SqlStateException(SqlState.InvalidEncoding, "The text is not valid UTF-8. Set the client's encoding to UTF8.");
}
