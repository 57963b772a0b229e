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

    private PartDownload(ObjectSource source, S3Object response)
    {
        Source = source;
        Response = response;
        (Offset, _end, ObjectSize) = ParseRange(response);
        _position = Offset;
        ETag = ParseETag(response);
    }

    public ObjectSource Source { get; }

    public S3Object Response { get; private set; }

    /// <summary>The ETag of the whole object, without quotes.</summary>
    public string ETag { get; }

    public long Offset { get; }

    public long Length => _end - Offset;

    public long ObjectSize { get; }

    /// <summary>Opens a part, or the whole object if the number is null.</summary>
    public static Task<PartDownload> OpenAsync(ObjectSource source, int? partNumber, CancellationToken cancellationToken)
    {
        bool needsChecksum = partNumber is null && source.Verification != Verification.None;
        return RequestAsync(source, partNumber, needsChecksum ? [S3Checksum.Mode] : [], cancellationToken);
    }

    public static Task<PartDownload> OpenRangeAsync(
        ObjectSource source, (long Offset, long Length) range, CancellationToken cancellationToken) =>
        RequestAsync(source, partNumber: null, [RangeOf(range.Offset, range.Offset + range.Length)], cancellationToken);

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

    private static KeyValuePair<string, string> RangeOf(long offset, long end) => new("range", $"bytes={offset}-{end - 1}");

    private static async Task<PartDownload> RequestAsync(
        ObjectSource source, int? partNumber, KeyValuePair<string, string>[] headers, CancellationToken cancellationToken)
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
        Response = await Source.RequestAsync(HttpMethod.Get, partNumber: null, [RangeOf(_position, _end)], cancellationToken);
        if (ETag.Length == 0 || ParseETag(Response) != ETag || ParseRange(Response) != (_position, _end, ObjectSize))
        {
            throw new InvalidDataException("the download was interrupted and the object may have been replaced; run the command again");
        }
    }
}
