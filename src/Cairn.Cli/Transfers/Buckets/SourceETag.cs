using System.Net;
using System.Text;
using Cairn.Cli.Remote;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>The metadata entry in which a mirror records the ETag of its source. Encryption or parts can change the ETag.</summary>
internal static class SourceETag
{
    private const string MetadataPrefix = "x-amz-meta-";
    private const string Name = "cairn-source-etag";

    /// <summary>S3 allows 2 KiB of metadata. Above this size the entry is left out, so the object may be copied again.</summary>
    private const int MaxMetadataBytes = 1900;

    public static void AddTo(Dictionary<string, string> headers, string eTag)
    {
        int metadataBytes = headers.Where(header => header.Key.StartsWith(MetadataPrefix, StringComparison.Ordinal))
            .Sum(header => Encoding.UTF8.GetByteCount(header.Key + header.Value) - MetadataPrefix.Length);
        if (metadataBytes <= MaxMetadataBytes)
        {
            headers[MetadataPrefix + Name] = eTag;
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

        // A client that replaces the copy may keep its metadata. So parts or encryption must explain why the ETags differ.
        bool isExplained = copy.HasOpaqueETag
            || (VersionFacts.CountParts(original.ETag), VersionFacts.CountParts(copy.ETag.Trim('"'))) is not (1, 1)
            || await source.Client.DescribeObjectAsync(source.Bucket, source.Prefix + original.Name, cancellationToken)
                is not { HasOpaqueETag: false };
        return isExplained ? true : null;
    }
}
