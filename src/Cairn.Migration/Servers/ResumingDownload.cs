using Cairn.Migration.Sources;

namespace Cairn.Migration.Servers;

/// <summary>The content of a version. If the connection breaks or stalls, a range request continues at the same byte.</summary>
internal sealed class ResumingDownload(ServerVersion version) : ForwardStream
{
    /// <summary>The number of connections in a row that may fail without delivering a byte.</summary>
    private const int MaxAttempts = 3;

    private HttpResponseMessage? _response;
    private long _offset;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (int attempt = 1; _offset < version.Size && !buffer.IsEmpty; attempt++)
        {
            HttpContent content = _response?.Content ?? await ConnectAsync(cancellationToken);
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(ServerReader.Timeout);
            try
            {
                int read = await (await content.ReadAsStreamAsync(timeout.Token)).ReadAsync(buffer, timeout.Token);
                _offset += read;
                return read > 0 ? read : throw new EndOfStreamException();
            }
            catch (Exception failure) when (failure is IOException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                _response!.Dispose();
                _response = null;
                if (attempt == MaxAttempts)
                {
                    throw new IOException($"The download keeps failing after {_offset} of {version.Size} bytes.", failure);
                }
            }
        }

        return 0;
    }

    protected override void Dispose(bool disposing)
    {
        _response?.Dispose();
        base.Dispose(disposing);
    }

    private async Task<HttpContent> ConnectAsync(CancellationToken cancellationToken)
    {
        _response = await version.DownloadAsync(_offset, cancellationToken);
        HttpContent content = _response.Content;
        return (content.Headers.ContentRange?.From ?? 0) != _offset
            || (content.Headers.ContentLength is { } length && length != version.Size - _offset)
                ? throw new IOException($"The server did not send the requested bytes, from offset {_offset} to {version.Size}.")
                : content;
    }
}
