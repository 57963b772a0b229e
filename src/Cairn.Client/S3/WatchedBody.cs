namespace Cairn.Client.S3;

/// <summary>The body of a response. A read fails with an <see cref="HttpIOException"/> if the server stalls.</summary>
internal sealed class WatchedBody(Stream body, StallWatch watch) : ResponseBody
{
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<int>(cancellationToken);
        }

        ValueTask<int> read = body.ReadAsync(buffer, watch.Token);
        return read.IsCompletedSuccessfully ? read : WaitAsync(read, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        body.Dispose();
        watch.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<int> WaitAsync(ValueTask<int> read, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration link = watch.Link(cancellationToken);
        watch.Start();
        try
        {
            int length = await read;
            watch.Stop();
            return length;
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            TimeoutException stall = watch.DescribeStall();
            throw new HttpIOException(HttpRequestError.ConnectionError, stall.Message, stall);
        }
    }
}
