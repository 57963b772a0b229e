using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Locks;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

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
