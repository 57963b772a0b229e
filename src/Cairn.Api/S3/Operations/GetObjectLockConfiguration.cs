using Cairn.Api.S3.Errors;
using Cairn.Api.S3.Locks;
using Cairn.Api.S3.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;

namespace Cairn.Api.S3.Operations;

internal static class GetObjectLockConfiguration
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        if (!bucket.IsOk)
        {
            return bucket.Error.ToS3();
        }

        if (bucket.Value.Lock is not { } bucketLock)
        {
            return S3Error.ObjectLockConfigurationNotFound.With("BucketName", call.Bucket);
        }

        using var xml = new XmlOutput();
        LockConfiguration.Render(xml, bucketLock);
        await xml.RespondAsync(call);
        return null;
    }
}
