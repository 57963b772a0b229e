using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Operations;

internal static class DeleteBucketTagging
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ObjectResult<BucketDescription> result = await call.Store.UpdateBucketAsync(
            call.BucketRef, static bucket => bucket with { Tags = [] }, call.Cancellation);
        if (!result.IsOk)
        {
            return result.Error.ToS3();
        }

        call.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }
}
