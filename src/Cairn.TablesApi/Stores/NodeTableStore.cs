using System.IO.Pipelines;
using System.Runtime.InteropServices;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Listing;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;

namespace Cairn.TablesApi.Stores;

/// <summary>The bucket of tables in the node's own store.</summary>
/// <remarks>
/// Invariants: only a put makes the bucket, so a store without tables has none. A bucket of another account is neither read nor
/// written. The bucket's default encryption holds as it does for S3 clients. Its quota refuses only new rows and
/// tables, because queries, deletes and drops must write too.
/// </remarks>
internal sealed class NodeTableStore(ObjectStore store, string bucket) : ITableStore
{
    /// <summary>A write that met another one on its key changed nothing and is tried this often.</summary>
    private const int MaxTries = 8;

    // The pipe writes each of its buffers by itself, and a write to a file goes through the thread pool.
    private const int MaxBufferBytes = 512 << 10;

    public string Bucket => bucket;

    /// <summary>Adds the default encryption and the quota of the bucket to a write.</summary>
    public required PutPreparation ApplyBucketSettings { get; init; }

    /// <summary>As in S3Options.</summary>
    public EncryptionRequest? DefaultEncryption { get; init; }

    public async Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        await using ObjectReader? reader = await OpenAsync(key, cancellationToken);
        if (reader is null)
        {
            return null;
        }

        byte[] content = new byte[reader.Description.Size];
        await CopyAsync(key, reader, new(0, content.Length), new MemoryStream(content), cancellationToken);

        // Tables store no headers, and a tool that copies an object stores at least its content type.
        return new StoredObject(content, reader.Description.ETag) { IsCopied = reader.Description.Metadata.Count > 0 };
    }

    /// <summary>Returns the ID of the bucket, which a restore of the whole store keeps. It is empty without a bucket.</summary>
    public async Task<string> IdentifyAsync(CancellationToken cancellationToken) =>
        (await FindBucketAsync(cancellationToken))?.Id.ToString() ?? "";

    public async Task<bool> CopyToAsync(string key, long offset, long length, Stream destination, CancellationToken cancellationToken)
    {
        await using ObjectReader? reader = await OpenAsync(key, cancellationToken);
        await (reader is null ? Task.CompletedTask : CopyAsync(key, reader, new(offset, length), destination, cancellationToken));
        return reader is not null;
    }

    /// <summary>Opens the object once, since that asks all drives and costs more than a short range.</summary>
    public async Task<bool> CopyRangesAsync(
        string key, IReadOnlyList<ByteRange> ranges, Stream destination, CancellationToken cancellationToken)
    {
        await using ObjectReader? reader = await OpenAsync(key, cancellationToken);
        if (reader is null)
        {
            return false;
        }

        await CopyRangesAsync(key, reader, ranges, destination, cancellationToken);
        return true;
    }

    public static async Task CopyRangesAsync(
        string key, ObjectReader reader, IReadOnlyList<ByteRange> ranges, Stream destination, CancellationToken cancellationToken)
    {
        foreach (ByteRange range in ranges)
        {
            destination.Position = range.Offset;
            await CopyAsync(key, reader, range, destination, cancellationToken);
            range.CheckCopied(key, destination);
        }
    }

    public Task<string?> PutAsync(string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken)
    {
        ArraySegment<byte> bytes = MemoryMarshal.TryGetArray(content, out ArraySegment<byte> same) ? same : content.ToArray();
        MemoryStream stream = new(bytes.Array!, bytes.Offset, bytes.Count);
        return PutAsync(key, stream, condition, QuotaScope.Includes(key), cancellationToken);
    }

    public Task UploadAsync(string key, Stream content, CancellationToken cancellationToken) =>
        PutAsync(key, content, PutCondition.None, obeysQuota: true, cancellationToken);

    public Task UploadBeyondQuotaAsync(string key, Stream content, CancellationToken cancellationToken) =>
        PutAsync(key, content, PutCondition.None, obeysQuota: false, cancellationToken);

    public async Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        ObjectResult<ObjectPage> page = await FindBucketAsync(cancellationToken) is null
            ? ObjectError.NoSuchBucket
            : await store.ListAsync(
                new ObjectQuery { Bucket = bucket, Prefix = prefix, After = after, IsStrict = true },
                cancellationToken);
        return ToPage(page);
    }

    public static StorePage ToPage(ObjectResult<ObjectPage> page) =>
        page.IsOk
            ? new StorePage([.. page.Value.Objects.Select(o => new ListedObject(o.Key, o.Size, o.LastModified))], page.Value.Next != null)
            : page.Error == ObjectError.NoSuchBucket ? new StorePage([], false) : throw Failed(page.Error);

    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        ObjectError error = await FindBucketAsync(cancellationToken) is null ? ObjectError.None : ObjectError.Conflict;
        for (int tries = 0; tries < MaxTries && error == ObjectError.Conflict; tries++)
        {
            error = (await store.DeleteAsync(bucket, key, version: null, condition: null, cancellationToken)).Error;
        }

        if (error is not (ObjectError.None or ObjectError.NoSuchBucket))
        {
            throw Failed(error);
        }
    }

    private static async Task CopyAsync(string key, ObjectReader reader, ByteRange range, Stream to, CancellationToken cancellationToken)
    {
        if (range.End > reader.Description.Size)
        {
            throw new TableException(TableError.Damaged, $"The object {key} is shorter than the size in the table's metadata.");
        }

        int bufferBytes = (int)Math.Clamp(range.Length, 1, MaxBufferBytes);
        PipeWriter pipe = PipeWriter.Create(to, new StreamPipeWriterOptions(minimumBufferSize: bufferBytes, leaveOpen: true));
        try
        {
            await reader.CopyToAsync(pipe, range.Offset, range.Length, cancellationToken);
        }
        finally
        {
            await pipe.CompleteAsync();
        }
    }

    public static TableException Failed(ObjectError error) => new(TableError.Unavailable, error switch
    {
        ObjectError.QuotaExceeded => "The tables bucket has reached its quota. Raise the quota, or drop a table with "
            + "DELETE /api/v1/tables/NAME?cascade=true. DELETE and DROP TABLE in SQL free space only when backups expire.",
        ObjectError.StorageFull => "The drives of the store are full. Free some space, or add drives.",
        ObjectError.RecordDamaged => RecordFormatException.Damaged,
        _ => $"The store returned {error}. Try again, or run cairn admin status to find the cause.",
    });

    private async Task<string?> PutAsync(
        string key, Stream content, PutCondition condition, bool obeysQuota, CancellationToken cancellationToken)
    {
        BucketDescription found = await FindBucketAsync(cancellationToken) ?? await MakeBucketAsync(cancellationToken);
        PutRequest request = new()
        {
            Encryption = DefaultEncryption,
            Bucket = bucket,
            Key = key,
            Condition = condition == PutCondition.None
                ? null
                : new WriteCondition(condition.MustBeAbsent, condition.ETag is null ? null : [condition.ETag]),
        };
        ObjectResult<PutRequest> prepared = await ApplyBucketSettings(store, found, request, cancellationToken);
        request = prepared.IsOk ? prepared.Value : throw Failed(prepared.Error);
        request = obeysQuota ? request : request with { Quota = default };
        ObjectResult<PutReceipt> result = ObjectError.Conflict;
        for (int tries = 0; tries < MaxTries && result.Error == ObjectError.Conflict; tries++)
        {
            content.Position = 0;
            result = await store.PutAsync(request, new StreamBody(content), cancellationToken);
        }

        return result.IsOk ? result.Value.ETag
            : result.Error is ObjectError.PreconditionFailed or ObjectError.NoSuchKey ? null
            : throw Failed(result.Error);
    }

    private async Task<ObjectReader?> OpenAsync(string key, CancellationToken cancellationToken)
    {
        if (await FindBucketAsync(cancellationToken) is null)
        {
            return null;
        }

        ObjectResult<ObjectReader> opened = await store.OpenAsync(bucket, key, version: null, cancellationToken);
        ObjectError error = opened.IsOk ? ObjectEncryption.Open(opened.Value.Description.Encryption, customerKey: null) : opened.Error;
        if (error == ObjectError.None)
        {
            return opened.Value;
        }

        await (opened.Value?.DisposeAsync() ?? ValueTask.CompletedTask);
        return error is ObjectError.NoSuchKey or ObjectError.NoSuchBucket ? null : throw Failed(error);
    }

    private async ValueTask<BucketDescription> MakeBucketAsync(CancellationToken cancellationToken)
    {
        // Another writer may make it at the same moment, so the look afterwards decides.
        ObjectError error = (await store.CreateBucketAsync(bucket, cancellationToken)).Error;
        return await FindBucketAsync(cancellationToken) ?? throw Failed(error);
    }

    private async ValueTask<BucketDescription?> FindBucketAsync(CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> found = await store.GetBucketAsync(bucket, cancellationToken);
        return !found.IsOk ? (found.Error == ObjectError.NoSuchBucket ? null : throw Failed(found.Error))
            : found.Value.Owner.Length == 0 ? found.Value
            : throw new TableException(
                TableError.Unavailable, $"The bucket {bucket} belongs to another account. Choose another bucket with --tables-bucket.");
    }
}
