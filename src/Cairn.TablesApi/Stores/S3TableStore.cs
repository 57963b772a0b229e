using System.Net;
using Cairn.Client.S3;
using Cairn.Tables;
using Cairn.Tables.Storage;

namespace Cairn.TablesApi.Stores;

/// <summary>The bucket of tables on any S3 server. <see cref="WatchedStore"/> bounds its calls and translates their failures.</summary>
/// <remarks>Only an answer that names a missing key or bucket means absence: a proxy's 404 must not look like an empty table.</remarks>
internal sealed class S3TableStore(S3Client client, string bucket) : ITableStore
{
    /// <summary>The backoffs between so many attempts add up to about two seconds, which a query can wait.</summary>
    private const int MaxAttempts = 5;

    /// <summary>A bucket that another node is creating may be missing for more than one try.</summary>
    private const int MaxTries = 8;

    public string Bucket => bucket;

    /// <summary>
    /// Creates a client that repeats a request, also a stalled one, within the time that a call may take.
    /// </summary>
    public static S3Client Connect(S3ClientOptions server) => new(server with
    {
        MaxAttempts = MaxAttempts,
        StallTimeout = TimeSpan.FromSeconds(WatchedStore.TimeoutSeconds),
    });

    public async Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        using S3Object? found = await OpenAsync(key, range: null, cancellationToken);
        if (found is null)
        {
            return null;
        }

        using MemoryStream content = new();
        await found.Content.CopyToAsync(content, cancellationToken);

        // Mirrors and replication rules add metadata, and Cairn tells a migrated object.
        bool isCopied = found.Description.Metadata.Count > 0 || found.FindHeader(CopyHeaders.HasForeignETag) is not null;
        return new StoredObject(content.ToArray(), found.Description.ETag) { IsCopied = isCopied };
    }

    public async Task<bool> CopyToAsync(string key, long offset, long length, Stream destination, CancellationToken cancellationToken)
    {
        using S3Object? found = await OpenAsync(key, length == 0 ? null : (offset, offset + length - 1), cancellationToken);
        if (found is not null && length > 0)
        {
            await (found.Description.Length == length
                ? found.Content.CopyToAsync(destination, cancellationToken)
                : throw new TableException(TableError.Damaged, $"The object {key} is shorter than the size in the table's metadata."));
        }

        return found is not null;
    }

    public async Task<string?> PutAsync(
        string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken)
    {
        KeyValuePair<string, string>[] headers = condition.MustBeAbsent ? [new("if-none-match", "*")]
            : condition.ETag is { } etag ? [new("if-match", etag)]
            : [];
        try
        {
            return await WriteAsync(() => client.PutObjectAsync(bucket, key, content, headers, cancellationToken), cancellationToken);
        }
        catch (S3Exception failure) when (!failure.MayHaveTakenEffect
            && (failure.Status == HttpStatusCode.PreconditionFailed || failure.Code == "NoSuchKey"))
        {
            // A write that may have failed only because of its own first attempt is not reported as refused.
            return null;
        }
    }

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken) => WriteAsync(
        () =>
        {
            content.Position = 0;
            return client.PutObjectAsync(bucket, key, new LentStream(content), content.Length, cancellationToken);
        },
        cancellationToken);

    public async Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        try
        {
            S3ListQuery query = new() { Prefix = prefix, StartAfter = after.Length == 0 ? null : after };
            S3ObjectPage page = await client.ListObjectsAsync(bucket, query, cancellationToken);

            // A page may be empty although keys follow, and the caller goes on behind the last key.
            while (page is { Objects.Count: 0, ContinuationToken: { } token })
            {
                page = await client.ListObjectsAsync(bucket, query with { ContinuationToken = token }, cancellationToken);
            }

            return new StorePage(
                [.. page.Objects.Select(o => new ListedObject(o.Key, o.Size, o.ModifiedAt))], page.ContinuationToken is not null);
        }
        catch (S3Exception failure) when (IsAbsence(failure))
        {
            return new StorePage([], false);
        }
    }

    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            await client.DeleteObjectAsync(bucket, key, cancellationToken);
        }
        catch (S3Exception failure) when (IsAbsence(failure))
        {
            // A missing object is a success.
        }
    }

    private static bool IsAbsence(S3Exception failure) => failure.Code is "NoSuchKey" or "NoSuchBucket";

    private async Task<S3Object?> OpenAsync(string key, (long, long)? range, CancellationToken cancellationToken)
    {
        try
        {
            return await (range is null
                ? client.OpenObjectAsync(
                    new S3Request(HttpMethod.Get, bucket, key).WithHeaders([new(CopyHeaders.ForCopy, "true")]), cancellationToken)
                : client.GetObjectAsync(bucket, key, range, cancellationToken));
        }
        catch (S3Exception failure) when (IsAbsence(failure))
        {
            return null;
        }
    }

    private async Task<string> WriteAsync(Func<Task<string>> put, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                return await put();
            }
            catch (S3Exception failure) when (tries < MaxTries && failure.Code == "NoSuchBucket")
            {
                await MakeBucketAsync(cancellationToken);
            }
        }
    }

    private async Task MakeBucketAsync(CancellationToken cancellationToken)
    {
        try
        {
            await client.CreateBucketAsync(bucket, cancellationToken);
        }
        catch (S3Exception failure) when (failure.Code is "BucketAlreadyOwnedByYou" or "OperationAborted")
        {
            // Another node makes it at the same moment.
        }
    }
}
