using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class GetObjectAcl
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

        // Where lists do not count, the owner's is the only one, whatever the object kept from before.
        using var xml = new XmlOutput();
        AclDocument.Render(xml, AccessInputs.ToStored(call, call.Bucket, result.Value).Acl ?? AclDocument.CreatePrivate(call.BucketOwner));
        await xml.RespondAsync(call);
        return null;
    }
}
