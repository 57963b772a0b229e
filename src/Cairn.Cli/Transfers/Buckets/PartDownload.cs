using System.Globalization;
using System.Net.Http.Headers;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads a whole object or one of its parts. If the connection breaks or stalls, it requests the remaining bytes.</summary>
/// <remarks>Invariants: all bytes come from responses with the same ETag, so they belong to one version of the object.</remarks>
internal sealed class PartDownload : IDisposable
{
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    private readonly S3Location _location;
    private readonly string _key;
    private readonly long _end;
    private long _position;

    private PartDownload(S3Location location, string key, S3Object response)
    {
        (_location, _key, Response) = (location, key, response);
        (Offset, _end, ObjectSize) = ParseRange(response);
        _position = Offset;
        ETag = ParseETag(response);
    }

    public S3Object Response { get; private set; }

    /// <summary>The ETag of the whole object, without quotes.</summary>
    public string ETag { get; }

    public long Offset { get; }

    public long Length => _end - Offset;

    public long ObjectSize { get; }

    /// <summary>Opens a part, or the whole object if the number is null. If an ETag is given, the object must still have it.</summary>
    public static async Task<PartDownload> OpenAsync(
        S3Location location, string key, int? partNumber, string? eTag, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);
        S3Object response = await location.Client.GetPartAsync(
            location.Bucket, key, partNumber, eTag is null ? [] : [new("if-match", $"\"{eTag}\"")], limit.Token);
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
        Response = await _location.Client.GetObjectAsync(_location.Bucket, _key, (_position, _end - 1), limit.Token);
        if (ETag.Length == 0 || ParseETag(Response) != ETag || ParseRange(Response) != (_position, _end, ObjectSize))
        {
            throw new InvalidDataException("the download was interrupted and the object may have been replaced; run the command again");
        }
    }
}
