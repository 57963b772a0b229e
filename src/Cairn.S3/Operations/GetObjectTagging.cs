using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class GetObjectTagging
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ObjectResult<ObjectDescription> result = await call.Store.DescribeAsync(
            call.BucketRef, call.Key, version, call.Cancellation);
        if (!result.IsOk)
        {
            return result.Error.ToS3(result.Value);
        }

        if (AccessInputs.Confirm(call, result.Value) is { } denied)
        {
            return denied;
        }

        ObjectHeaders.WriteVersion(call.Response, result.Value.VersionName, result.Value.IsVersioned);
        using var xml = new XmlOutput();
        TagSet.Render(xml, result.Value.Tags);
        await xml.RespondAsync(call);
        return null;
    }
}
