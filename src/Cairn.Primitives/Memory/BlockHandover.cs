using System.Buffers;

namespace Cairn.Primitives.Memory;

/// <summary>Appends a filled block to a pipe without copying it, if the pipe's memory pool cooperates.</summary>
/// <remarks>
/// Purpose: a pipe cannot be given a buffer. It only asks its pool for one when its writer needs space. The block is
/// therefore offered to the pool just while the writer asks. A pool that takes it returns it as the new space, which
/// then already holds the right bytes, and the pipe disposes it when they have been sent.
/// Concurrency: an offer exists only on its own thread, during one synchronous call.
/// </remarks>
public static class BlockHandover
{
    [ThreadStatic]
    private static IMemoryOwner<byte>? _offered;

    /// <summary>Appends all bytes of the block, and takes ownership of it. Its bytes must not change any more.</summary>
    public static void Append(IBufferWriter<byte> pipe, IMemoryOwner<byte> block)
    {
        ArgumentNullException.ThrowIfNull(pipe);
        ArgumentNullException.ThrowIfNull(block);
        Span<byte> bytes = block.Memory.Span;
        _offered = block;
        try
        {
            Span<byte> space = pipe.GetSpan(bytes.Length);
            if (_offered is null)
            {
                Check.Invariant(space == bytes);
            }
            else
            {
                bytes.CopyTo(space);
            }
        }
        finally
        {
            _offered?.Dispose();
            _offered = null;
        }

        pipe.Advance(bytes.Length);
    }

    /// <summary>For a pool: takes the block that is being appended, if it has exactly the requested length.</summary>
    public static IMemoryOwner<byte>? TryTake(int length)
    {
        if (_offered is not { } block || block.Memory.Length != length)
        {
            return null;
        }

        _offered = null;
        return block;
    }
}
