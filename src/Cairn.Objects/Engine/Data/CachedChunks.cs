using System.IO.Pipelines;
using Cairn.Drives;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Data;

/// <summary>Reads chunks from the page cache straight into a pipe, without a copy in between.</summary>
/// <remarks>
/// Invariants: the reads are synchronous, so no abandoned call can write into the pipe's memory later. The pipe is advanced only over
/// bytes that were verified. Concurrency: one caller.
/// </remarks>
/// <param name="readers">The data shards, in order.</param>
/// <param name="geometry">The geometry of their piece.</param>
/// <param name="onBytes">Called after each chunk.</param>
internal sealed class CachedChunks(IShardReader[] readers, StripeGeometry geometry, Func<Task> onBytes)
{
    /// <summary>
    /// Each flush switches threads, so smaller flushes cost noticeably more.
    /// </summary>
    private const int FlushBytes = 512 << 10;

    /// <summary>Learns of the progress.</summary>
    public WorkPace? Pace { get; init; }

    /// <summary>
    /// Writes the range, but stops at the first chunk that the range covers only partly or that cannot be read from the
    /// cache.
    /// </summary>
    /// <returns>The number of bytes written; null if the reader of the pipe has gone away.</returns>
    public async ValueTask<long?> CopyToAsync(PipeWriter destination, long offset, long count, CancellationToken cancellationToken)
    {
        long copied = 0;
        while (copied < count)
        {
            long before = copied;
            while (copied - before < FlushBytes && TryCopyChunk(destination, offset + copied, count - copied, out int length))
            {
                copied += length;
                await onBytes();
            }

            if (copied == before)
            {
                break;
            }

            Pace?.NoteTransfer(copied - before);
            if ((await destination.FlushAsync(cancellationToken)).IsCompleted)
            {
                return null;
            }
        }

        return copied;
    }

    private bool TryCopyChunk(PipeWriter destination, long offset, long count, out int length)
    {
        (long stripe, long within) = Math.DivRem(offset, geometry.StripeSize);
        int stored = geometry.ChunkLengthOf(stripe);

        // The last chunk of a piece may end with padding.
        length = (int)Math.Min(stored, geometry.Size - offset);
        if (length == 0 || length > count || within % stored != 0)
        {
            return false;
        }

        if (!readers[within / stored].TryReadCachedChunk(stripe * StripeGeometry.ChunkSize, destination.GetSpan(stored)[..stored]))
        {
            return false;
        }

        destination.Advance(length);
        return true;
    }
}
