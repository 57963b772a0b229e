using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Listing;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Objects;

/// <summary>
/// MinIO's x-minio-force-delete: removes a key and all keys below it, or a bucket with all that is in it, with all versions
/// and delete markers.
/// </summary>
/// <remarks>
/// Purpose: "mc rm --purge --force" and the option ForceDelete of MinIO's libraries send it. MinIO removes a folder then,
/// so "a" takes "a/b" with it, but not "ab".
/// Protocol: for each key (1) remove all versions but the current one, then (2) remove the current one. In the other
/// order readers would see versions that were overwritten or deleted before.
/// Failure: some versions are removed and the rest is left; the client can repeat the request. Versions that are put
/// while it runs may stay.
/// </remarks>
internal static class ForcedDelete
{
    public const string Header = SignedHeaderNames.ForceDeleteHeader;

    /// <summary>Reads the header.</summary>
    /// <param name="call">The request.</param>
    /// <param name="isSelective">The request names a version or a condition, and so asks for less than everything.</param>
    /// <param name="isForced">Everything is to be removed.</param>
    public static S3Error? TryParse(S3Call call, bool isSelective, out bool isForced)
    {
        isForced = false;
        if (call.Header(Header) is not { Length: > 0 } text)
        {
            return null;
        }

        if (!bool.TryParse(text, out isForced))
        {
            return S3Error.InvalidRequest.Because($"{Header} must be true or false.");
        }

        if (!isForced)
        {
            return null;
        }

        if (call.Signature.Mechanism is SignatureMechanism.HeaderV2 or SignatureMechanism.QueryV2)
        {
            return S3Error.AccessDenied.Because($"Signature version 2 does not cover {Header}. Use signature version 4.");
        }

        return isSelective
            ? S3Error.InvalidRequest.Because(
                $"{Header} removes every version. Omit this header to delete a single version or to delete conditionally.")
            : null;
    }

    /// <summary>Removes the key of the request and what lies below it.</summary>
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        bool isFolder = call.Key.EndsWith('/');
        S3Error? error = await CheckLockAsync(call);
        error ??= isFolder ? null : await RemoveAsync(call, call.Key, isKeyAlone: true);
        error ??= await RemoveAsync(call, isFolder ? call.Key : call.Key + "/", isKeyAlone: false);
        if (error is null)
        {
            call.Response.StatusCode = StatusCodes.Status204NoContent;
        }

        return error;
    }

    /// <summary>Removes all that is in the bucket of the request.</summary>
    public static async Task<S3Error?> EmptyBucketAsync(S3Call call) =>
        await CheckLockAsync(call) ?? await RemoveAsync(call, "", isKeyAlone: false);

    // It would stop at the first locked version, with any number of others gone.
    private static async Task<S3Error?> CheckLockAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        return !bucket.IsOk ? bucket.Error.ToS3()
            : bucket.Value.Lock is null ? null
            : S3Error.MethodNotAllowed.Because(
                $"{Header} is not allowed in a bucket with object lock. Delete the versions one by one.");
    }

    private static async Task<S3Error?> RemoveAsync(S3Call call, string prefix, bool isKeyAlone)
    {
        var query = new VersionQuery { Bucket = call.BucketRef, Prefix = prefix };
        ObjectDescription? cut = null;
        while (true)
        {
            ObjectResult<VersionPage> found = await call.Store.ListVersionsAsync(query, call.Cancellation);
            if (!found.IsOk)
            {
                return found.Error.ToS3();
            }

            // The key itself sorts in front of all others that begin with it.
            VersionPage page = found.Value;
            ObjectDescription[] versions =
                [.. page.Versions.TakeWhile(version => !isKeyAlone || version.Key == prefix)];
            bool isEnd = page.NextKey is null || versions.Length < page.Versions.Count;
            await RemoveAsync(call, versions.Where(version => !version.IsLatest)); // (1)

            // The last key of a page may have more versions on the next page.
            List<ObjectDescription> current = [.. versions.Where(version => version.IsLatest)];
            if (cut is not null)
            {
                current.Insert(0, cut);
            }

            cut = !isEnd && current.Count > 0 && current[^1].Key == page.NextKey ? current[^1] : null;
            await RemoveAsync(call, current.Where(version => !ReferenceEquals(version, cut))); // (2)
            if (isEnd)
            {
                return null;
            }

            query = query with { AfterKey = page.NextKey!, AfterVersion = page.NextVersion };
        }
    }

    private static Task RemoveAsync(S3Call call, IEnumerable<ObjectDescription> versions) => call.Store.Batches.RunAsync(
        [.. versions],
        async (ObjectDescription version) =>
        {
            S3Error? error = call.AuthorizeOther("s3:DeleteObjectVersion", call.Bucket, version.Key, version.VersionName);
            if (error is null && version.IsDeleteMarker && call.Store.Replicas.View is { } sites
                && await sites.IsQueuedAsync(call.Bucket, version.Key, call.Cancellation))
            {
                error = S3Error.ServiceUnavailable.Because(
                    "A version that a delete marker hides is still on its way from another site, and would become current. Try again.");
            }

            if (error is null)
            {
                ObjectResult<DeleteReceipt> result = await call.Store.DeleteAsync(
                    call.BucketRef, version.Key, version.Version, condition: null, call.Cancellation);
                error = result.IsOk ? null : result.Error.ToS3();
            }

            if (error is not null)
            {
                throw new S3Exception(error);
            }
        },
        call.Cancellation);
}
