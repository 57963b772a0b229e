using System.Buffers;
using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using Cairn.Cli.Mirror;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Backup.Buckets;

/// <summary>A bucket that is reached through S3 and the admin API.</summary>
/// <remarks>Failure: no request waits longer than <see cref="MirrorSide.Patience"/>.</remarks>
internal sealed class RemoteBucket(S3Client client, AdminClient admin, string bucket, Action<string> tell) : IBucket
{
    /// <summary>Above S3's smallest part, so that a block can be restored as a part.</summary>
    private const int BlockBytes = 8 << 20;

    private const string Quota = "quota";

    private static readonly string[] KeptPrefixes = ["x-amz-meta-", "x-amz-object-lock-"];

    private static readonly string[] KeptHeaders =
    [
        .. ObjectCopy.KeptHeaders, "x-amz-storage-class", "x-amz-server-side-encryption", "x-amz-server-side-encryption-aws-kms-key-id",
    ];

    private readonly TagReader _tags = new(client, bucket, tell);
    private readonly PermissionProbe _retentions = CreateProbe(bucket, "Retention periods", "s3:GetObjectRetention", tell);
    private readonly PermissionProbe _holds = CreateProbe(bucket, "Legal holds", "s3:GetObjectLegalHold", tell);
    private bool _hasObjectLock;

    public string Name => bucket;

    public Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        client.HasBucketAsync(bucket, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);

    public Task CreateAsync(CancellationToken cancellationToken) =>
        client.CreateBucketAsync(bucket, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);

    public async Task<DateTimeOffset> ReadCreationAsync(CancellationToken cancellationToken) =>
        (await client.ListBucketsAsync(cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken))
            .FirstOrDefault(listed => listed.Name == bucket)?.CreatedAt
        ?? throw new BackupException("The bucket does not exist, or this access key cannot see it.");

    public async Task<Dictionary<string, string>> ReadSettingsAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, string> documents = [];
        foreach (string name in RestoredSettings.All)
        {
            try
            {
                if (await FindSettingAsync(name, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken) is { } document)
                {
                    documents[name] = document;
                }
            }
            catch (Exception lacking) when (lacking is S3Exception { Status: HttpStatusCode.NotImplemented }
                or AdminException { Status: < HttpStatusCode.InternalServerError or HttpStatusCode.NotImplemented })
            {
                // The server has no such setting. Quotas are Cairn's own, and only its administrators see them.
            }
        }

        _hasObjectLock = documents.ContainsKey(RestoredSettings.ObjectLock);
        return documents;
    }

    public Task PutSettingAsync(string name, string document, CancellationToken cancellationToken) => ChangeAsync(
        limit => name == Quota
            ? admin.SetQuotaAsync(bucket, long.Parse(document, CultureInfo.InvariantCulture), limit.Token)
            : client.PutBucketSettingAsync(bucket, name, Encoding.UTF8.GetBytes(document), limit.Token),
        cancellationToken);

    public async IAsyncEnumerable<S3ListedVersion> ListAsync(
        string prefix, bool isFewWanted, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = Limit(cancellationToken);
        await foreach (S3ListedVersion version in client.ListVersionsAsync(bucket, prefix, isFewWanted ? 8 : 1000, limit.Token))
        {
            // The caller may take hours for one version.
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
            yield return version;
            limit.CancelAfter(MirrorSide.Patience);
        }
    }

    public async Task<Dictionary<string, string>?> ReadAsync(
        S3ListedVersion version, Func<ReadOnlyMemory<byte>, Task>? takeBlock, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = Limit(cancellationToken);
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(takeBlock is null ? 0 : (int)Math.Min(version.Size, BlockBytes));
        try
        {
            using S3Object opened = await client.GetVersionAsync(bucket, version, takeBlock is not null, limit.Token);
            if (opened.Description.Length != version.Size)
            {
                throw new RefusedException($"The store listed a size of {version.Size} bytes but sent {opened.Description.Length}.");
            }

            for (long left = version.Size; left > 0 && takeBlock is not null; left -= BlockBytes)
            {
                Memory<byte> block = buffer.Memory[..(int)Math.Min(left, BlockBytes)];
                await opened.Content.ReadExactlyAsync(block, limit.Token);
                await takeBlock(block);
                limit.CancelAfter(MirrorSide.Patience);
            }

            return await ReadHeadersAsync(version, opened.GetHeaders(), limit.Token);
        }
        catch (S3Exception gone) when (
            gone.Status is HttpStatusCode.NotFound or HttpStatusCode.PreconditionFailed or HttpStatusCode.MethodNotAllowed)
        {
            return null;
        }
        catch (Exception refused) when (refused is S3Exception or HttpIOException)
        {
            throw new RefusedException(refused is S3Exception { Code: "InvalidRequest" }
                ? $"Objects encrypted with SSE-C cannot be backed up; their owners must copy them. ({refused.Message})"
                : refused.Message);
        }
    }

    public Task PutAsync(
        string key, Dictionary<string, string> headers, long size, IAsyncEnumerable<byte[]> blocks, CancellationToken cancellationToken) =>
        ChangeAsync(
            async limit =>
            {
                if (size <= BlockBytes)
                {
                    byte[][] content = await blocks.ToArrayAsync(limit.Token);
                    await client.PutObjectAsync(bucket, key, Join(content), headers, limit.Token);
                    return;
                }

                S3Upload upload = await client.CreateUploadAsync(bucket, key, headers, limit.Token);
                int blocksPerPart = (int)(size / BlockBytes / ObjectCopy.MostParts) + 1;
                await ObjectCopy.SendPartsAsync(
                    client, upload, blocks.Chunk(blocksPerPart).Select(part => (ReadOnlyMemory<byte>)Join(part)), limit);
            },
            cancellationToken);

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        ChangeAsync(limit => client.DeleteObjectAsync(bucket, key, limit.Token), cancellationToken);

    public async Task<long?> TryFollowAsync(string follower, CancellationToken cancellationToken)
    {
        try
        {
            return (await admin.FollowAsync(follower, bucket, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken))
                .Position;
        }
        catch (AdminException refused)
        {
            tell($"The store's change log is not available ({refused.Message}). The next run will also list the bucket.");
            return null;
        }
    }

    public async Task<ChangesReport?> TryReadChangesAsync(string follower, long position, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = Limit(cancellationToken);
        try
        {
            // A follower is ahead of its backup if runs were lost, and the log may have dropped what lies between.
            return (await admin.ListFollowersAsync(limit.Token)).Any(known => known.Name == follower && known.Position <= position)
                ? await admin.GetChangesAsync(follower, bucket, position, limit.Token)
                : null;
        }
        catch (AdminException refused) when (refused.Status is < HttpStatusCode.InternalServerError or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }

    public Task ConfirmAsync(string follower, long position, CancellationToken cancellationToken) =>
        admin.ConfirmChangesAsync(follower, position, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);

    public async Task EndFollowingAsync(string follower, CancellationToken cancellationToken)
    {
        try
        {
            await admin.EndFollowingAsync(follower, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);
        }
        catch (AdminException)
        {
            // The follower is gone already, or the store gives it up after a week of silence.
        }
    }

    private static PermissionProbe CreateProbe(string bucket, string what, string action, Action<string> warn) => new(key => warn(
        $"{what} are skipped where this access key cannot read them, for example on {bucket}/{SafeText.Of(key)}. Allow {action}."));

    private static byte[] Join(byte[][] blocks)
    {
        if (blocks is [var only])
        {
            return only;
        }

        using MemoryStream joined = new();
        Array.ForEach(blocks, block => joined.Write(block));
        return joined.ToArray();
    }

    private static CancellationTokenSource Limit(CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MirrorSide.Patience);
        return limit;
    }

    private static async Task ChangeAsync(Func<CancellationTokenSource, Task> change, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = Limit(cancellationToken);
        try
        {
            await change(limit);
        }
        catch (Exception refused) when (refused is S3Exception or AdminException)
        {
            throw new RefusedException(refused.Message);
        }
    }

    private async Task<string?> FindSettingAsync(string name, CancellationToken cancellationToken) => name != Quota
        ? await client.FindBucketSettingAsync(bucket, name, cancellationToken)
        : (await admin.GetQuotaAsync(bucket, cancellationToken)).Size is > 0 and var size
            ? size.ToString(CultureInfo.InvariantCulture)
            : null;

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
