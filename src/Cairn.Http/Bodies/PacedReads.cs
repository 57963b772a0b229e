using System.Buffers;
using System.IO.Pipelines;
using Cairn.Security.Limits;

namespace Cairn.Http.Bodies;

/// <summary>Delays the reads of a request body until the bandwidth limits allow their new bytes.</summary>
internal sealed class PacedReads(Throttle throttle)
{
    private ReadOnlySequence<byte> _buffer;

    /// <summary>The next read returns these bytes again, and they must not count twice.</summary>
    private long _unconsumedBytes;

    public async ValueTask<ReadResult> PaceAsync(ValueTask<ReadResult> read, CancellationToken cancellationToken)
    {
        ReadResult result = await read;
        _buffer = result.Buffer;
        await throttle.PaceAsync(_buffer.Length - _unconsumedBytes, cancellationToken);
        return result;
    }

    /// <summary>Call this before advancing the reader, which invalidates the buffer.</summary>
    public void AdvanceTo(SequencePosition consumed) => _unconsumedBytes = _buffer.IsEmpty ? 0 : _buffer.Slice(consumed).Length;
}
