using Cairn.Cli.Remote;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads the parts of an object, in order or in parallel, and checks the size and the checksum at the end.</summary>
internal sealed class ObjectDownload : ContentReader
{
    private readonly BucketTree _tree;
    private readonly ObjectParts _parts;

    public ObjectDownload(BucketTree tree, ObjectParts parts, TreeEntry listed)
    {
        _tree = tree;
        _parts = parts;
        Size = parts.First.ObjectSize;
        ETag = parts.First.ETag;

        // The time in the listing is more precise, but the object may have been replaced since.
        ModifiedAt = parts.First.ETag == listed.ETag ? listed.ModifiedAt : parts.First.Response.Description.ModifiedAt;
    }

    /// <summary>Whether the object is deleted or overwritten after it has been copied.</summary>
    public bool EndsOriginal { get; set; }

    /// <summary>What <see cref="CopyDigests"/> has predicted, or null if the copy is not that of a mirror.</summary>
    public string[]? DigestsOfCopy { get; set; }

    /// <summary>The size of the first part of the upload, or null if the object is not read in those parts.</summary>
    public long? FirstPartBytes => _parts.Count > 1 && !_parts.AreRanges ? _parts.First.Length : null;

    /// <summary>Whether neither the server nor the user has given a reason to doubt that the ETag consists of MD5 digests.</summary>
    public bool HasPlainETag => _parts.First is { Source.Verification: Verification.ChecksumOrETag, Response: var response }
        && VersionFacts.CountParts(ETag) is not null
        && !response.Description.HasOpaqueETag
        && response.FindHeader(CopyHeaders.HasForeignETag) != "true";

    /// <summary>A copy may have other parts, and only a full-object CRC keeps its value then.</summary>
    public static bool KeepsValue(S3Checksum checksum) => checksum.IsComposite != true && checksum.Kind.Multipart.FullObject;

    public bool IsOf(S3Location location, string key) =>
        _parts.First.Source is var source
        && (source.Client, source.Bucket, source.Key) == (location.Client, location.Bucket, key);

    public override async ValueTask<Dictionary<string, string>> ReadHeadersAsync(string targetKey, CancellationToken cancellationToken)
    {
        Dictionary<string, string> headers = await _parts.DescribeAsync(
            whole => ContentHeaders.ReadForCopyAsync(
                whole, _parts.First.Source.Key, _tree.Tags, EndsOriginal, cancellationToken),
            cancellationToken);
        if (await FindChecksumAsync(cancellationToken) is { } checksum)
        {
            headers[Transfer.PreferredChecksumHeader] =
                KeepsValue(checksum) ? $"{checksum.Kind.Name} {S3Checksum.FullObject}" : checksum.Kind.Name;
        }

        return headers;
    }

    public override ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken) =>
        _parts.FillAsync(buffer, cancellationToken);

    public override Task CopyInAnyOrderAsync(ContentSink sink, CancellationToken cancellationToken) =>
        _parts.Count == 1 ? CopyInOrderAsync(sink, cancellationToken) : CopyPartsAsync(sink, cancellationToken);

    public override void Dispose() => _parts.Dispose();

    public async ValueTask<S3Checksum?> FindChecksumAsync(CancellationToken cancellationToken)
    {
        if (_parts.First.Source.Verification != Verification.None)
        {
            return _parts.Check.Checksum;
        }

        // A download that is not verified has not asked for the checksum.
        return await _parts.First.Source.FindChecksumAsync(cancellationToken);
    }

    private async Task CopyPartsAsync(ContentSink sink, CancellationToken cancellationToken)
    {
        // MD5 needs many parts at once to fill its vector lanes. Long ranges cost less processor time on fewer connections.
        int connections = _parts.AreRanges ? Math.Max(1, _tree.MaxPartDownloads / 4) : _tree.MaxPartDownloads;
        ParallelOptions options = new() { MaxDegreeOfParallelism = connections, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, _parts.Count, options, async (index, token) =>
        {
            await _tree.PartDownloads.WaitAsync(token);
            try
            {
                using PartDownload? part = index == 0 ? _parts.First : await _parts.OpenAsync(index, token);
                await CopyAsync(
                    (buffer, stop) => _parts.FillAsync(index, part, buffer, stop), sink, part?.Offset ?? 0, token);
            }
            finally
            {
                _tree.PartDownloads.Release();
            }
        });
        _parts.Verify();
    }
}
