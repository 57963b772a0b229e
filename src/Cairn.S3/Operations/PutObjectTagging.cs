using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class PutObjectTagging
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        // Who may do this by the present tags alone may not do it to a version that has others.
        ObjectResult<ObjectDescription> result = await call.Store.SetTagsAsync(
            call.BucketRef, call.Key, version, TagSet.Parse(document, TagSet.MaxOfObject), call.Stored?.Tags, call.Cancellation);
        if (!result.IsOk)
        {
            return result.Error.ToS3(result.Value);
        }

        ObjectHeaders.WriteVersion(call.Response, result.Value.VersionName, result.Value.IsVersioned);
        call.Response.ContentLength = 0;
        return null;
    }
}
