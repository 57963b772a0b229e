using Cairn.Cli.Remote;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Memory;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Predicts the ETag and the checksum that the target of a mirror will compute for a copy.</summary>
/// <remarks>
/// Purpose: a client that edits a copy may keep its metadata, but it cannot keep these digests. They have to be known before the
/// upload, because S3 changes metadata only by writing the object again.
/// Failure: a wrong prediction makes later runs compare the bytes.
/// Concurrency: any thread.
/// See: <see cref="SourceETag"/>.
/// </remarks>
internal sealed class CopyDigests(S3Location target, CopyEncryption encryption)
{
    /// <summary>At 48 bits or more, an edit does not match by chance, and three digests fit beside the metadata of the source.</summary>
    private const int DigestLength = 12;

    private bool? _isCairn;

    /// <summary>Returns the beginning of an ETag without quotes, or of the value of a checksum.</summary>
    public static string Shorten(string digest) => digest[..Math.Min(digest.Length, DigestLength)];

    /// <summary>Opens an object with the digests of its copy. If its headers do not reveal them, it is read once before.</summary>
    public async Task<ObjectDownload> OpenAsync(BucketTree source, TreeEntry entry, CancellationToken cancellationToken)
    {
        var download = (ObjectDownload)await source.OpenAsync(entry, cancellationToken);
        try
        {
            S3Checksum? checksum = await download.FindChecksumAsync(cancellationToken);
            string[]? digests = await FindUnchangedAsync(download, checksum, cancellationToken);
            if (digests is null)
            {
                digests = await ComputeAsync(download, checksum, cancellationToken);
                download.Dispose();
                download = (ObjectDownload)await source.OpenAsync(entry, cancellationToken);
            }

            download.DigestsOfCopy = [.. digests.Select(Shorten).Distinct()];
            return download;
        }
        catch (Exception)
        {
            download.Dispose();
            throw;
        }
    }

    private static int ComputePartBytes(ObjectDownload download) =>
        Transfer.ComputePartBytes(download.Size!.Value, ParallelTransfer.PartBytes);

    private static async Task<string[]> ComputeAsync(ObjectDownload download, S3Checksum? checksum, CancellationToken cancellationToken)
    {
        // AWS and Cairn add this checksum to an upload that names none.
        ChecksumKind kind = checksum?.Kind ?? ChecksumKind.Of(ChecksumAlgorithm.Crc64Nvme);
        List<byte> md5s = [];
        List<(ReadOnlyMemory<byte> Checksum, long Size)> parts = [];
        using PooledBuffer<byte> buffer = BufferPool.Rent(ContentReader.ChunkBytes);
        long left = download.Size!.Value;
        do
        {
            long sizeBytes = Math.Min(left, ComputePartBytes(download));
            Md5 md5 = new();
            using var hash = ChecksumHash.Start(kind.Algorithm);
            for (long offset = 0; offset < sizeBytes; offset += ContentReader.ChunkBytes)
            {
                Memory<byte> chunk = buffer.Memory[..(int)Math.Min(ContentReader.ChunkBytes, sizeBytes - offset)];
                chunk = chunk[..await download.FillAsync(chunk, cancellationToken)];
                md5.Append(chunk.Span);
                hash.Append(chunk.Span);
            }

            byte[] digest = new byte[Md5.DigestSize];
            md5.WriteDigest(digest);
            md5s.AddRange(digest);
            parts.Add((hash.Finish(), sizeBytes));
            left -= sizeBytes;
        }
        while (left > 0);

        if (download.Size < ParallelTransfer.PartBytes)
        {
            return [Convert.ToHexStringLower([.. md5s]), Convert.ToBase64String(parts[0].Checksum.Span)];
        }

        byte[]? value = checksum is null || ObjectDownload.KeepsValue(checksum)
            ? ChecksumParts.ComputeFull(kind.Algorithm, [.. parts])
            : ChecksumParts.ComputeComposite(kind.Algorithm, parts.Select(part => part.Checksum));
        return [.. ETagDigest.ComputeMultipart([.. md5s]), Convert.ToBase64String(value!)];
    }

    /// <summary>Returns the digests of the source if the copy will show one of them, and otherwise null.</summary>
    private async Task<string[]?> FindUnchangedAsync(ObjectDownload download, S3Checksum? checksum, CancellationToken cancellationToken)
    {
        // Other servers may store no checksums, and may have another formula for the ETag of a multipart upload.
        _isCairn ??= (await BucketHistory.ReadAsync(target, cancellationToken)).Gaps.Length > 0;
        string[] digests = checksum is null ? [download.ETag] : [download.ETag, checksum.Value];
        if (_isCairn == true && checksum is not null && ObjectDownload.KeepsValue(checksum))
        {
            return digests;
        }

        long sizeBytes = download.Size!.Value;
        bool hasSameParts = sizeBytes < ParallelTransfer.PartBytes
            ? download.ETag.Length == 2 * Md5.DigestSize
            : _isCairn == true && download.FirstPartBytes == ComputePartBytes(download)
                && VersionFacts.CountParts(download.ETag) == ((sizeBytes - 1) / ComputePartBytes(download)) + 1;
        return hasSameParts && download.HasPlainETag && !await encryption.HasKmsDefaultAsync(cancellationToken) ? digests : null;
    }
}
