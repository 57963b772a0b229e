using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Listing;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Stores;

/// <summary>A bucket of the node's own store, as one user may use it.</summary>
internal sealed class CallerBucket(UserBucket user) : ICallerBucket
{
    public bool MayList(string prefix) => Decide(() => user.MayList(prefix));

    public bool MayRead(string key) => Decide(() => user.MayRead(key, null));

    public async Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        if (!MayList(prefix))
        {
            throw Refuse("list", prefix, "s3:ListBucket");
        }

        ObjectResult<ObjectPage> page = user.Bucket.Id is null
            ? ObjectError.NoSuchBucket
            : await user.Store.ListAsync(new ObjectQuery { Bucket = user.Bucket, Prefix = prefix, After = after }, cancellationToken);
        return NodeTableStore.ToPage(page);
    }

    public async Task<SourceObject?> FindAsync(string key, CancellationToken cancellationToken)
    {
        ObjectResult<ObjectDescription> found = user.Bucket.Id is null
            ? ObjectError.NoSuchBucket
            : await user.Store.DescribeAsync(user.Bucket, key, version: null, cancellationToken);

        // As in S3, only a caller who may list a key learns that it does not exist.
        bool isAllowed = found.IsOk ? Decide(() => user.MayRead(key, found.Value)) : MayList(key);
        if (!isAllowed && (found.IsOk || IsMissing(found.Error) || !MayRead(key)))
        {
            throw Refuse("read", key, "s3:GetObject");
        }

        if (!found.IsOk)
        {
            return IsMissing(found.Error) ? null : throw NodeTableStore.Failed(found.Error);
        }

        return ToSource(user.Store, user.Bucket, found.Value);
    }

    public async Task PutAsync(string key, string contentType, Stream content, CancellationToken cancellationToken)
    {
        try
        {
            await user.PutAsync(key, contentType, content, cancellationToken);
        }
        catch (S3Exception failure) when (failure.Error.Code == S3Error.AccessDenied.Code)
        {
            throw Refuse("write", key, "s3:PutObject");
        }
        catch (S3Exception failure)
        {
            string message =
                $"The store has not accepted s3://{user.Bucket.Name}/{key} ({failure.Error.Code}): {failure.Message}";
            TableError error = failure.Error.Status switch
            {
                StatusCodes.Status404NotFound => TableError.NotFound,
                < StatusCodes.Status500InternalServerError => TableError.Invalid,
                _ => TableError.Unavailable,
            };
            throw new TableException(error, message, failure)
            {
                Condition = error == TableError.NotFound ? SqlCondition.UndefinedObject : SqlCondition.None,
            };
        }
    }

    private static bool IsMissing(ObjectError error) => error is ObjectError.NoSuchKey or ObjectError.NoSuchBucket;

    private static string IdentityOf(BucketRef bucket, ObjectDescription found) =>
        $"s3://{bucket.Name}/{found.Key} ({bucket.Id} {found.VersionName} {found.ETag} {found.LastModified.UtcTicks} {found.Size})";

    /// <summary>The file cache keeps the result, which therefore must not refer to the user or the request.</summary>
    private static SourceObject ToSource(ObjectStore store, BucketRef bucket, ObjectDescription found)
    {
        (string key, string identity) = (found.Key, IdentityOf(bucket, found));
        string address = $"s3://{bucket.Name}/{key}";
        OpenEncryption(found, address);
        return new SourceObject(address, identity, found.Size, found.Encryption is not null, CopyRangesAsync);

        async Task<bool> CopyRangesAsync(IReadOnlyList<ByteRange> ranges, Stream destination, CancellationToken cancellationToken)
        {
            long start = ranges.Min(static range => (long?)range.Offset) ?? 0;
            long end = Math.Min(found.Size, ranges.Max(static range => (long?)range.End) ?? 0);
            ReadRange span = new(start, end - start) { IsScattered = true };
            ObjectResult<ObjectReader> opened = await store.OpenAsync(bucket, key, version: null, _ => new(span), cancellationToken);
            await using ObjectReader? reader = opened.Value;
            if (!opened.IsOk && !IsMissing(opened.Error))
            {
                throw NodeTableStore.Failed(opened.Error);
            }

            if (!opened.IsOk || IdentityOf(bucket, opened.Value.Description) != identity)
            {
                return false;
            }

            OpenEncryption(opened.Value.Description, address);
            try
            {
                await NodeTableStore.CopyRangesAsync(address, opened.Value, ranges, destination, cancellationToken);
                return true;
            }
            catch (Exception failure) when (failure is DataUnavailableException or InvalidDataException)
            {
                throw new TableException(TableError.Unavailable, $"The store cannot read {address}: {failure.Message}", failure);
            }
        }
    }

    private static void OpenEncryption(ObjectDescription found, string address)
    {
        ObjectError error = ObjectEncryption.Open(found.Encryption, customerKey: null);
        if (error == ObjectError.CustomerKeyRequired)
        {
            throw TableException.Invalid($"{address} is encrypted with a customer-provided key (SSE-C), which SQL cannot use. "
                + "Download it and load it with cairn sql import.");
        }

        if (error != ObjectError.None)
        {
            throw NodeTableStore.Failed(error);
        }
    }

    private static bool Decide(Func<bool> decision)
    {
        try
        {
            return decision();
        }
        catch (S3Exception failure)
        {
            throw new TableException(TableError.Unavailable, failure.Message, failure);
        }
    }

    private TableException Refuse(string verb, string key, string action) => new(
        TableError.Forbidden,
        $"You do not have permission to {verb} s3://{user.Bucket.Name}/{key}. Ask for a policy that allows {action}.");
}
