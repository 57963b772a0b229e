using System.Buffers;
using System.Buffers.Binary;
using Cairn.Primitives.Memory;

namespace Cairn.Cluster.Transport;

/// <summary>One message on a connection: a header and a payload, in one pooled buffer.</summary>
/// <remarks>
/// The header is little endian, and has these fields (sizes in bytes): payload length (4), kind (1), service (1),
/// operation (1), status (1) and call number (8). This is the format of version 1 of the connection. See
/// docs/design/cluster-transport.md.
/// Ownership: a frame has one owner, which disposes it or passes it on. Disposal returns the buffer to the pool, so
/// nothing may keep slices of it.
/// Concurrency: one caller at a time.
/// </remarks>
public sealed class Frame : IBufferWriter<byte>, IDisposable
{
    public const int HeaderSize = 16;

    /// <summary>
    /// The maximum payload in bytes. It is far above the largest message, the record of an upload with 10,000 parts.
    /// </summary>
    public const int MaxPayload = 16 << 20;

    /// <summary>The bit of the kind that marks a payload that is authenticated but not encrypted.</summary>
    private const byte PlainMark = 0x80;

    private PooledBuffer<byte> _buffer;
    private int _length;

    private Frame(PooledBuffer<byte> buffer)
    {
        _buffer = buffer;
        _length = HeaderSize;
    }

    public FrameKind Kind => (FrameKind)Buffer[4];

    /// <summary>The number of the service that the frame is addressed to.</summary>
    public byte Service => Buffer[5];

    /// <summary>The operation that the service is asked to perform.</summary>
    public byte Operation => Buffer[6];

    /// <summary>Status of a response.</summary>
    public CallStatus Status => (CallStatus)Buffer[7];

    /// <summary>
    /// The percentage of disk time that a request of background work asks for, or else zero. It takes the place of the
    /// status, from version 23 on.
    /// </summary>
    internal byte BackgroundShare
    {
        get => Buffer[7];
        set => Buffer[7] = value;
    }

    /// <summary>
    /// The number that ties a request to its response and its cancellation. It is unique within a session.
    /// </summary>
    public ulong Call => BinaryPrimitives.ReadUInt64LittleEndian(Buffer[8..]);

    /// <summary>
    /// The payload holds only bytes of a shard and their place, so a private network may carry it unencrypted. This is
    /// not sent, and is false for a frame that was received.
    /// </summary>
    public bool IsShardData { get; internal set; }

    /// <summary>The flow in which the frame takes turns on a busy connection. A frame without one goes first. This is not sent.</summary>
    internal FrameFlow? Flow { get; set; }

    public int PayloadLength => _length - HeaderSize;

    public ReadOnlyMemory<byte> Payload => _buffer.Memory[HeaderSize.._length];

    /// <summary>Header and payload.</summary>
    internal Memory<byte> Bytes => _buffer.Memory[.._length];

    private Span<byte> Buffer => _buffer.Span;

    /// <param name="kind">The kind of frame.</param>
    /// <param name="capacity">The expected size of the payload in bytes. The buffer grows if that is too small.</param>
    public static Frame Rent(FrameKind kind, int capacity = 0)
    {
        Frame frame = new(BufferPool.Rent(HeaderSize + capacity));
        frame.Buffer[..HeaderSize].Clear();
        frame.Buffer[4] = (byte)kind;
        return frame;
    }

    /// <summary>Creates a request or a one-way message for an operation of a service.</summary>
    public static Frame To(byte service, byte operation, int capacity = 0)
    {
        Frame frame = Rent(FrameKind.Request, capacity);
        frame.Buffer[5] = service;
        frame.Buffer[6] = operation;
        return frame;
    }

    /// <summary>Writes the header of a bundle, which is a group of frames that are encrypted together.</summary>
    internal static void WriteBundleHeader(Span<byte> header, int payloadLength)
    {
        header[..HeaderSize].Clear();
        BinaryPrimitives.WriteInt32LittleEndian(header, payloadLength);
        header[4] = (byte)FrameKind.Bundle;
    }

    /// <summary>Reads the kind from a header that has not been verified yet.</summary>
    internal static FrameKind ReadKind(ReadOnlySpan<byte> header) => (FrameKind)header[4];

    internal static bool IsPlain(ReadOnlySpan<byte> header) => (header[4] & PlainMark) != 0;

    /// <summary>Sets or clears the mark of a payload that is not encrypted. It exists only on the wire.</summary>
    internal static void MarkPlain(Span<byte> header, bool isPlain) =>
        header[4] = (byte)(isPlain ? header[4] | PlainMark : header[4] & ~PlainMark);

    /// <summary>
    /// Reads the payload length from the first four bytes of a header that has not been verified yet.
    /// </summary>
    internal static uint ReadPayloadLength(ReadOnlySpan<byte> header) =>
        BinaryPrimitives.ReadUInt32LittleEndian(header);

    /// <summary>A frame to be filled with bytes from the wire, header included.</summary>
    internal static Frame RentReceived(int payloadLength, int tagSize = 0) =>
        new(BufferPool.Rent(HeaderSize + payloadLength + tagSize)) { _length = HeaderSize + payloadLength };

    /// <summary>The header, the payload, and space for an authentication tag.</summary>
    internal Memory<byte> GetBytesWithTag(int tagSize)
    {
        EnsureCapacity(tagSize);
        return _buffer.Memory[..(_length + tagSize)];
    }

    /// <summary>
    /// Returns space for at least this many bytes after the payload. <see cref="Advance"/> adds them to the payload.
    /// </summary>
    internal Memory<byte> Reserve(int size)
    {
        EnsureCapacity(size);
        return _buffer.Memory[_length..];
    }

    internal void Advance(int size) => _length += size;

    Memory<byte> IBufferWriter<byte>.GetMemory(int sizeHint) => Reserve(Math.Max(sizeHint, 1));

    Span<byte> IBufferWriter<byte>.GetSpan(int sizeHint)
    {
        EnsureCapacity(Math.Max(sizeHint, 1));
        return Buffer[_length..];
    }

    void IBufferWriter<byte>.Advance(int count) => Advance(count);

    internal void Address(FrameKind kind, ulong call)
    {
        Buffer[4] = (byte)kind;
        BinaryPrimitives.WriteUInt64LittleEndian(Buffer[8..], call);
    }

    internal void Answer(ulong call, CallStatus status)
    {
        Address(FrameKind.Response, call);
        Buffer[7] = (byte)status;
    }

    /// <summary>Writes the payload length into the header. This is the last step before the frame is sent.</summary>
    internal void Finish() => BinaryPrimitives.WriteInt32LittleEndian(Buffer, PayloadLength);

    public void Dispose() => _buffer.Dispose();

    private void EnsureCapacity(int size)
    {
        if (_buffer.Length - _length < size)
        {
            PooledBuffer<byte> larger = BufferPool.Rent(Math.Max(checked(_length + size), Math.Min(_length * 2, MaxPayload)));
            Buffer[.._length].CopyTo(larger.Span);
            _buffer.Dispose();
            _buffer = larger;
        }
    }
}
