using System.IO.Pipelines;

namespace Cairn.Testing;

/// <summary>Passes the first bytes of a response body on, and discards the rest.</summary>
internal sealed class CutWriter(PipeWriter inner, long limitBytes) : PipeWriter
{
    private long _written;

    public bool HasDiscarded => _written > limitBytes;

    public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

    public override long UnflushedBytes => inner.UnflushedBytes;

    public override void Advance(int bytes)
    {
        inner.Advance((int)Math.Clamp(limitBytes - _written, 0, bytes));
        _written += bytes;
    }

    public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => inner.FlushAsync(cancellationToken);

    public override void CancelPendingFlush() => inner.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);
}
