using System.Runtime.CompilerServices;

namespace Cairn.Primitives.Checksums;

/// <summary>A hash with blocks of 64 bytes, of one message that arrives in pieces.</summary>
/// <remarks>
/// Purpose: unlike the platform's hash objects, its state can enter and leave a group of lanes between two pieces.
/// Invariants: fewer than 64 bytes are pending between calls. The message is the advanced blocks, and then those bytes.
/// Concurrency: one caller at a time.
/// </remarks>
public abstract class BlockHash
{
    internal const int BlockSize = 64;

    private PendingBlock _pending;
    private int _pendingSize;
    private ulong _advancedSize;

    private protected BlockHash()
    {
    }

    /// <summary>The incomplete last block.</summary>
    private protected ReadOnlySpan<byte> Tail => PendingBytes[.._pendingSize];

    private protected ulong MessageSize => _advancedSize + (ulong)_pendingSize;

    private Span<byte> PendingBytes => _pending;

    public void Append(ReadOnlySpan<byte> source)
    {
        source = source[FillPending(source)..];
        int wholeSize = source.Length / BlockSize * BlockSize;
        Advance(source[..wholeSize]);
        Advanced(wholeSize, source[wholeSize..]);
    }

    /// <summary>Writes the digest of everything appended so far. The message may go on.</summary>
    public abstract void WriteDigest(Span<byte> digest);

    /// <summary>Completes the pending block, if there is one, and returns how many bytes that took.</summary>
    internal int FillPending(ReadOnlySpan<byte> source)
    {
        if (_pendingSize == 0)
        {
            return 0;
        }

        int taken = int.Min(source.Length, BlockSize - _pendingSize);
        source[..taken].CopyTo(PendingBytes[_pendingSize..]);
        _pendingSize += taken;
        if (_pendingSize == BlockSize)
        {
            Advance(PendingBytes);
            _advancedSize += BlockSize;
            _pendingSize = 0;
        }

        return taken;
    }

    /// <summary>Notes that the state has taken whole blocks, and keeps the incomplete one behind them.</summary>
    internal void Advanced(int wholeSize, ReadOnlySpan<byte> rest)
    {
        _advancedSize += (ulong)wholeSize;
        if (rest.Length > 0)
        {
            rest.CopyTo(PendingBytes);
            _pendingSize = rest.Length;
        }
    }

    /// <summary>Takes whole blocks into the state.</summary>
    private protected abstract void Advance(ReadOnlySpan<byte> blocks);

    private protected void ForgetMessage()
    {
        _pendingSize = 0;
        _advancedSize = 0;
    }

    [InlineArray(BlockSize)]
    private struct PendingBlock
    {
        private byte _first;
    }
}
