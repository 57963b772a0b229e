using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Operations;

internal static class PutBucketTagging
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        IReadOnlyList<KeyValuePair<string, string>> tags = TagSet.Parse(document, TagSet.MaxOfBucket);
        ObjectResult<BucketDescription> result = await call.Store.UpdateBucketAsync(
            call.BucketRef, bucket => bucket with { Tags = tags }, call.Cancellation);
        if (!result.IsOk)
        {
            return result.Error.ToS3();
        }

        call.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }
}
