using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Store;
using Cairn.S3.Locks;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class PutObjectLockConfiguration
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        if (document.IsEmpty)
        {
            return S3Error.MissingRequestBody;
        }

        ObjectResult<BucketDescription> result = await call.Store.SetLockAsync(
            call.BucketRef, LockConfiguration.Parse(document), call.Cancellation);
        call.Response.ContentLength = result.IsOk ? 0 : null;
        return result.Error switch
        {
            ObjectError.None => null,
            ObjectError.VersioningRequired => S3Error.InvalidBucketState.Because(
                "Versioning must be 'Enabled' on the bucket to apply a Object Lock configuration"),
            _ => await ToErrorAsync(call, result.Error),
        };
    }

    /// <summary>The S3 error for a store error of a request that wanted object lock for a bucket.</summary>
    public static async ValueTask<S3Error> ToErrorAsync(S3Call call, ObjectError error) =>
        error == ObjectError.NodesOutdated && await call.Store.RequireAsync(StoreFeature.Locks, call.Cancellation) is { } obstacle
            ? S3Error.ServiceUnavailable.Because($"Not all nodes support object lock yet. {obstacle}")
            : error.ToS3();
}
