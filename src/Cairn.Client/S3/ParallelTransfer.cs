using System.Collections.Concurrent;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Memory;

namespace Cairn.Client.S3;

/// <summary>Fills a buffer with the next bytes of a source.</summary>
/// <returns>The number of bytes, which is less than the length of the buffer only at the end of the source.</returns>
public delegate ValueTask<int> BufferFill(Memory<byte> buffer, CancellationToken cancellationToken);

/// <summary>Uploads objects with the guarantees of a <see cref="Transfer"/>, but sends several parts at once.</summary>
/// <remarks>
/// Purpose: it divides a source into parts itself, so the size of the source does not have to be known.
/// Invariants: the signature of a request covers its Content-MD5 instead of a SHA-256 digest, so both sides hash the content only once.
/// Concurrency: any number of uploads can run at once. Each source is read by one call at a time, in order.
/// Failure: the buffer of a failed request is left to the garbage collector, because the request may still read it.
/// </remarks>
/// <param name="transfer">Sends the requests.</param>
/// <param name="maxBuffers">The number of buffers larger than 1 MiB that all uploads may hold together.</param>
/// <param name="onSent">Called on any thread with the number of bytes in each request that the server has accepted.</param>
public sealed class ParallelTransfer(Transfer transfer, int maxBuffers, Action<long> onSent) : IDisposable
{
    /// <summary>The AWS CLI uses the same part size, so both tools give a file the same ETag.</summary>
    public const int PartBytes = 8 << 20;

    private const int MaxSmallBytes = 1 << 20;

    /// <summary>An upload with very large parts sends fewer of them at once, to stay near this much memory.</summary>
    private const int MaxUploadBytes = 512 << 20;

    /// <summary>The parts of a source of unknown size double after this many, which allows more than 1 TiB.</summary>
    private const int PartsPerDoubling = 1500;

    private readonly SemaphoreSlim _buffers = new(maxBuffers);
    private readonly Md5Combiner _hashes = new();

    public void Dispose() => _buffers.Dispose();

    /// <summary>Uploads one object.</summary>
    /// <param name="key">The key of the object.</param>
    /// <param name="headers">The headers of the object, with names in lower case.</param>
    /// <param name="sizeBytes">The size of the source, or null if it is unknown.</param>
    /// <param name="fill">Reads the source. The object is created only after the source has reported its end.</param>
    /// <param name="cancellationToken">Ends the upload. The object may or may not exist afterwards.</param>
    public async Task SendAsync(
        string key,
        IEnumerable<KeyValuePair<string, string>> headers,
        long? sizeBytes,
        BufferFill fill,
        CancellationToken cancellationToken)
    {
        if (sizeBytes < PartBytes)
        {
            await SendWholeAsync(key, headers, (int)sizeBytes, fill, cancellationToken);
            return;
        }

        // Only the first part shows whether a source of unknown size needs a multipart upload.
        Memory<byte> first = sizeBytes is null ? new byte[PartBytes] : default;
        if (sizeBytes is null && await fill(first, cancellationToken) is < PartBytes and var length)
        {
            await SendAsync(transfer.BuildPut(key, first[..length], headers), cancellationToken);
            return;
        }

        await transfer.SendMultipartAsync(
            key, headers, PartBytes, upload => SendPartsAsync(upload, sizeBytes, first, fill, cancellationToken), cancellationToken);
    }

    private static int ComputePartBytes(long? sizeBytes, int earlierParts) =>
        sizeBytes is { } size ? Transfer.ComputePartBytes(size, PartBytes) : PartBytes << (earlierParts / PartsPerDoubling);

    private async Task SendWholeAsync(
        string key, IEnumerable<KeyValuePair<string, string>> headers, int sizeBytes, BufferFill fill, CancellationToken cancellationToken)
    {
        bool isLarge = sizeBytes > MaxSmallBytes;
        await (isLarge ? _buffers.WaitAsync(cancellationToken) : Task.CompletedTask);
        try
        {
            // Asking for one more byte takes the source to its end, where it may report damage.
            PooledBuffer<byte> buffer = BufferPool.Rent(sizeBytes + 1);
            if (await fill(buffer.Memory[..(sizeBytes + 1)], cancellationToken) != sizeBytes)
            {
                throw Transfer.WrongSize(sizeBytes);
            }

            await SendAsync(transfer.BuildPut(key, buffer.Memory[..sizeBytes], headers), cancellationToken);
            buffer.Dispose();
        }
        finally
        {
            if (isLarge)
            {
                _buffers.Release();
            }
        }
    }

    private async Task<List<string>> SendPartsAsync(
        S3Upload upload, long? sizeBytes, ReadOnlyMemory<byte> first, BufferFill fill, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<int, string> eTags = [];
        if (!first.IsEmpty)
        {
            eTags[1] = await SendAsync(S3Client.PartRequestOf(upload, 1, first), cancellationToken);
        }

        using SemaphoreSlim reading = new(1);
        (int parts, long readBytes, bool hasEnded) = (eTags.Count, first.Length, false);
        ParallelOptions options = new() { MaxDegreeOfParallelism = maxBuffers, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, maxBuffers, options, async (sender, token) =>
        {
            while (!hasEnded && (long)sender * ComputePartBytes(sizeBytes, parts) < MaxUploadBytes)
            {
                await _buffers.WaitAsync(token);
                try
                {
                    await SendNextAsync(token);
                }
                finally
                {
                    _buffers.Release();
                }
            }
        });
        return sizeBytes is { } expected && expected != readBytes
            ? throw Transfer.WrongSize(expected)
            : [.. Enumerable.Range(1, parts).Select(number => eTags[number])];

        async Task SendNextAsync(CancellationToken token)
        {
            // If the source fails, the semaphore stays taken. The other senders are then canceled without reading from it again.
            await reading.WaitAsync(token);
            int partBytes = ComputePartBytes(sizeBytes, parts);
            PooledBuffer<byte>? buffer = hasEnded ? null : BufferPool.Rent(partBytes);
            Memory<byte> part = buffer is null ? default : buffer.Memory[..await fill(buffer.Memory[..partBytes], token)];
            hasEnded = part.Length < partBytes;
            readBytes += part.Length;
            int number = part.IsEmpty ? 0 : ++parts;
            reading.Release();
            if (number > 0)
            {
                eTags[number] = await SendAsync(S3Client.PartRequestOf(upload, number, part), token);
            }

            buffer?.Dispose();
        }
    }

    private async Task<string> SendAsync(S3Request request, CancellationToken cancellationToken)
    {
        request.BodyMd5 = new byte[Md5.DigestSize];
        if (request.Body.Length <= MaxSmallBytes)
        {
            Md5.HashData(request.Body.Span, request.BodyMd5);
        }
        else
        {
            using Md5Stream hash = _hashes.OpenStream();
            for (int offset = 0; offset < request.Body.Length; offset += MaxSmallBytes)
            {
                await hash.AppendAsync(request.Body.Slice(offset, Math.Min(MaxSmallBytes, request.Body.Length - offset)));
            }

            hash.WriteDigest(request.BodyMd5);
        }

        string eTag = await transfer.SendVerifiedAsync(request, cancellationToken);
        onSent(request.Body.Length);
        return eTag;
    }
}
