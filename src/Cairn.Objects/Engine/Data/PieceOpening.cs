using System.Buffers;
using Cairn.Objects.Encryption;
using Cairn.Primitives.Memory;

namespace Cairn.Objects.Engine.Data;

/// <summary>Decrypts ("opens") a range of a piece on its way from the drives to a reader.</summary>
/// <remarks>
/// Invariants: no bytes are returned before their block has been verified. A block that arrives contiguously is
/// decrypted directly into the reader's memory.
/// Concurrency: one call at a time.
/// </remarks>
internal sealed class PieceOpening : IDisposable
{
    private readonly PieceCipher _cipher;
    private readonly DataPiece _piece;
    private long _block;
    private int _skipped;
    private long _left;
    private PooledBuffer<byte>? _parts;
    private int _gathered;

    /// <param name="cipher">The cipher of the piece. This object disposes it.</param>
    /// <param name="piece">The piece. Its size is that of the encrypted bytes.</param>
    /// <param name="offset">The start of the range in the plaintext.</param>
    /// <param name="length">The length of the range. <see cref="PieceSpan"/> says which stored bytes the caller must append.</param>
    public PieceOpening(PieceCipher cipher, DataPiece piece, long offset, long length)
    {
        _cipher = cipher;
        _piece = piece;
        _block = offset / SealedSizes.Content;
        _skipped = (int)(offset % SealedSizes.Content);
        _left = length;
    }

    /// <summary>Consumes the next encrypted bytes, and writes the plaintext that lies within the range.</summary>
    /// <exception cref="DataUnavailableException">A block is not the one that was encrypted.</exception>
    public void Append(IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int size = (int)Math.Min(SealedSizes.Block, _piece.Size - (_block * SealedSizes.Block));
            if (_gathered == 0 && bytes.Length >= size)
            {
                Open(destination, bytes[..size]);
                bytes = bytes[size..];
                continue;
            }

            // Gather the block from several chunks, because the chunks of the last stripe are shorter than a block.
            _parts ??= BufferPool.Rent(SealedSizes.Block);
            int taken = Math.Min(size - _gathered, bytes.Length);
            bytes[..taken].CopyTo(_parts.Span[_gathered..]);
            bytes = bytes[taken..];
            _gathered += taken;
            if (_gathered == size)
            {
                _gathered = 0;
                Open(destination, _parts.Span[..size]);
            }
        }
    }

    public void Dispose()
    {
        _cipher.Dispose();
        _parts?.Dispose();
    }

    private void Open(IBufferWriter<byte> destination, ReadOnlySpan<byte> block)
    {
        int content = block.Length - SealedSizes.Tag;
        int wanted = (int)Math.Min(content - _skipped, _left);
        if (wanted == content && content > 0)
        {
            Decrypt(block, destination.GetSpan(content)[..content]);
            destination.Advance(content);
        }
        else
        {
            using PooledBuffer<byte> opened = BufferPool.Rent(content);
            Decrypt(block, opened.Span[..content]);
            if (wanted > 0)
            {
                destination.Append(opened.Span.Slice(_skipped, wanted));
            }
        }

        _left -= wanted;
        _skipped = 0;
    }

    private void Decrypt(ReadOnlySpan<byte> block, Span<byte> content)
    {
        if (!_cipher.TryOpen(_block, block, content))
        {
            throw new DataUnavailableException(
                $"Data {_piece.Id} cannot be decrypted: block {_block} is not what was written for this object.");
        }

        _block++;
    }
}
