using System.Globalization;
using System.Net;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads an object in parts that can be downloaded separately and then checked as a whole.</summary>
/// <remarks>
/// Purpose: the CRCs of any ranges can be combined. A composite checksum and a multipart ETag can be checked only with
/// the parts in which the object was uploaded. Every other object is read with one request.
/// Concurrency: either one caller reads the object in order, or several callers read different parts.
/// </remarks>
internal sealed class ObjectParts : IDisposable
{
    /// <summary>A smaller object is not worth the additional request for its checksum.</summary>
    public const int MinRangeBytes = 8 << 20;

    /// <summary>Enough ranges to keep all connections busy until shortly before the end.</summary>
    private const int MaxRanges = 32;

    private readonly long[] _sizes;
    private PartDownload? _current;
    private int _index;

    private ObjectParts(PartDownload first, int count, S3Checksum? checksum)
    {
        First = first;
        Check = new ContentCheck(first, count, checksum);
        _current = first;
        _sizes = new long[count];
    }

    public PartDownload First { get; }

    public ContentCheck Check { get; }

    /// <summary>The number of bytes that have been read from each part.</summary>
    public IReadOnlyList<long> Sizes => _sizes;

    public int Count => _sizes.Length;

    /// <summary>Whether the parts are equal ranges, and not those of the upload.</summary>
    public bool AreRanges { get; private init; }

    /// <summary>
    /// Opens the first part. The size and the unquoted ETag come from a listing, which may be outdated.
    /// </summary>
    public static async Task<ObjectParts> OpenAsync(
        ObjectSource source, long size, string eTag, CancellationToken cancellationToken)
    {
        bool verifies = source.Verification != Verification.None;
        bool mayHaveParts = eTag.Contains('-', StringComparison.Ordinal);
        S3Checksum? checksum = null;
        if (verifies && (mayHaveParts || (source.AllowsRanges && size > MinRangeBytes)))
        {
            // The response for a part or a range does not have the checksum of the object.
            try
            {
                using S3Object head = await source.RequestWholeAsync(HttpMethod.Head, cancellationToken);
                checksum = S3Checksum.Find(head.FindHeader);
                size = head.Description.Length;
                eTag = head.Description.ETag.Trim('"');
            }
            catch (S3Exception refusal) when (refusal.Status is HttpStatusCode.BadRequest or HttpStatusCode.NotFound)
            {
                // Only the response to a GET names the cause, such as a missing SSE-C key or a missing bucket.
            }
        }

        bool isFull = checksum?.IsComposite is { } isComposite
            ? !isComposite
            : !eTag.Contains('-', StringComparison.Ordinal);
        if (isFull && checksum is { Kind.Multipart.FullObject: true } && source.AllowsRanges && size > MinRangeBytes)
        {
            long rangeBytes = (((size - 1) / MaxRanges / MinRangeBytes) + 1) * MinRangeBytes;
            PartDownload range =
                await PartDownload.OpenRangeAsync(
                    source with { RequiredETag = eTag }, (0, rangeBytes), cancellationToken);
            int ranges = range.Length == size ? 1 : (int)((size - 1) / rangeBytes) + 1;
            return new ObjectParts(range, ranges, checksum with { IsComposite = false }) { AreRanges = true };
        }

        int count = isFull ? 1 : checksum?.PartCount ?? VersionFacts.CountParts(eTag) ?? 1;
        if (count is > 1 and <= Transfer.MaxParts && await TryOpenAsync(source, 1, cancellationToken) is { } part)
        {
            if (part.ETag == eTag && part.Length < part.ObjectSize
                && part.Response.FindHeader("x-amz-mp-parts-count") == count.ToString(CultureInfo.InvariantCulture))
            {
                return new ObjectParts(part, count, checksum);
            }

            // The object was replaced, or the server cannot serve the parts of its upload.
            part.Dispose();
        }

        PartDownload whole = await PartDownload.OpenWholeAsync(source, cancellationToken);
        if (verifies && (checksum is null || whole.ETag != eTag))
        {
            checksum = S3Checksum.Find(whole.Response.FindHeader);
        }

        return new ObjectParts(whole, count: 1, checksum);
    }

    /// <summary>Opens a part other than the first. It fails with status 412 if the object was replaced.</summary>
    /// <returns>Null if the part is empty.</returns>
    public async Task<PartDownload?> OpenAsync(int index, CancellationToken cancellationToken)
    {
        ObjectSource source = First.Source with { RequiredETag = First.ETag };
        if (AreRanges)
        {
            long offset = index * First.Length;
            long length = Math.Min(First.Length, First.ObjectSize - offset);
            return await PartDownload.OpenRangeAsync(source, (offset, length), cancellationToken);
        }

        // Some servers refuse to serve an empty last part. The total size later shows whether it really was empty.
        if (index == Count - 1)
        {
            return await TryOpenAsync(source, index + 1, cancellationToken);
        }

        return await PartDownload.OpenAsync(source, index + 1, cancellationToken);
    }

    /// <summary>Passes the response for the whole object to a function, which must not read its content.</summary>
    /// <remarks>
    /// A response for a part may lack metadata, and the response to a HEAD may lack the number of tags.
    /// </remarks>
    public async Task<T> DescribeAsync<T>(Func<S3Object, Task<T>> describe, CancellationToken cancellationToken)
    {
        if (First.Response.FindHeader("content-range") is null)
        {
            return await describe(First.Response);
        }

        ObjectSource source = First.Source with { RequiredETag = First.ETag };
        using S3Object whole = await source.RequestAsync(HttpMethod.Get, partNumber: null, [], cancellationToken);
        return await describe(whole);
    }

    /// <summary>
    /// Reads the next bytes of the object. The read that does not fill its buffer verifies the whole.
    /// </summary>
    public async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int filled = 0;
        while (_index < Count)
        {
            filled += await FillAsync(_index, _current, buffer[filled..], cancellationToken);
            if (filled == buffer.Length)
            {
                return filled;
            }

            _current?.Dispose();
            _current = ++_index < Count ? await OpenAsync(_index, cancellationToken) : null;
        }

        Verify();
        return filled;
    }

    /// <summary>Reads the next bytes of one part. The part ends with the read that does not fill its buffer.</summary>
    public async ValueTask<int> FillAsync(
        int index, PartDownload? part, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (part is not null && part.ETag != First.ETag)
        {
            throw new InvalidDataException("the object was replaced during the download; run the command again");
        }

        int length = part is null ? 0 : await part.FillAsync(buffer, cancellationToken);
        await Check.AddAsync(index, buffer[..length], endsPart: length < buffer.Length);
        _sizes[index] += length;
        return length;
    }

    /// <summary>Checks the size and the content after all parts have ended.</summary>
    public void Verify()
    {
        if (_sizes.Sum() != First.ObjectSize)
        {
            throw new InvalidDataException(
                $"the server sent {_sizes.Sum()} bytes of an object that has {First.ObjectSize}");
        }

        Check.Verify();
    }

    public void Dispose()
    {
        _current?.Dispose();
        First.Dispose();
        Check.Dispose();
    }

    private static async Task<PartDownload?> TryOpenAsync(
        ObjectSource source, int partNumber, CancellationToken cancellationToken)
    {
        try
        {
            return await PartDownload.OpenAsync(source, partNumber, cancellationToken);
        }
        catch (S3Exception refused) when (refused.Status
            is HttpStatusCode.BadRequest or HttpStatusCode.RequestedRangeNotSatisfiable
            or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }
}
