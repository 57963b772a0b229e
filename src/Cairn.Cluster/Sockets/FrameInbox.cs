using Cairn.Cluster.Security;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Memory;

namespace Cairn.Cluster.Sockets;

/// <summary>The receiving half of a connection. It splits the stream into frames, and verifies each of them.</summary>
/// <remarks>
/// To "open" a frame is to decrypt and authenticate it. The frames of a bundle are opened together in the buffer, and
/// are returned one at a time.
/// Invariants: no memory is allocated for a frame that exceeds the size limit. Only the length and the kind of a frame
/// are read before it is complete and opened. Nothing writes to the buffer while it holds frames of a bundle.
/// Concurrency: one caller at a time.
/// </remarks>
internal sealed class FrameInbox(Stream stream, FrameSeal? seal)
{
    private const int BufferSize = 256 << 10;

    // The rest of a longer frame is received straight into its own memory, which saves a copy but costs a system call.
    private const int MaxBufferedFrame = 96 << 10;

    // One long frame is usually followed by another. Read only a little after it, because whatever part of the next
    // frame lands in the buffer must be copied.
    private const int ReadSizeAfterLarge = 4 << 10;

    /// <summary>
    /// The maximum size of a bundle, with its header and tag. A bundle is decrypted in place, so it must fit in the
    /// buffer.
    /// </summary>
    public const int MaxBundle = BufferSize;

    private readonly PooledBuffer<byte> _buffer = BufferPool.Rent(BufferSize);
    private readonly int _tagSize = seal is null ? 0 : FrameSeal.TagSize;
    private int _start;
    private int _end;
    private int _bundleStart;
    private int _bundleEnd;
    private int _nextReadSize = BufferSize;

    /// <summary>The next frame, or null at the end of the stream.</summary>
    /// <exception cref="TransportException">The frame is too long, was altered, or is truncated.</exception>
    public async ValueTask<Frame?> ReceiveAsync(CancellationToken cancellationToken)
    {
        if (_bundleStart < _bundleEnd)
        {
            return TakeBundled();
        }

        while (_end - _start < Frame.HeaderSize)
        {
            if (!await FillAsync(cancellationToken))
            {
                return _end == _start ? null : throw Malformed("was closed in the middle of a frame");
            }
        }

        uint length = Frame.ReadPayloadLength(_buffer.Span[_start..]);
        if (length > Frame.MaxPayload)
        {
            throw Malformed($"announced a frame of {length} bytes; at most {Frame.MaxPayload} are allowed");
        }

        int size = Frame.HeaderSize + (int)length + _tagSize;
        if (Frame.ReadKind(_buffer.Span[_start..]) == FrameKind.Bundle)
        {
            return await OpenBundleAsync(size, cancellationToken);
        }

        return size <= MaxBufferedFrame || size <= _end - _start
            ? await TakeAsync((int)length, size, cancellationToken)
            : await TakeLargeAsync((int)length, size, cancellationToken);
    }

    /// <summary>Call this only when no receive is in progress and none will follow.</summary>
    public void Dispose()
    {
        _buffer.Dispose();
        seal?.Dispose();
    }

    private async ValueTask<Frame> OpenBundleAsync(int size, CancellationToken cancellationToken)
    {
        if (size > MaxBundle)
        {
            throw Malformed($"announced a bundle of {size} bytes; at most {MaxBundle} are allowed");
        }

        await ReceiveWholeAsync(size, cancellationToken);
        OpenInPlace(_buffer.Span.Slice(_start, size));
        _bundleStart = _start + Frame.HeaderSize;
        _bundleEnd = _start + size - _tagSize;
        _start += size;
        return TakeBundled();
    }

    private Frame TakeBundled()
    {
        ReadOnlySpan<byte> rest = _buffer.Span.Slice(_bundleStart, _bundleEnd - _bundleStart);
        if (rest.Length < Frame.HeaderSize
            || Frame.ReadPayloadLength(rest) > rest.Length - Frame.HeaderSize
            || Frame.ReadKind(rest) == FrameKind.Bundle)
        {
            throw Malformed("sent a bundle that does not consist of complete frames");
        }

        Frame frame = Frame.RentReceived((int)Frame.ReadPayloadLength(rest));
        rest[..frame.Bytes.Length].CopyTo(frame.Bytes.Span);
        _bundleStart += frame.Bytes.Length;
        return frame;
    }

    private async ValueTask ReceiveWholeAsync(int size, CancellationToken cancellationToken)
    {
        while (_end - _start < size)
        {
            if (!await FillAsync(cancellationToken))
            {
                throw Malformed("was closed in the middle of a frame");
            }
        }
    }

    private async ValueTask<Frame> TakeAsync(int length, int size, CancellationToken cancellationToken)
    {
        await ReceiveWholeAsync(size, cancellationToken);
        Frame frame = Frame.RentReceived(length);
        try
        {
            Open(_buffer.Span.Slice(_start, size), frame);
        }
        catch
        {
            frame.Dispose();
            throw;
        }

        _start += size;
        return frame;
    }

    // The buffer holds only the beginning of this frame.
    private async ValueTask<Frame> TakeLargeAsync(int length, int size, CancellationToken cancellationToken)
    {
        Frame frame = Frame.RentReceived(length, _tagSize);
        try
        {
            Memory<byte> whole = frame.GetBytesWithTag(_tagSize);
            int have = _end - _start;
            _buffer.Span.Slice(_start, have).CopyTo(whole.Span);
            _start = _end = 0;
            _nextReadSize = ReadSizeAfterLarge;
            await stream.ReadExactlyAsync(whole[have..], cancellationToken);
            LinkTraffic.CountReceived(size - have);
            OpenInPlace(whole.Span);
            return frame;
        }
        catch (Exception e)
        {
            frame.Dispose();
            throw e is EndOfStreamException ? Malformed("was closed in the middle of a frame") : e;
        }
    }

    private void Open(Span<byte> bytes, Frame frame)
    {
        Span<byte> target = frame.Bytes.Span;
        if (seal is null)
        {
            bytes.CopyTo(target);
            return;
        }

        if (Frame.IsPlain(bytes))
        {
            OpenInPlace(bytes);
            bytes[..target.Length].CopyTo(target);
            return;
        }

        bytes[..Frame.HeaderSize].CopyTo(target);
        RequireAuthentic(
            seal.TryOpen(bytes[..Frame.HeaderSize], bytes[Frame.HeaderSize..], target[Frame.HeaderSize..]));
    }

    private void OpenInPlace(Span<byte> bytes)
    {
        if (seal is null)
        {
            return;
        }

        Span<byte> rest = bytes[Frame.HeaderSize..];
        RequireAuthentic(Frame.IsPlain(bytes)
            ? seal.TryVerify(bytes)
            : seal.TryOpen(bytes[..Frame.HeaderSize], rest, rest[..^_tagSize]));
        Frame.MarkPlain(bytes, isPlain: false);
    }

    private static void RequireAuthentic(bool isAuthentic)
    {
        if (!isAuthentic)
        {
            throw Malformed("sent a frame that was altered, replayed or reordered");
        }
    }

    private async ValueTask<bool> FillAsync(CancellationToken cancellationToken)
    {
        if (_start == _end)
        {
            _start = _end = 0;
        }
        else if (_start > 0 && _end > BufferSize / 2)
        {
            _buffer.Span.Slice(_start, _end - _start).CopyTo(_buffer.Span);
            _end -= _start;
            _start = 0;
        }

        int read = await stream.ReadAsync(_buffer.Memory[_end..Math.Min(_end + _nextReadSize, BufferSize)], cancellationToken);
        _nextReadSize = BufferSize;
        _end += read;
        LinkTraffic.CountReceived(read);
        return read > 0;
    }

    private static TransportException Malformed(string what) =>
        new(TransportFault.Malformed, "The connection " + what + ".");
}
