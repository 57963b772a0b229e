using System.Net;
using Cairn.Backup;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Primitives.Inventory;
using Cairn.Primitives.Memory;

namespace Cairn.Cli.Backup.Buckets;

/// <summary>A bucket that backup and restore reach through the S3 and admin APIs.</summary>
internal sealed class RemoteBucket(S3Client client, AdminClient admin, string bucket, Action<string> tell) : IBucket
{
    /// <summary>This is above the minimum part size of S3, so that a block can be restored as a part.</summary>
    private const int BlockBytes = 8 << 20;

    private static readonly string[] KeptPrefixes = ["x-amz-meta-", "x-amz-object-lock-"];

    private static readonly string[] KeptHeaders =
    [
        .. ContentHeaders.Names, "x-amz-storage-class", .. ContentHeaders.EncryptionNames,
    ];

    private readonly Transfer _transfer = new(client, bucket) { AcceptsOtherETags = true, Warn = tell };
    private readonly TagReader _tags = new(client, bucket, tell);
    private readonly ClosedInventories _inventories = new(tell);
    private readonly PermissionProbe _retentions = CreateProbe(bucket, "Retention periods", "s3:GetObjectRetention", tell);
    private readonly PermissionProbe _holds = CreateProbe(bucket, "Legal holds", "s3:GetObjectLegalHold", tell);
    private readonly BucketSettingClient _settings = new(client, admin, bucket);
    private bool _hasObjectLock;
    private int _foreignETagCount;

    public string Name => bucket;

    /// <summary>Whether the content of each version is checked against its checksum or its ETag.</summary>
    public bool Verifies { get; init; } = true;

    public Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        client.HasBucketAsync(bucket, cancellationToken);

    public Task CreateAsync(CancellationToken cancellationToken) =>
        client.CreateBucketAsync(bucket, cancellationToken);

    public async Task<DateTimeOffset> ReadCreationAsync(CancellationToken cancellationToken) =>
        (await client.ListBucketsAsync(cancellationToken))
            .FirstOrDefault(listed => listed.Name == bucket)?.CreatedAt
        ?? throw new BackupException("The bucket does not exist, or this access key cannot see it.");

    public async Task<Dictionary<string, string>> ReadSettingsAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, string> documents = [];
        foreach (BucketSettingKind kind in BucketSettingTable.Supported)
        {
            try
            {
                if (await _settings.FindAsync(kind.Name, cancellationToken) is { } document)
                {
                    documents[kind.Name] = document;
                }
            }
            catch (S3Exception refusal) when (kind.IsOptional && !refusal.IsTransient)
            {
                if (refusal.Status == HttpStatusCode.Forbidden)
                {
                    tell($"The setting {kind.Name} of {bucket} is skipped, because this access key may not read it.");
                }
            }
            catch (Exception lacking) when (lacking is S3Exception { Status: HttpStatusCode.NotImplemented }
                or AdminException { Status: < HttpStatusCode.InternalServerError or HttpStatusCode.NotImplemented })
            {
                // The server does not support this setting. Only Cairn has quotas, and only its administrators can read them.
            }
        }

        _hasObjectLock = documents.ContainsKey(BucketSettingTable.ObjectLock);
        return documents;
    }

    public Task PutSettingAsync(string name, string? document, CancellationToken cancellationToken) =>
        _settings.PutAsync(name, document, cancellationToken);

    public IAsyncEnumerable<S3ListedVersion> ListAsync(string prefix, bool isFewWanted, CancellationToken cancellationToken) =>
        client.ListVersionsAsync(bucket, prefix, isFewWanted ? 8 : 1000, cancellationToken).Where(IsIncludedAsync);

    public async Task<Dictionary<string, string>?> ReadAsync(
        S3ListedVersion version, Func<ReadOnlyMemory<byte>, Task>? takeBlock, CancellationToken cancellationToken)
    {
        ObjectSource source = new(client, bucket, version.Key)
        {
            VersionId = version.Id,
            RequiredETag = version.ETag.Trim('"'),
            Verification = Verifies ? Verification.ChecksumOrETag : Verification.None,
            NoteForeignETag = () => NoteForeignETag(version.Key),
        };
        try
        {
            if (takeBlock is not null)
            {
                return await DownloadAsync(source, version, takeBlock, cancellationToken);
            }

            using S3Object head = await source.RequestAsync(HttpMethod.Head, partNumber: null, [], cancellationToken);
            RequireSize(version, head.Description.Length);
            return await ReadHeadersAsync(version, head.GetHeaders(), cancellationToken);
        }
        catch (S3Exception gone) when (
            gone.Status is HttpStatusCode.NotFound or HttpStatusCode.PreconditionFailed or HttpStatusCode.MethodNotAllowed)
        {
            return null;
        }
        catch (Exception refused) when (refused is S3Exception or InvalidDataException)
        {
            throw new RefusedException(refused is S3Exception { Code: "InvalidRequest" }
                ? $"Objects encrypted with SSE-C cannot be backed up; their owners must copy them. ({refused.Message})"
                : refused.Message);
        }
    }

    public async Task<byte[]?> FindContentAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            using S3Object found = await client.GetObjectAsync(bucket, key, range: null, cancellationToken);
            using MemoryStream content = new();
            await found.Content.CopyToAsync(content, cancellationToken);
            return content.ToArray();
        }
        catch (S3Exception refused)
        {
            if (refused.Code == "NoSuchKey")
            {
                return null;
            }

            throw new RefusedException(refused.Message);
        }
    }

    public Task PutAsync(
        string key,
        Dictionary<string, string> headers,
        long size,
        IAsyncEnumerable<byte[]> blocks,
        CancellationToken cancellationToken) =>
        AwaitWriteAsync(new RestoreUpload(_transfer, key, size, blocks).RunAsync(headers, cancellationToken));

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        AwaitWriteAsync(client.DeleteObjectAsync(bucket, key, cancellationToken));

    public async Task<long?> TryFollowAsync(string follower, CancellationToken cancellationToken)
    {
        try
        {
            return (await new ChangeFeed(admin, bucket, follower).FollowAsync(cancellationToken)).Position;
        }
        catch (AdminException refused)
        {
            tell($"The store's change log is not available ({refused.Message}). The next run will also list the bucket.");
            return null;
        }
    }

    public async Task<ChangesReport?> TryReadChangesAsync(string follower, long position, CancellationToken cancellationToken)
    {
        ChangeFeed feed = new(admin, bucket, follower);
        try
        {
            // If runs were lost, the follower is ahead of the backup, and the log may have dropped the changes in between.
            return ChangeFeed.HasGap(await feed.FindFollowerAsync(cancellationToken), position)
                ? null
                : await feed.ReadAsync(position, cancellationToken);
        }
        catch (AdminException refused) when (refused.Status is < HttpStatusCode.InternalServerError or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }

    public Task ConfirmAsync(string follower, long position, CancellationToken cancellationToken) =>
        new ChangeFeed(admin, bucket, follower).ConfirmAsync(position, cancellationToken);

    public async Task EndFollowingAsync(string follower, CancellationToken cancellationToken)
    {
        try
        {
            await new ChangeFeed(admin, bucket, follower).EndAsync(cancellationToken);
        }
        catch (AdminException)
        {
            // Either the follower is already gone, or the store removes it after a week without requests.
        }
    }

    private static PermissionProbe CreateProbe(string bucket, string what, string action, Action<string> warn) => new(key => warn(
        $"{what} are skipped where this access key cannot read them, for example on {bucket}/{SafeText.Of(key)}. "
            + $"Grant the access key {action}."));

    private static void RequireSize(S3ListedVersion version, long size)
    {
        if (size != version.Size)
        {
            throw new RefusedException($"The store listed a size of {version.Size} bytes but sent {size}.");
        }
    }

    /// <summary>A broken or damaged download concerns only one version, unlike a failure to write the backup.</summary>
    private static async Task<int> FillAsync(ObjectParts parts, Memory<byte> block, CancellationToken cancellationToken)
    {
        try
        {
            return await parts.FillAsync(block, cancellationToken);
        }
        catch (IOException failure)
        {
            throw new RefusedException(failure.Message);
        }
    }

    /// <summary>Waits for a write. A failure that concerns only this write becomes a <see cref="RefusedException"/>.</summary>
    private static async Task AwaitWriteAsync(Task write)
    {
        try
        {
            await write;
        }
        catch (Exception refused) when (refused is S3Exception or AdminException or InvalidDataException)
        {
            throw new RefusedException(refused.Message);
        }
    }

    private void NoteForeignETag(string key)
    {
        if (Interlocked.Increment(ref _foreignETagCount) == 1)
        {
            tell($"Only the size is checked of objects whose ETag comes from another store and is no checksum, such as {bucket}/{key}.");
        }
    }

    /// <summary>A run fails if it cannot read a listed version, so closed inventories are not listed.</summary>
    private async ValueTask<bool> IsIncludedAsync(S3ListedVersion version, CancellationToken cancellationToken)
    {
        if (version.IsDeleteMarker || !InventoryModel.IsFile(version.Key))
        {
            return true;
        }

        try
        {
            ObjectSource source = new(client, bucket, version.Key) { VersionId = version.Id };
            using S3Object head = await source.RequestAsync(HttpMethod.Head, partNumber: null, [], cancellationToken);
            return true;
        }
        catch (S3Exception failure)
        {
            return !_inventories.TrySkip(version.Key, failure);
        }
    }

    private async Task<Dictionary<string, string>> DownloadAsync(
        ObjectSource source,
        S3ListedVersion version,
        Func<ReadOnlyMemory<byte>, Task> takeBlock,
        CancellationToken cancellationToken)
    {
        using ObjectParts parts =
            await ObjectParts.OpenAsync(source, version.Size, source.RequiredETag!, cancellationToken);
        RequireSize(version, parts.First.ObjectSize);
        Dictionary<string, string> all =
            await parts.DescribeAsync(whole => Task.FromResult(whole.GetHeaders()), cancellationToken);

        // Only a read that does not fill its buffer reaches the end, where the content is verified.
        int blockBytes = (int)Math.Min(version.Size + 1, BlockBytes);
        using PooledBuffer<byte> buffer = BufferPool.Rent(blockBytes);
        for (int length = blockBytes; length == blockBytes;)
        {
            length = await FillAsync(parts, buffer.Memory[..blockBytes], cancellationToken);
            if (length > 0)
            {
                await takeBlock(buffer.Memory[..length]);
            }
        }

        Dictionary<string, string> headers = await ReadHeadersAsync(version, all, cancellationToken);
        if (parts.Check.Checksum is { } checksum)
        {
            headers[SavedChecksum.Entry] = SavedChecksum.From(checksum, parts.Sizes).ToString();
        }

        return headers;
    }

    private async Task<Dictionary<string, string>> ReadHeadersAsync(
        S3ListedVersion version, Dictionary<string, string> all, CancellationToken cancellationToken)
    {
        Dictionary<string, string> kept = all
            .Where(header => KeptHeaders.Contains(header.Key)
                || KeptPrefixes.Any(prefix => header.Key.StartsWith(prefix, StringComparison.Ordinal)))
            .ToDictionary();
        if (await _tags.ReadAsync(version.Key, version.Id, all, cancellationToken) is { } tags)
        {
            kept["x-amz-tagging"] = tags;
        }

        if (_hasObjectLock && !all.ContainsKey("x-amz-object-lock-mode"))
        {
            await _retentions.CheckAsync(version.Key, () => client.ReadSubresourceAsync(bucket, version, "retention", cancellationToken));
        }

        if (_hasObjectLock && !all.ContainsKey("x-amz-object-lock-legal-hold"))
        {
            await _holds.CheckAsync(version.Key, () => client.ReadSubresourceAsync(bucket, version, "legal-hold", cancellationToken));
        }

        return kept;
    }
}
