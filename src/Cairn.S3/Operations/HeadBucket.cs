using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class HeadBucket
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        if (!bucket.IsOk)
        {
            return bucket.Error.ToS3();
        }

        if (call.Request.Headers.ContainsKey(OriginHeaders.Origin) && call.Signature.Signer is { } signer
            && call.Authenticator.Identities is { } identities)
        {
            await OriginHeaders.AnswerAsync(call.Http, identities.Of(signer.Identity.Account), signer);
        }

        if (call.Request.Headers.ContainsKey(OriginHeaders.BucketId))
        {
            call.Response.Headers[OriginHeaders.BucketId] = bucket.Value.Id.ToString();
        }

        CreateBucket.WriteArn(call);
        call.Response.Headers["x-amz-bucket-region"] = call.Options.Region;
        call.Response.Headers["x-amz-access-point-alias"] = "false";
        call.Response.ContentType = "application/xml";
        return null;
    }
}
