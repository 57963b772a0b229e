using Cairn.Api.S3.Authorization;
using Cairn.Api.S3.Buckets;
using Cairn.Api.S3.Errors;
using Cairn.Api.S3.Objects;
using Cairn.Api.S3.Xml;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Api.S3.Operations;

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
            return ObjectReading.ToError(result.Error, result.Value);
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
