using System.Globalization;
using System.Net.Http.Headers;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads the response for an object, a part or a range.</summary>
internal sealed class PartDownload : IDisposable
{
    private long _readBytes;

    private PartDownload(ObjectSource source, S3Object response)
    {
        Source = source;
        Response = response;
        (Offset, Length, ObjectSize) = ParseRange(response);
        ETag = response.FindHeader("etag")?.Trim('"') ?? "";
    }

    public ObjectSource Source { get; }

    public S3Object Response { get; }

    /// <summary>The ETag of the whole object, without quotes.</summary>
    public string ETag { get; }

    public long Offset { get; }

    public long Length { get; }

    public long ObjectSize { get; }

    public static async Task<PartDownload> OpenWholeAsync(ObjectSource source, CancellationToken cancellationToken) =>
        Adopt(source, await source.RequestWholeAsync(HttpMethod.Get, cancellationToken));

    public static async Task<PartDownload> OpenAsync(
        ObjectSource source, int partNumber, CancellationToken cancellationToken) =>
        Adopt(source, await source.RequestAsync(HttpMethod.Get, partNumber, [], cancellationToken));

    public static async Task<PartDownload> OpenRangeAsync(
        ObjectSource source, (long Offset, long Length) range, CancellationToken cancellationToken)
    {
        KeyValuePair<string, string> header = new("range", $"bytes={range.Offset}-{range.Offset + range.Length - 1}");
        return Adopt(source, await source.RequestAsync(HttpMethod.Get, partNumber: null, [header], cancellationToken));
    }

    /// <inheritdoc cref="BufferFill"/>
    public async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int wanted = (int)Math.Min(buffer.Length, Length - _readBytes);
        await Response.Content.ReadExactlyAsync(buffer[..wanted], cancellationToken);
        _readBytes += wanted;
        return wanted;
    }

    public void Dispose() => Response.Dispose();

    private static PartDownload Adopt(ObjectSource source, S3Object response)
    {
        try
        {
            return new PartDownload(source, response);
        }
        catch (InvalidDataException)
        {
            response.Dispose();
            throw;
        }
    }

    private static (long Offset, long Length, long ObjectSize) ParseRange(S3Object response)
    {
        string? text = response.FindHeader("content-length");
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long length))
        {
            throw new InvalidDataException("the response has no Content-Length; bypass any proxy that rewrites responses");
        }

        return ContentRangeHeaderValue.TryParse(response.FindHeader("content-range"), out ContentRangeHeaderValue? range)
            && range is { From: { } offset, Length: { } objectSize }
            ? (offset, length, objectSize)
            : (0, length, length);
    }
}
