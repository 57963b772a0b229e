using Cairn.Cli.Transfers.Buckets;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Memory;

namespace Cairn.Cli.Transfers;

/// <summary>Compares the names and the contents of two trees.</summary>
/// <remarks>
/// Invariants: different ETags prove nothing, because they also depend on part sizes, encryption and the server. In that case the bytes
/// are compared.
/// </remarks>
internal sealed class TreeComparison(ITree source, ITree target, TransferOptions options, TransferReport report)
{
    /// <summary>Whether equal ETags are accepted as proof of equal content.</summary>
    public bool TrustsETags { get; init; } = true;

    public IAsyncEnumerable<(TreeEntry? Source, TreeEntry? Target)> PairAsync(CancellationToken cancellationToken)
    {
        bool hasMarkers = source is BucketTree && target is BucketTree;
        return ListingMerge.PairAsync(List(source), entry => entry.Name, List(target), entry => entry.Name, cancellationToken);

        IAsyncEnumerable<TreeEntry> List(ITree tree) =>
            tree.ListAsync(isSorted: true, cancellationToken).Where(entry => !entry.IsFolderMarker || (hasMarkers && entry.Name != ""));
    }

    /// <summary>Adds each difference to the report, and returns the number of names that were compared.</summary>
    public async Task<long> ReportDifferencesAsync(CancellationToken cancellationToken)
    {
        long names = 0;
        await new EntryWorkers(options.Concurrency, report).RunAsync(
            PairAsync(cancellationToken),
            pair => (pair.Source ?? pair.Target)!.Name,
            async (pair, token) =>
            {
                Interlocked.Increment(ref names);
                string? difference = pair.Target is null ? "only-in-source"
                    : pair.Source is null ? "only-in-target"
                    : pair.Source.Size != pair.Target.Size ? "size-differs"
                    : await IsEqualWithoutReadingAsync(pair.Source, pair.Target, token) ? null
                    : await HasSameBytesAsync(pair.Source, pair.Target, token) ? null
                    : "content-differs";
                if (difference is not null && (pair.Source ?? pair.Target) is { } entry)
                {
                    report.Add(difference, entry.Name, entry.Size);
                }
            },
            cancellationToken);
        return names;
    }

    /// <summary>Whether two entries of the same size are known to be equal without a download.</summary>
    public async Task<bool> IsEqualWithoutReadingAsync(TreeEntry left, TreeEntry right, CancellationToken cancellationToken) =>
        left.Size == 0 || (TrustsETags && await HasSameETagAsync(left, right, cancellationToken));

    private static async Task<bool> HasETagAsync(ITree folder, TreeEntry file, string eTag, CancellationToken cancellationToken)
    {
        int? parts = VersionFacts.CountParts(eTag);
        long partBytes = parts > 1 ? ParallelTransfer.PartBytes : file.Size;
        if (parts != (file.Size + partBytes - 1) / partBytes)
        {
            return false;
        }

        using ContentReader content = await folder.OpenAsync(file, cancellationToken);
        return ETagDigest.Matches(eTag, await ETagDigest.HashPartsAsync(content, partBytes, cancellationToken));
    }

    private async Task<bool> HasSameETagAsync(TreeEntry left, TreeEntry right, CancellationToken cancellationToken) =>
        source is not BucketTree ? await HasETagAsync(source, left, right.ETag, cancellationToken)
        : target is not BucketTree ? await HasETagAsync(target, right, left.ETag, cancellationToken)
        : left.Facts.ProvesSameContent(right.Facts);

    public async Task<bool> HasSameBytesAsync(TreeEntry left, TreeEntry right, CancellationToken cancellationToken)
    {
        int chunkBytes = (int)Math.Min(ContentReader.ChunkBytes, left.Size + 1);
        using ContentReader first = await OpenAsync(source, left);
        using ContentReader second = await OpenAsync(target, right);
        using PooledBuffer<byte> firstChunk = BufferPool.Rent(chunkBytes);
        using PooledBuffer<byte> secondChunk = BufferPool.Rent(chunkBytes);
        try
        {
            for (int length = chunkBytes; length == chunkBytes;)
            {
                length = await first.FillAsync(firstChunk.Memory[..chunkBytes], cancellationToken);
                if (await second.FillAsync(secondChunk.Memory[..chunkBytes], cancellationToken) != length
                    || !firstChunk.Span[..length].SequenceEqual(secondChunk.Span[..length]))
                {
                    return false;
                }
            }
        }
        catch (DamagedContentException)
        {
            // A damaged object is a difference here, and not a failure.
            return false;
        }

        return true;

        ValueTask<ContentReader> OpenAsync(ITree tree, TreeEntry entry) => tree is BucketTree bucket
            ? bucket.OpenForComparisonAsync(entry, cancellationToken)
            : tree.OpenAsync(entry, cancellationToken);
    }
}
