using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Cairn.Primitives.Memory;

namespace Cairn.Primitives.Codecs;

/// <summary>Writes the fields that <see cref="ByteReader"/> reads.</summary>
/// <remarks>
/// Purpose: index rows, stored records and the messages between nodes are all encoded with this writer.
/// Invariants: a writer over a span holds the position and owns any pooled buffer, so pass it by reference and never copy it.
/// Failure: if a writer that has grown is neither detached nor disposed, the garbage collector frees its pooled buffer.
/// </remarks>
public ref struct ByteWriter
{
    private const int UuidSize = 16;

    private readonly IBufferWriter<byte>? _output;
    private readonly bool _canGrow;
    private Span<byte> _buffer;
    private PooledBuffer<byte>? _rented;
    private int _length;

    /// <summary>Writes into the caller's buffer.</summary>
    /// <param name="buffer">The buffer, which is filled from its start.</param>
    /// <param name="canGrow">
    /// Whether the writer moves to a pooled buffer when this one is full. If so, finish with <see cref="Detach"/>.
    /// If not, writing past the end is a bug and throws.
    /// </param>
    public ByteWriter(Span<byte> buffer, bool canGrow = false)
    {
        _buffer = buffer;
        _canGrow = canGrow;
    }

    /// <summary>Appends each field at once to an output that owns its buffer. Several writers may take turns on one output.</summary>
    public ByteWriter(IBufferWriter<byte> output) => _output = output;

    /// <summary>The number of bytes that this writer has written.</summary>
    public readonly int Length => _length;

    /// <summary>The bytes that a writer over a span has written.</summary>
    public readonly ReadOnlySpan<byte> Written => _buffer[.._length];

    /// <summary>Computes how many bytes <see cref="Number"/> writes for a value.</summary>
    public static int SizeOfNumber(long value) => (BitOperations.Log2(unchecked((ulong)value)) / 7) + 1;

    public void Byte(byte value)
    {
        Reserve(1)[0] = value;
        Advance(1);
    }

    public void Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    /// <summary>Writes an unsigned LEB128 number: seven bits in each byte, the lowest bits first.</summary>
    public void Number64(ulong value)
    {
        Span<byte> target = Reserve(value < 0x80 ? 1 : SizeOfNumber(unchecked((long)value)));
        int size = 0;
        for (; value >= 0x80; value >>= 7)
        {
            target[size++] = (byte)((value & 0x7F) | 0x80);
        }

        target[size++] = (byte)value;
        Advance(size);
    }

    /// <summary>Writes a number that must not be negative, such as a size or a count.</summary>
    public void Number(long value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        Number64((ulong)value);
    }

    public void LittleEndian64(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(Reserve(sizeof(ulong)), value);
        Advance(sizeof(ulong));
    }

    public void BigEndian64(ulong value)
    {
        BinaryPrimitives.WriteUInt64BigEndian(Reserve(sizeof(ulong)), value);
        Advance(sizeof(ulong));
    }

    public void BigEndian128(UInt128 value)
    {
        BinaryPrimitives.WriteUInt128BigEndian(Reserve(2 * sizeof(ulong)), value);
        Advance(2 * sizeof(ulong));
    }

    public void Uuid(Guid value)
    {
        value.TryWriteBytes(Reserve(UuidSize), bigEndian: true, out int written);
        Advance(written);
    }

    /// <summary>Writes bytes without their length, which the reader must know.</summary>
    public void Raw(scoped ReadOnlySpan<byte> value)
    {
        value.CopyTo(Reserve(value.Length));
        Advance(value.Length);
    }

    /// <summary>Writes a length and then the bytes.</summary>
    public void Bytes(scoped ReadOnlySpan<byte> value)
    {
        Number(value.Length);
        Raw(value);
    }

    /// <summary>Writes a length in bytes and then the text as UTF-8.</summary>
    public void Text(string value)
    {
        int size = Encoding.UTF8.GetByteCount(value);
        Number(size);
        Encoding.UTF8.GetBytes(value, Reserve(size));
        Advance(size);
    }

    /// <summary>Returns space for at least this many bytes. Fill it, and then call <see cref="Advance"/>.</summary>
    public Span<byte> Reserve(int size)
    {
        // A writer over an output has an empty buffer of its own, so it needs no separate check on the fast path.
        if (_buffer.Length - _length >= size)
        {
            return _buffer[_length..];
        }

        return _output is null ? Grow(size) : _output.GetSpan(size);
    }

    /// <summary>Marks this many reserved bytes as written.</summary>
    public void Advance(int size)
    {
        _length += size;
        _output?.Advance(size);
    }

    /// <summary>Copies the written bytes into an array of the exact size, and disposes the writer.</summary>
    public byte[] Detach()
    {
        byte[] bytes = Written.ToArray();
        Dispose();
        return bytes;
    }

    /// <summary>Returns the pooled buffer, if there is one. The writer cannot be used afterwards.</summary>
    public void Dispose()
    {
        _rented?.Dispose();
        this = default;
    }

    private Span<byte> Grow(int size)
    {
        Check.Invariant(_canGrow);
        PooledBuffer<byte> larger = BufferPool.Rent(Math.Max(2 * _buffer.Length, checked(_length + size)));
        Written.CopyTo(larger.Span);
        _rented?.Dispose();
        _rented = larger;
        _buffer = larger.Span;
        return _buffer[_length..];
    }
}
