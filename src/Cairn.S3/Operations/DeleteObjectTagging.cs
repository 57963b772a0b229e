using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Operations;

internal static class DeleteObjectTagging
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ObjectResult<ObjectDescription> result = await call.Store.SetTagsAsync(
            call.BucketRef, call.Key, version, [], call.Stored?.Tags, call.Cancellation);
        if (!result.IsOk)
        {
            return result.Error.ToS3(result.Value);
        }

        ObjectHeaders.WriteVersion(call.Response, result.Value.VersionName, result.Value.IsVersioned);
        call.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }
}
