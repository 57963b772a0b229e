using System.Globalization;
using System.Net.Http.Headers;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads an object, a part or a range. If the connection breaks or stalls, it requests the remaining bytes.</summary>
/// <remarks>Invariants: all bytes come from responses with the same ETag, so they belong to one version of the object.</remarks>
internal sealed class PartDownload : IDisposable
{
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    private readonly long _end;
    private long _position;

    private PartDownload(S3Location location, string key, S3Object response)
    {
        (Location, Key, Response) = (location, key, response);
        (Offset, _end, ObjectSize) = ParseRange(response);
        _position = Offset;
        ETag = ParseETag(response);
    }

    public S3Location Location { get; }

    public string Key { get; }

    public S3Object Response { get; private set; }

    /// <summary>The ETag of the whole object, without quotes.</summary>
    public string ETag { get; }

    public long Offset { get; }

    public long Length => _end - Offset;

    public long ObjectSize { get; }

    /// <summary>Opens a part, or the whole object if the number is null. If an ETag is given, the object must still have it.</summary>
    public static Task<PartDownload> OpenAsync(
        S3Location location, string key, int? partNumber, string? eTag, CancellationToken cancellationToken) =>
        RequestAsync(location, key, partNumber, eTag is null ? [] : [IfMatch(eTag)], cancellationToken);

    public static Task<PartDownload> OpenRangeAsync(
        S3Location location, string key, string eTag, (long Offset, long Length) range, CancellationToken cancellationToken)
    {
        string bytes = $"bytes={range.Offset}-{range.Offset + range.Length - 1}";
        return RequestAsync(location, key, partNumber: null, [IfMatch(eTag), new("range", bytes)], cancellationToken);
    }

    /// <inheritdoc cref="BufferFill"/>
    public async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int wanted = (int)Math.Min(buffer.Length, _end - _position);
        for (int filled = 0, failures = 0; filled < wanted;)
        {
            try
            {
                int length = await ReadAsync(buffer[filled..wanted], cancellationToken);
                filled += length > 0 ? length : throw new EndOfStreamException("the response ended early");
                _position += length;
                failures = 0;
            }
            catch (Exception failure) when (failure is IOException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested && ++failures < EndpointOptions.MaxAttempts)
            {
                await ResumeAsync(cancellationToken);
            }
        }

        return wanted;
    }

    public void Dispose() => Response.Dispose();

    private static KeyValuePair<string, string> IfMatch(string eTag) => new("if-match", $"\"{eTag.Trim('"')}\"");

    private static async Task<PartDownload> RequestAsync(
        S3Location location, string key, int? partNumber, KeyValuePair<string, string>[] headers, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);
        S3Object response = await location.Client.GetPartAsync(location.Bucket, key, partNumber, headers, limit.Token);
        try
        {
            return new PartDownload(location, key, response);
        }
        catch (InvalidDataException)
        {
            response.Dispose();
            throw;
        }
    }

    private static string ParseETag(S3Object response) => response.FindHeader("etag")?.Trim('"') ?? "";

    private static (long Offset, long End, long ObjectSize) ParseRange(S3Object response)
    {
        if (!long.TryParse(response.FindHeader("content-length"), NumberStyles.None, CultureInfo.InvariantCulture, out long length))
        {
            throw new InvalidDataException("the response has no Content-Length; bypass any proxy that rewrites responses");
        }

        return ContentRangeHeaderValue.TryParse(response.FindHeader("content-range"), out ContentRangeHeaderValue? range)
            && range is { From: { } offset, Length: { } objectSize }
            ? (offset, offset + length, objectSize)
            : (0, length, length);
    }

    private async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        ValueTask<int> read = Response.Content.ReadAsync(buffer, limit.Token);
        if (!read.IsCompleted)
        {
            limit.CancelAfter(StallTimeout);
        }

        return await read;
    }

    private async Task ResumeAsync(CancellationToken cancellationToken)
    {
        Response.Dispose();
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);
        Response = await Location.Client.GetObjectAsync(Location.Bucket, Key, (_position, _end - 1), limit.Token);
        if (ETag.Length == 0 || ParseETag(Response) != ETag || ParseRange(Response) != (_position, _end, ObjectSize))
        {
            throw new InvalidDataException("the download was interrupted and the object may have been replaced; run the command again");
        }
    }
}
