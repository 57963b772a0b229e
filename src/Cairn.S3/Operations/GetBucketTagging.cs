using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class GetBucketTagging
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        if (!bucket.IsOk)
        {
            return bucket.Error.ToS3();
        }

        if (bucket.Value.Tags.Count == 0)
        {
            return S3Error.NoSuchTagSet;
        }

        using var xml = new XmlOutput();
        TagSet.Render(xml, bucket.Value.Tags);
        await xml.RespondAsync(call);
        return null;
    }
}
