using System.Buffers;
using System.IO.Pipelines;
using Cairn.Primitives.Checksums;

namespace Cairn.Objects.Engine.Data;

/// <summary>Carries the bytes of a stored object to the write that copies it, and checks that they arrive unchanged.</summary>
/// <remarks>
/// Purpose: the pipe's memory belongs to the runtime's pool. Bytes that changed there would get a fresh ETag, and nothing else would
/// notice. The pipe holds a bounded number of bytes, so the source is read only as fast as the copy is written.
/// Concurrency: one writer and one reader.
/// </remarks>
public sealed class CopyPipe : PipeWriter
{
    private readonly Pipe _pipe = new(new PipeOptions(
        pauseWriterThreshold: TransferMemory.CopyReadAheadBytes, resumeWriterThreshold: TransferMemory.CopyReadAheadBytes / 2));

    private Memory<byte> _offered;
    private Crc64Nvme _written;
    private Crc64Nvme _stored;

    public override Memory<byte> GetMemory(int sizeHint = 0) => _offered = _pipe.Writer.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        _written.Append(_offered.Span[..bytes]);
        _pipe.Writer.Advance(bytes);
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        _pipe.Writer.FlushAsync(cancellationToken);

    public override void CancelPendingFlush() => _pipe.Writer.CancelPendingFlush();

    /// <summary>Ends the writing. The reader gets the exception, if there is one.</summary>
    public override void Complete(Exception? exception = null) => _pipe.Writer.Complete(exception);

    /// <returns>How many bytes were read; 0 at the end.</returns>
    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        ReadResult read = await _pipe.Reader.ReadAsync(cancellationToken);
        ReadOnlySequence<byte> run = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, destination.Length));
        run.CopyTo(destination.Span);

        // Read the length before advancing, because advancing returns the run's segments to the pipe.
        int length = (int)run.Length;
        _pipe.Reader.AdvanceTo(run.End);
        return length;
    }

    /// <summary>
    /// Adds the next bytes that the store hashes to the checksum. They must come from the store's own buffer.
    /// </summary>
    public void NoteStored(ReadOnlySpan<byte> bytes) => _stored.Append(bytes);

    /// <summary>
    /// Checks at the end of the copy that the store received the bytes that were written to the pipe.
    /// </summary>
    /// <exception cref="BufferCorruptedException">The store received different bytes.</exception>
    public void Verify()
    {
        if (_stored.Value != _written.Value)
        {
            throw new BufferCorruptedException("between the source of a copy and its destination");
        }
    }

    /// <summary>Ends the reading, which tells the writer to stop.</summary>
    public void EndReading() => _pipe.Reader.Complete();
}
