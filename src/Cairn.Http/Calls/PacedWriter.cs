using System.IO.Pipelines;
using Cairn.Security.Limits;

namespace Cairn.Http.Calls;

/// <summary>Holds the bytes of a response back until the bandwidth limits allow them.</summary>
internal sealed class PacedWriter(PipeWriter inner, Throttle throttle) : CountedWriter(inner)
{
    private long _pacedBytes;

    public override async ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        await PaceAsync(Written + source.Length, cancellationToken);
        return await base.WriteAsync(source, cancellationToken);
    }

    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        await PaceAsync(Written, cancellationToken);
        return await base.FlushAsync(cancellationToken);
    }

    private async ValueTask PaceAsync(long totalBytes, CancellationToken cancellationToken)
    {
        await throttle.PaceAsync(totalBytes - _pacedBytes, cancellationToken);
        _pacedBytes = totalBytes;
    }
}
