using System.Net;
using Cairn.Primitives.Memory;

namespace Cairn.Client.S3;

/// <summary>The body of a request, sent in slices so that each slice counts as progress. It leaves a stream open.</summary>
internal sealed class WatchedUpload(S3Request request, StallWatch watch) : HttpContent
{
    /// <summary>Large enough for the cost of a write not to matter, and small enough for a link of a few KiB/s.</summary>
    private const int SliceBytes = 128 << 10;

    protected override bool TryComputeLength(out long length)
    {
        length = request.Stream is null ? request.Body.Length : request.StreamLength;
        return true;
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        if (request.Stream is not null)
        {
            await CopyStreamAsync(request.RewindStream(), stream, cancellationToken);
            return;
        }

        for (ReadOnlyMemory<byte> rest = request.Body; !rest.IsEmpty;)
        {
            int length = Math.Min(rest.Length, SliceBytes);
            watch.Stop();
            watch.Start();
            await stream.WriteAsync(rest[..length], cancellationToken);
            rest = rest[length..];
        }
    }

    private async Task CopyStreamAsync(Stream source, Stream target, CancellationToken cancellationToken)
    {
        using PooledBuffer<byte> buffer = BufferPool.Rent(SliceBytes);
        while (true)
        {
            watch.Stop();
            int length = await source.ReadAsync(buffer.Memory[..SliceBytes], cancellationToken);
            watch.Start();
            if (length == 0)
            {
                return;
            }

            await target.WriteAsync(buffer.Memory[..length], cancellationToken);
        }
    }
}
