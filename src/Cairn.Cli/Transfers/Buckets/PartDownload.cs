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

    /// <summary>Opens a part, or the whole object if the number is null.</summary>
    public static Task<PartDownload> OpenAsync(
        ObjectSource source, int? partNumber, CancellationToken cancellationToken)
    {
        bool needsChecksum = partNumber is null && source.Verification != Verification.None;
        return RequestAsync(source, partNumber, needsChecksum ? [S3Checksum.Mode] : [], cancellationToken);
    }

    public static Task<PartDownload> OpenRangeAsync(
        ObjectSource source, (long Offset, long Length) range, CancellationToken cancellationToken)
    {
        string bytes = $"bytes={range.Offset}-{range.Offset + range.Length - 1}";
        return RequestAsync(source, partNumber: null, [new("range", bytes)], cancellationToken);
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

    private static async Task<PartDownload> RequestAsync(
        ObjectSource source,
        int? partNumber,
        KeyValuePair<string, string>[] headers,
        CancellationToken cancellationToken)
    {
        S3Object response = await source.RequestAsync(HttpMethod.Get, partNumber, headers, cancellationToken);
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
