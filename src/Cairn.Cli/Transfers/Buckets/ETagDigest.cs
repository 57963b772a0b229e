using System.Buffers;
using System.Text;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Checks content against an ETag, which is given without quotes.</summary>
/// <remarks>
/// The ETag of a single PUT is the MD5 digest of the content. The ETag of a multipart upload is the digest of the digests of the parts,
/// followed by a dash and their number.
/// </remarks>
internal static class ETagDigest
{
    private const int HexLength = 2 * Md5.DigestSize;

    /// <summary>Whether the ETag belongs to parts with these concatenated digests.</summary>
    public static bool Matches(string eTag, byte[] digests)
    {
        return eTag.Length == HexLength
            ? eTag.Equals(Convert.ToHexStringLower(digests), StringComparison.OrdinalIgnoreCase)
            : Array.Exists(ComputeMultipart(digests), start => eTag.StartsWith(start, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns what a multipart ETag can have before its dash. Garage hashes the hexadecimal form of the digests.</summary>
    public static string[] ComputeMultipart(byte[] digests) =>
        [S3Client.ComputeETag(digests), S3Client.ComputeETag(Encoding.ASCII.GetBytes(Convert.ToHexStringLower(digests)))];

    /// <summary>Returns the concatenated digests of the parts. Their size is that of the content, or a multiple of a chunk.</summary>
    public static async Task<byte[]> HashPartsAsync(ContentReader content, long partBytes, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> digests = new();
        Md5 hash = new();
        await content.CopyInOrderAsync(Append, cancellationToken);
        return digests.WrittenSpan.ToArray();

        void Append(ReadOnlyMemory<byte> bytes, long offset)
        {
            hash.Append(bytes.Span);
            long end = offset + bytes.Length;
            if (!bytes.IsEmpty && (end % partBytes == 0 || end == content.Size))
            {
                hash.WriteDigest(digests.GetSpan(Md5.DigestSize)[..Md5.DigestSize]);
                digests.Advance(Md5.DigestSize);
                hash.Reset();
            }
        }
    }
}
