using System.Net;
using System.Text;
using Cairn.Cli.Remote;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>The metadata entry in which a mirror records the ETag of its source. Encryption or parts can change the ETag.</summary>
/// <remarks>
/// Invariant: a client that replaces the copy may keep its metadata. So a second entry holds the <see cref="CopyDigests"/>, and the
/// first one counts only while the copy has one of them. Releases before 0.5.0 did not write the second entry.
/// </remarks>
internal static class SourceETag
{
    private const string MetadataPrefix = "x-amz-meta-";
    private const string Name = "cairn-source-etag";
    private const string DigestsName = "cairn-copy-digests";

    /// <summary>S3 allows 2 KiB of metadata. Above this size the entries are left out, so the object may be copied again.</summary>
    private const int MaxMetadataBytes = 1900;

    public static void AddTo(Dictionary<string, string> headers, string eTag, string[] digests)
    {
        // The source may be a mirror itself.
        headers.Remove(MetadataPrefix + Name);
        headers.Remove(MetadataPrefix + DigestsName);
        int metadataBytes = headers.Where(header => header.Key.StartsWith(MetadataPrefix, StringComparison.Ordinal))
            .Sum(header => Encoding.UTF8.GetByteCount(header.Key + header.Value) - MetadataPrefix.Length);
        if (metadataBytes <= MaxMetadataBytes)
        {
            headers[MetadataPrefix + Name] = eTag;
            headers[MetadataPrefix + DigestsName] = string.Join(' ', digests);
        }
    }

    /// <summary>Whether an object has the entry, or so much metadata that a mirror would have left the entry out.</summary>
    public static async Task<bool> MayBeMirroredAsync(S3Location target, TreeEntry copy, CancellationToken cancellationToken)
    {
        try
        {
            S3ObjectDescription? found =
                await target.Client.DescribeObjectAsync(target.Bucket, target.Prefix + copy.Name, cancellationToken);
            return found is { Metadata: var metadata } && (metadata.ContainsKey(Name)
                || metadata.Sum(entry => Encoding.UTF8.GetByteCount(entry.Key + entry.Value)) > MaxMetadataBytes);
        }
        catch (S3Exception refusal) when (refusal.Status is HttpStatusCode.Forbidden or HttpStatusCode.BadRequest)
        {
            // Status 400 stands for SSE-C, which a mirror never writes.
            return refusal.Status == HttpStatusCode.Forbidden;
        }
    }

    /// <summary>Whether the target's object with the same name was copied from this content.</summary>
    /// <returns>Null if only the bytes can tell.</returns>
    public static async Task<bool?> IsRecordedAsync(
        S3Location source, S3Location target, TreeEntry original, CancellationToken cancellationToken)
    {
        S3ObjectDescription? copy =
            await target.Client.DescribeObjectAsync(target.Bucket, target.Prefix + original.Name, cancellationToken);
        if (copy?.Metadata.GetValueOrDefault(Name) != original.ETag)
        {
            return false;
        }

        if (!copy.Metadata.TryGetValue(DigestsName, out string? entry))
        {
            return await IsPlausibleAsync(source, target, original, copy, cancellationToken);
        }

        string[] digests = entry.Split(' ');
        string eTag = copy.ETag.Trim('"');
        if (digests.Contains(CopyDigests.Shorten(eTag), StringComparer.OrdinalIgnoreCase))
        {
            return true;
        }

        if (await FindChecksumAsync(target, original.Name, cancellationToken) is { } checksum)
        {
            return digests.Contains(CopyDigests.Shorten(checksum.Value)) ? true : null;
        }

        // This copy shows no digest at all, so every run would have to download it.
        return copy.HasOpaqueETag || VersionFacts.CountParts(eTag) is null ? true : null;
    }

    /// <summary>Judges a copy without digests. It counts unless something contradicts it, or every run would read it.</summary>
    private static async Task<bool?> IsPlausibleAsync(
        S3Location source, S3Location target, TreeEntry original, S3ObjectDescription copy, CancellationToken cancellationToken)
    {
        if (await FindChecksumAsync(target, original.Name, cancellationToken) is { } found
            && await FindChecksumAsync(source, original.Name, cancellationToken) is { } wanted)
        {
            if (found == wanted)
            {
                return true;
            }

            // A mirror has asked for the algorithm of the source, or for none, in which case a server may add CRC64NVME.
            if (found.Kind == wanted.Kind
                ? (found.IsComposite, wanted.IsComposite) is (false, false)
                : found.Kind.Algorithm != ChecksumAlgorithm.Crc64Nvme)
            {
                return null;
            }
        }

        // Parts or encryption must explain why the ETags differ.
        bool isExplained = copy.HasOpaqueETag
            || (VersionFacts.CountParts(original.ETag), VersionFacts.CountParts(copy.ETag.Trim('"'))) is not (1, 1)
            || await source.Client.DescribeObjectAsync(source.Bucket, source.Prefix + original.Name, cancellationToken)
                is not { HasOpaqueETag: false };
        return isExplained ? true : null;
    }

    private static async Task<S3Checksum?> FindChecksumAsync(S3Location location, string name, CancellationToken cancellationToken)
    {
        try
        {
            return await new ObjectSource(location.Client, location.Bucket, location.Prefix + name).FindChecksumAsync(cancellationToken);
        }
        catch (S3Exception refusal) when (refusal.Status is HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
        {
            // With SSE-KMS, AWS shows a checksum only to those who may decrypt. The object may also have been deleted since.
            return null;
        }
    }
}
