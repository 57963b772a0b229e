using System.Collections.Concurrent;
using System.Net;
using Cairn.Primitives.Checksums;

namespace Cairn.Client.S3;

/// <summary>Uploads objects with a single PUT or in parts, and verifies what the server received.</summary>
/// <remarks>
/// Invariants: every body from memory carries Content-MD5, and the ETag of its response is compared with the bytes that
/// were sent. An object is created only after its source has ended without a failure and at the announced size.
/// If the headers of an object include x-amz-checksum-algorithm, each such body also carries that checksum.
/// Concurrency: any number of uploads can run at once.
/// Failure: a wrong ETag, checksum or size causes an <see cref="InvalidDataException"/>. A multipart upload that fails
/// or is canceled is aborted.
/// </remarks>
/// <param name="client">The client for the target server.</param>
/// <param name="bucket">The target bucket.</param>
/// <param name="getTimeout">
/// Returns the time limit for a request that carries the given number of bytes from memory. A request that exceeds it
/// causes an <see cref="OperationCanceledException"/>.
/// </param>
public sealed class Transfer(S3Client client, string bucket, Func<long, TimeSpan> getTimeout)
{
    /// <summary>The number of parts that S3 allows in one upload.</summary>
    public const int MaxParts = 10_000;

    /// <summary>
    /// An entry among the headers of an object that is not sent. It asks for a checksum that is left out if the server
    /// refuses it. Its value is an algorithm, optionally followed by a space and a checksum type.
    /// </summary>
    public const string PreferredChecksumHeader = "x-cairn-preferred-checksum";

    /// <summary>
    /// Above this size, an extra round trip costs less than streaming a body that the server rejects.
    /// </summary>
    private const long LargeStreamBytes = 1 << 20;

    /// <summary>This is short because the caller is waiting to report a failure, or to exit.</summary>
    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The preferred checksums that the server has refused, for each kind of request.</summary>
    private readonly ConcurrentDictionary<(UploadChecksum Checksum, string Operation), bool> _refused = [];

    /// <summary>Creates a transfer whose requests are limited only by the timeouts of the client.</summary>
    public Transfer(S3Client client, string bucket)
        : this(client, bucket, _ => Timeout.InfiniteTimeSpan)
    {
    }

    /// <summary>Whether cancellation aborts a multipart upload. Turn it off if cancellation must not wait.</summary>
    public bool AbortsWhenCanceled { get; init; } = true;

    /// <summary>Whether to accept an ETag that is not as long as an MD5 digest, and rely on Content-MD5.</summary>
    public bool AcceptsOtherETags { get; init; }

    /// <summary>Receives a sentence, on any thread, if an upload may remain open or a checksum is left out.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>Returns the preferred part size, unless the object is smaller or needs too many parts.</summary>
    public static int ComputePartBytes(long sizeBytes, int preferredBytes) =>
        (int)Math.Min(sizeBytes, Math.Max(preferredBytes, (sizeBytes / MaxParts) + 1));

    /// <summary>
    /// Uploads one object, one part at a time. If the first part holds all of it, a single PUT is used.
    /// </summary>
    /// <param name="key">The key of the object.</param>
    /// <param name="headers">The headers of the object, such as metadata, with names in lower case.</param>
    /// <param name="sizeBytes">The total size of the parts.</param>
    /// <param name="parts">
    /// The content, already divided into parts. All parts can use the same buffer, but not a pooled one, because a
    /// request that was abandoned may still read it. The time that it takes to produce a part is not limited.
    /// </param>
    /// <param name="cancellationToken">Ends the upload. The object may or may not exist afterwards.</param>
    public async Task SendAsync(
        string key,
        IEnumerable<KeyValuePair<string, string>> headers,
        long sizeBytes,
        IAsyncEnumerable<ReadOnlyMemory<byte>> parts,
        CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<ReadOnlyMemory<byte>> source = parts.GetAsyncEnumerator(cancellationToken);
        bool hasPart = await source.MoveNextAsync();
        ReadOnlyMemory<byte> first = hasPart ? source.Current : ReadOnlyMemory<byte>.Empty;

        // Only a multipart upload can have a composite checksum.
        bool isComposite = hasPart && UploadChecksum.Extract(headers, out _)?.Type == S3Checksum.Composite;
        if (isComposite || (first.Length > 0 && first.Length < sizeBytes))
        {
            await SendMultipartAsync(
                new UploadRequest(key, headers),
                first.Length,
                upload => SendPartsAsync(upload, sizeBytes, source, cancellationToken),
                cancellationToken);
            return;
        }

        // The source is read to its end before the PUT, because it may report damage only there.
        if (first.Length != sizeBytes || await source.MoveNextAsync())
        {
            throw WrongSize(sizeBytes);
        }

        await PutAsync(key, headers, first, md5: null, cancellationToken);
    }

    /// <summary>Uploads one object from a stream, which is read once. Only the server verifies it.</summary>
    /// <param name="request">The object. Its headers should include its Content-MD5 or the value of a checksum.</param>
    /// <param name="content">The content, which the request disposes.</param>
    /// <param name="sizeBytes">The size of the content.</param>
    /// <param name="cancellationToken">Ends the upload. The object may or may not exist afterwards.</param>
    public async Task PutStreamAsync(
        UploadRequest request, Stream content, long sizeBytes, CancellationToken cancellationToken)
    {
        S3Request put = BuildStreamPut(request.Key, content, sizeBytes)
            .With("versionId", request.VersionId).WithHeaders(request.Headers);
        using HttpResponseMessage response = await client.SendRequestAsync(put, cancellationToken);
    }

    /// <summary>Sends a part from a stream, which is read once and disposed. The caller verifies the ETag.</summary>
    public async Task<SentPart> SendStreamPartAsync(
        OpenUpload upload, int number, Stream content, long sizeBytes, CancellationToken cancellationToken)
    {
        S3Request put =
            S3Client.WithPart(BuildStreamPut(upload.Address.Key, content, sizeBytes), upload.Address, number);
        using HttpResponseMessage response = await client.SendRequestAsync(put, cancellationToken);
        return S3Client.DescribePart(response, number);
    }

    /// <summary>Creates an upload and has its parts sent. Then completes it, or aborts it on failure.</summary>
    /// <param name="request">The object.</param>
    /// <param name="partBytes">The size of a typical part. The completion may take as long as such a part.</param>
    /// <param name="sendParts">Sends all parts and returns them in order. It throws to prevent the completion.</param>
    /// <param name="cancellationToken">Ends the upload. The object may or may not exist afterwards.</param>
    public async Task SendMultipartAsync(
        UploadRequest request,
        long partBytes,
        Func<OpenUpload, Task<List<SentPart>>> sendParts,
        CancellationToken cancellationToken)
    {
        UploadChecksum? checksum = UploadChecksum.Extract(request.Headers, out var headers);

        // AWS and Cairn add this checksum unasked. Other servers may refuse it too late, at the completion.
        if (checksum is { IsRequired: false, Kind.Algorithm: ChecksumAlgorithm.Crc64Nvme })
        {
            checksum = null;
        }

        // S3 checks the condition of a multipart upload at its completion.
        KeyValuePair<string, string>[] conditions = [.. headers.Where(header => header.Key == "if-none-match")];
        request = request with
        {
            Headers = headers.Except(conditions),
            CompletionHeaders = [.. request.CompletionHeaders, .. conditions],
        };
        OpenUpload upload = await OfferAsync(
            checksum, "CreateMultipartUpload", offered => CreateAsync(request, offered, cancellationToken));
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            List<SentPart> parts = await sendParts(upload);
            using CancellationTokenSource limit = StartTimeout(partBytes, cancellationToken);
            await client.CompleteUploadAsync(upload.Address, parts, request.CompletionHeaders, limit.Token);
        }
        catch (Exception) when (AbortsWhenCanceled || !cancellationToken.IsCancellationRequested)
        {
            await TryAbortAsync(upload.Address);
            throw;
        }
    }

    internal static InvalidDataException WrongSize(long sizeBytes) =>
        new($"the source did not deliver exactly {sizeBytes} bytes");

    internal Task PutAsync(
        string key,
        IEnumerable<KeyValuePair<string, string>> headers,
        ReadOnlyMemory<byte> content,
        byte[]? md5,
        CancellationToken cancellationToken)
    {
        UploadChecksum? checksum = UploadChecksum.Extract(headers, out var others);
        return OfferAsync(checksum, "PutObject", offered => SendBodyAsync(
            S3Client.PutRequestOf(bucket, key, content, others), number: 1, md5, offered, cancellationToken));
    }

    internal Task<SentPart> SendPartAsync(
        OpenUpload upload,
        int number,
        ReadOnlyMemory<byte> content,
        byte[]? md5,
        CancellationToken cancellationToken) =>
        OfferAsync(upload.Checksum, "UploadPart", offered => SendBodyAsync(
            S3Client.PartRequestOf(upload.Address, number, content), number, md5, offered, cancellationToken));

    private S3Request BuildStreamPut(string key, Stream content, long sizeBytes) => new(HttpMethod.Put, bucket, key)
    {
        Stream = content,
        StreamLength = sizeBytes,
        ExpectsContinue = sizeBytes > LargeStreamBytes,
    };

    /// <summary>Sends a request with a checksum, and again without it if the server refuses a preferred one.</summary>
    private async Task<T> OfferAsync<T>(UploadChecksum? checksum, string operation, Func<UploadChecksum?, Task<T>> send)
    {
        if (checksum is null || _refused.ContainsKey((checksum, operation)))
        {
            return await send(null);
        }

        try
        {
            return await send(checksum);
        }
        catch (S3Exception refusal) when (!checksum.IsRequired && S3Checksum.MayBeUnsupported(refusal))
        {
            T result = await send(null);
            if (_refused.TryAdd((checksum, operation), true))
            {
                Warn?.Invoke(
                    $"The target refuses {checksum.Kind.Name} checksums in {operation}, so they are left out.");
            }

            return result;
        }
    }

    private async Task<OpenUpload> CreateAsync(
        UploadRequest request, UploadChecksum? checksum, CancellationToken cancellationToken)
    {
        // The abort needs the ID from the response, so cancellation gives the response some time to arrive.
        cancellationToken.ThrowIfCancellationRequested();
        using CancellationTokenSource grace = new();
        using CancellationTokenRegistration stop =
            cancellationToken.Register(() => grace.CancelAfter(AbortsWhenCanceled ? AbortTimeout : TimeSpan.Zero));
        using CancellationTokenSource limit = StartTimeout(0, grace.Token);
        S3Request create = new S3Request(HttpMethod.Post, bucket, request.Key).With("versionId", request.VersionId)
            .WithHeaders(request.Headers).WithHeaders(checksum?.Announce() ?? []);
        try
        {
            return new OpenUpload(await client.CreateUploadAsync(create, limit.Token), checksum);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            WarnOfOpenUpload(request.Key, "the server did not respond");
            throw new OperationCanceledException(cancellationToken);
        }
    }

    private async Task TryAbortAsync(S3Upload upload)
    {
        using CancellationTokenSource limit = new(AbortTimeout);
        Task abort = client.AbortUploadAsync(upload, limit.Token);

        // WhenAny ignores a failure of the abort, so that the caller sees the original failure.
        await Task.WhenAny(abort);
        Exception? failure = abort.Exception?.InnerException;
        if (!abort.IsCompletedSuccessfully && failure is not S3Exception { Status: HttpStatusCode.NotFound })
        {
            WarnOfOpenUpload(upload.Key, failure?.Message ?? "the server did not respond");
        }
    }

    private void WarnOfOpenUpload(string key, string cause) => Warn?.Invoke(
        $"A multipart upload of {bucket}/{key} may remain open ({cause}). "
        + "A lifecycle rule with AbortIncompleteMultipartUpload removes such uploads.");

    private async Task<SentPart> SendBodyAsync(
        S3Request request, int number, byte[]? md5, UploadChecksum? checksum, CancellationToken cancellationToken)
    {
        request.BodyMd5 = md5;
        string? value = checksum?.AddTo(request);
        using CancellationTokenSource limit = StartTimeout(request.Body.Length, cancellationToken);
        using HttpResponseMessage response = await client.SendVerifiedAsync(request, AcceptsOtherETags, limit.Token);
        SentPart part = S3Client.DescribePart(response, number);
        if (checksum is null || !response.Headers.TryGetValues(checksum.Kind.Header, out IEnumerable<string>? returned))
        {
            return part;
        }

        if (returned.First() != value)
        {
            throw new InvalidDataException(
                $"the server returned the {checksum.Kind.Name} checksum {returned.First()} instead of {value}");
        }

        return part with { Checksum = new S3Checksum(checksum.Kind, value, IsComposite: false) };
    }

    /// <summary>Sends the current part of the source and all later ones.</summary>
    private async Task<List<SentPart>> SendPartsAsync(
        OpenUpload upload,
        long sizeBytes,
        IAsyncEnumerator<ReadOnlyMemory<byte>> source,
        CancellationToken cancellationToken)
    {
        long sentBytes = 0;
        List<SentPart> parts = [];
        do
        {
            parts.Add(await SendPartAsync(upload, parts.Count + 1, source.Current, md5: null, cancellationToken));
            sentBytes += source.Current.Length;
        }
        while (await source.MoveNextAsync());

        if (sentBytes != sizeBytes)
        {
            throw WrongSize(sizeBytes);
        }

        return parts;
    }

    private CancellationTokenSource StartTimeout(long bytes, CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(getTimeout(bytes));
        return limit;
    }
}
