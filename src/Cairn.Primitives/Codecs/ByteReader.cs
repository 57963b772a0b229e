using System.Buffers.Binary;
using System.Text;

namespace Cairn.Primitives.Codecs;

/// <summary>Reads the fields that <see cref="ByteWriter"/> writes, from front to back.</summary>
/// <remarks>
/// Purpose: index rows, stored records and the messages between nodes are all decoded with this reader.
/// Invariants: every length and count is checked against the remaining input, so malformed input cannot cause a large allocation.
/// Failure: each format supplies a function that creates its own exception from a reason. Without that function the reader does not
/// throw: it sets <see cref="HasFailed"/>, skips the rest of the input, and returns zeros from then on.
/// </remarks>
public ref struct ByteReader
{
    private const int UuidSize = 16;

    private readonly ReadOnlySpan<byte> _bytes;
    private readonly ReadOnlyMemory<byte> _memory;
    private readonly Func<string, Exception>? _createException;
    private int _offset;

    /// <summary>Reads from a span. The methods that return memory cannot be used with this reader.</summary>
    public ByteReader(ReadOnlySpan<byte> bytes, Func<string, Exception>? createException)
    {
        _bytes = bytes;
        _createException = createException;
    }

    /// <summary>Reads from memory, so that the caller can keep slices of it.</summary>
    public ByteReader(ReadOnlyMemory<byte> memory, Func<string, Exception>? createException)
    {
        _bytes = memory.Span;
        _memory = memory;
        _createException = createException;
    }

    /// <summary>The number of bytes that have been read.</summary>
    public readonly int Offset => _offset;

    public readonly int Remaining => _bytes.Length - _offset;

    public readonly bool IsAtEnd => _offset == _bytes.Length;

    /// <summary>Whether a reader that does not throw has found malformed input.</summary>
    public bool HasFailed { get; private set; }

    // A failed read returns these, so they must cover the largest field of a fixed size.
    private static ReadOnlySpan<byte> Zeros => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    public byte Byte() => Raw(1)[0];

    /// <summary>Reads a byte that must be 0 or 1.</summary>
    public bool Flag()
    {
        byte value = Byte();
        if (value > 1)
        {
            Fail("a flag is neither 0 nor 1");
        }

        return value == 1;
    }

    /// <summary>Reads an unsigned LEB128 number. Only the shortest form is valid, so that each value has one encoding.</summary>
    public ulong Number64(ulong max = ulong.MaxValue)
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Byte();
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                if (value > max || (next == 0 && shift > 0) || (shift == 63 && next > 1))
                {
                    break;
                }

                return value;
            }
        }

        Fail("a number is too large or is not in its shortest form");
        return 0;
    }

    /// <summary>Reads a number that fits a long. It is never negative.</summary>
    public long Number() => (long)Number64(long.MaxValue);

    /// <summary>Reads a number that fits an int. It is never negative.</summary>
    public int Number32() => (int)Number64(int.MaxValue);

    /// <summary>Reads the number of elements that follow, and checks that the remaining input can hold that many.</summary>
    public int Count(int minElementSize = 1)
    {
        int count = Number32();
        if ((long)count * minElementSize > Remaining)
        {
            Fail("a count exceeds the remaining bytes");
            return 0;
        }

        return count;
    }

    public ulong LittleEndian64() => BinaryPrimitives.ReadUInt64LittleEndian(Raw(sizeof(ulong)));

    public ulong BigEndian64() => BinaryPrimitives.ReadUInt64BigEndian(Raw(sizeof(ulong)));

    public UInt128 BigEndian128() => BinaryPrimitives.ReadUInt128BigEndian(Raw(2 * sizeof(ulong)));

    public Guid Uuid() => new(Raw(UuidSize), bigEndian: true);

    /// <summary>Reads bytes whose length the caller knows. The result is a slice of the input.</summary>
    public ReadOnlySpan<byte> Raw(int length)
    {
        if (length > Remaining)
        {
            return FailAtEnd(length);
        }

        ReadOnlySpan<byte> bytes = _bytes.Slice(_offset, length);
        _offset += length;
        return bytes;
    }

    /// <summary>Reads a length and that many bytes. The result is a slice of the input.</summary>
    public ReadOnlySpan<byte> Bytes() => Raw(Count());

    /// <summary>Reads the same field as <see cref="Bytes"/>, as a slice of the input memory.</summary>
    public ReadOnlyMemory<byte> BytesMemory() => TakeMemory(Count());

    /// <summary>Reads all remaining bytes, as a slice of the input memory.</summary>
    public ReadOnlyMemory<byte> Rest() => TakeMemory(Remaining);

    /// <summary>Reads a length and that many bytes of UTF-8.</summary>
    public string Text(int maxBytes = int.MaxValue)
    {
        ReadOnlySpan<byte> bytes = Bytes();
        if (bytes.Length > maxBytes)
        {
            Fail("a string is too long");
            return "";
        }

        return Encoding.UTF8.GetString(bytes);
    }

    /// <summary>Checks that the whole input has been read.</summary>
    public void End()
    {
        if (!IsAtEnd)
        {
            Fail("more bytes follow its last field");
        }
    }

    /// <summary>Rejects the input. The reason is a clause in lower case that completes the message of the exception.</summary>
    public void Fail(string reason)
    {
        if (_createException is not null)
        {
            throw _createException(reason);
        }

        HasFailed = true;
        _offset = _bytes.Length;
    }

    private ReadOnlySpan<byte> FailAtEnd(int length)
    {
        Fail("it ends too early");
        return Zeros[..Math.Min(length, Zeros.Length)];
    }

    private ReadOnlyMemory<byte> TakeMemory(int length)
    {
        ReadOnlyMemory<byte> bytes = _memory.Slice(_offset, length);
        _offset += length;
        return bytes;
    }
}
