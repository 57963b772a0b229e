using System.Collections.Concurrent;
using System.Numerics;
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

    /// <summary>Parts of this size allow a source of unknown size to exceed 1 TiB.</summary>
    private const int MaxStreamPartBytes = 128 << 20;

    /// <summary>Larger parts of a source of unknown size would not fit into an array.</summary>
    private const int MaxExpectedPartBytes = 1 << 30;

    /// <summary>One large part of a source of unknown size is read while the other is sent.</summary>
    private const int LargeStreamSenders = 2;

    private readonly SemaphoreSlim _buffers = new(maxBuffers);
    private readonly Md5Combiner _hashes = new();

    /// <summary>
    /// An estimate in bytes for sources of unknown size, or null. They can be at least twice as large.
    /// </summary>
    public long? ExpectedBytes { get; init; }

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
        if (sizeBytes is not { } size)
        {
            await SendUnknownAsync(key, headers, fill, cancellationToken);
            return;
        }

        if (size < PartBytes)
        {
            await SendWholeAsync(key, headers, (int)size, fill, cancellationToken);
            return;
        }

        await transfer.SendMultipartAsync(
            new UploadRequest(key, headers), PartBytes, SendKnownAsync, cancellationToken);

        async Task<List<SentPart>> SendKnownAsync(OpenUpload upload)
        {
            using PartReader reader = new(fill, Transfer.ComputePartBytes(size, PartBytes));
            List<SentPart> parts = await SendPartsAsync(upload, reader, maxBuffers, cancellationToken);
            if (reader.ReadBytes != size)
            {
                throw Transfer.WrongSize(size);
            }

            return parts;
        }
    }

    /// <summary>Returns the part size for a long source of unknown size.</summary>
    /// <param name="expectedBytes">The caller's estimate, or null.</param>
    /// <param name="memoryBytes">The memory that the process may use. Two parts take at most a third of it.</param>
    internal static int ComputeStreamPartBytes(long? expectedBytes, long memoryBytes)
    {
        if (expectedBytes is { } expected)
        {
            return (int)Math.Clamp((expected / (Transfer.MaxParts / 2)) + 1, PartBytes, MaxExpectedPartBytes);
        }

        return 1 << BitOperations.Log2((ulong)Math.Clamp(memoryBytes / 6, PartBytes, MaxStreamPartBytes));
    }

    private static BufferFill FillFrom(ReadOnlyMemory<byte> rest) => (buffer, _) =>
    {
        int length = Math.Min(buffer.Length, rest.Length);
        rest[..length].CopyTo(buffer);
        rest = rest[length..];
        return new ValueTask<int>(length);
    };

    private async Task SendUnknownAsync(
        string key,
        IEnumerable<KeyValuePair<string, string>> headers,
        BufferFill fill,
        CancellationToken cancellationToken)
    {
        // The pages of this array take memory only when they are filled.
        int partBytes = ComputeStreamPartBytes(ExpectedBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        byte[] first = GC.AllocateUninitializedArray<byte>(partBytes);
        int length = await fill(first.AsMemory(0, PartBytes), cancellationToken);
        if (length < PartBytes)
        {
            await PutAsync(key, headers, first.AsMemory(0, length), cancellationToken);
            return;
        }

        await transfer.SendMultipartAsync(new UploadRequest(key, headers), partBytes, SendRestAsync, cancellationToken);

        async Task<List<SentPart>> SendRestAsync(OpenUpload upload)
        {
            if (length < partBytes)
            {
                length += await fill(first.AsMemory(length), cancellationToken);
            }

            // A source that ends within its first part gets the same parts and the same ETag as a file.
            if (length < partBytes)
            {
                using PartReader small = new(FillFrom(first.AsMemory(0, length)), PartBytes);
                return await SendPartsAsync(upload, small, maxBuffers, cancellationToken);
            }

            using PartReader reader = new(fill, partBytes);
            reader.StartWith(first);
            int senders = Math.Min(maxBuffers, Math.Max(LargeStreamSenders, maxBuffers / (partBytes / PartBytes)));
            return await SendPartsAsync(upload, reader, senders, cancellationToken);
        }
    }

    private async Task SendWholeAsync(
        string key, IEnumerable<KeyValuePair<string, string>> headers, int sizeBytes, BufferFill fill, CancellationToken cancellationToken)
    {
        bool isLarge = sizeBytes > MaxSmallBytes;
        if (isLarge)
        {
            await _buffers.WaitAsync(cancellationToken);
        }

        try
        {
            // Asking for one more byte takes the source to its end, where it may report damage.
            PooledBuffer<byte> buffer = BufferPool.Rent(sizeBytes + 1);
            if (await fill(buffer.Memory[..(sizeBytes + 1)], cancellationToken) != sizeBytes)
            {
                throw Transfer.WrongSize(sizeBytes);
            }

            await PutAsync(key, headers, buffer.Memory[..sizeBytes], cancellationToken);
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

    private async Task<List<SentPart>> SendPartsAsync(
        OpenUpload upload, PartReader reader, int maxSenders, CancellationToken cancellationToken)
    {
        ConcurrentBag<SentPart> parts = [];
        int senders = Math.Clamp(MaxUploadBytes / reader.PartBytes, 1, maxSenders);
        ParallelOptions options = new() { MaxDegreeOfParallelism = senders, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, senders, options, async (_, token) =>
        {
            while (!reader.HasEnded)
            {
                await _buffers.WaitAsync(token);
                try
                {
                    await reader.UseNextAsync((number, part) => SendPartAsync(number, part, token), token);
                }
                finally
                {
                    _buffers.Release();
                }
            }
        });
        return [.. parts.OrderBy(part => part.Number)];

        async Task SendPartAsync(int number, ReadOnlyMemory<byte> part, CancellationToken token)
        {
            parts.Add(await transfer.SendPartAsync(upload, number, part, await HashAsync(part), token));
            onSent(part.Length);
        }
    }

    private async Task PutAsync(
        string key,
        IEnumerable<KeyValuePair<string, string>> headers,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken)
    {
        await transfer.PutAsync(key, headers, content, await HashAsync(content), cancellationToken);
        onSent(content.Length);
    }

    private async ValueTask<byte[]> HashAsync(ReadOnlyMemory<byte> content)
    {
        byte[] md5 = new byte[Md5.DigestSize];
        if (content.Length <= MaxSmallBytes)
        {
            Md5.HashData(content.Span, md5);
            return md5;
        }

        using HashStream hash = _hashes.OpenStream();
        for (int offset = 0; offset < content.Length; offset += MaxSmallBytes)
        {
            await hash.AppendAsync(content.Slice(offset, Math.Min(MaxSmallBytes, content.Length - offset)));
        }

        hash.WriteDigest(md5);
        return md5;
    }
}
