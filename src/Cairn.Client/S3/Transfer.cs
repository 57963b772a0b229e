namespace Cairn.Client.S3;

/// <summary>Uploads objects to a bucket, with a single PUT or as a multipart upload, and verifies what the server received.</summary>
/// <remarks>
/// Invariants: every PUT and every part carries Content-MD5, and the ETag of its response is compared with the bytes that were sent.
/// An object is created only after its source has ended without a failure and at the announced size.
/// Concurrency: any number of uploads can run at once. Each sends one part at a time.
/// Failure: a wrong ETag or size causes an <see cref="InvalidDataException"/>, and a timeout an
/// <see cref="OperationCanceledException"/>. A multipart upload that fails is aborted.
/// </remarks>
/// <param name="client">The client for the target server.</param>
/// <param name="bucket">The target bucket.</param>
/// <param name="getTimeout">Returns the time limit for a request that carries the given number of bytes.</param>
public sealed class Transfer(S3Client client, string bucket, Func<long, TimeSpan> getTimeout)
{
    /// <summary>The number of parts that S3 allows in one upload.</summary>
    public const int MaxParts = 10_000;

    /// <summary>This is short because the caller is waiting to report a failure, or to exit.</summary>
    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Whether cancellation also aborts a multipart upload. Turn it off if cancellation must not wait for the server.</summary>
    public bool AbortsWhenCanceled { get; init; } = true;

    /// <summary>Whether to accept an ETag that does not have the length of an MD5 digest, and rely on Content-MD5 instead.</summary>
    public bool AcceptsOtherETags { get; init; }

    /// <summary>Returns the part size for an object: the preferred size, unless the object is smaller or needs too many parts.</summary>
    public static int ComputePartBytes(long sizeBytes, int preferredBytes) =>
        (int)Math.Min(sizeBytes, Math.Max(preferredBytes, (sizeBytes / MaxParts) + 1));

    /// <summary>Uploads one object. If the first part holds all of it, a single PUT is used.</summary>
    /// <param name="key">The key of the object.</param>
    /// <param name="headers">The headers of the object, such as metadata, with names in lower case.</param>
    /// <param name="sizeBytes">The total size of the parts.</param>
    /// <param name="parts">
    /// The content, already divided into parts. All parts can use the same buffer, but not a pooled one, because a request that was
    /// abandoned may still read it. The time that it takes to produce a part is not limited.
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
        int firstBytes = await source.MoveNextAsync() ? source.Current.Length : 0;
        if (firstBytes > 0 && firstBytes < sizeBytes)
        {
            await SendMultipartAsync(
                key, headers, firstBytes, upload => SendPartsAsync(upload, sizeBytes, source, cancellationToken), cancellationToken);
            return;
        }

        // The source is read to its end before the PUT, because it may report damage only there.
        ReadOnlyMemory<byte> content = firstBytes == 0 ? ReadOnlyMemory<byte>.Empty : source.Current;
        if (firstBytes != sizeBytes || await source.MoveNextAsync())
        {
            throw WrongSize(sizeBytes);
        }

        await SendVerifiedAsync(BuildPut(key, content, headers), cancellationToken);
    }

    internal static InvalidDataException WrongSize(long sizeBytes) => new($"the source did not deliver exactly {sizeBytes} bytes");

    internal S3Request BuildPut(string key, ReadOnlyMemory<byte> content, IEnumerable<KeyValuePair<string, string>> headers) =>
        S3Client.PutRequestOf(bucket, key, content, headers);

    internal async Task<string> SendVerifiedAsync(S3Request request, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = StartTimeout(request.Body.Length, cancellationToken);
        return await client.SendVerifiedAsync(request, AcceptsOtherETags, limit.Token);
    }

    /// <summary>Creates an upload and has its parts sent. Then completes it with their ETags, or aborts it on failure.</summary>
    internal async Task SendMultipartAsync(
        string key,
        IEnumerable<KeyValuePair<string, string>> headers,
        int partBytes,
        Func<S3Upload, Task<List<string>>> sendParts,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource createLimit = StartTimeout(0, cancellationToken);
        S3Upload upload = await client.CreateUploadAsync(bucket, key, headers, createLimit.Token);
        try
        {
            List<string> eTags = await sendParts(upload);

            // Some servers need time to join the parts, so this request may take as long as a part.
            using CancellationTokenSource completeLimit = StartTimeout(partBytes, cancellationToken);
            await client.CompleteUploadAsync(upload, eTags, completeLimit.Token);
        }
        catch (Exception) when (AbortsWhenCanceled || !cancellationToken.IsCancellationRequested)
        {
            // WhenAny ignores a failure of the abort, so that the caller sees the original failure.
            using CancellationTokenSource abortLimit = new(AbortTimeout);
            await Task.WhenAny(client.AbortUploadAsync(upload, abortLimit.Token));
            throw;
        }
    }

    /// <summary>Sends the current part of the source and all later ones.</summary>
    private async Task<List<string>> SendPartsAsync(
        S3Upload upload, long sizeBytes, IAsyncEnumerator<ReadOnlyMemory<byte>> source, CancellationToken cancellationToken)
    {
        long sentBytes = 0;
        List<string> eTags = [];
        do
        {
            eTags.Add(await SendVerifiedAsync(S3Client.PartRequestOf(upload, eTags.Count + 1, source.Current), cancellationToken));
            sentBytes += source.Current.Length;
        }
        while (await source.MoveNextAsync());

        return sentBytes == sizeBytes ? eTags : throw WrongSize(sizeBytes);
    }

    private CancellationTokenSource StartTimeout(long bytes, CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(getTimeout(bytes));
        return limit;
    }
}
