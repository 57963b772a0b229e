using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Buckets;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Operations;

internal static class PutObjectAcl
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ObjectResult<ObjectDescription> found = await call.Store.DescribeAsync(call.BucketRef, call.Key, version, call.Cancellation);
        if (!found.IsOk)
        {
            return found.Error.ToS3(found.Value);
        }

        if (!call.BucketModel.HasAcls(call.Options))
        {
            return await OwnerAcl.CheckWriteAsync(call);
        }

        if (AccessInputs.Confirm(call, found.Value) is { } denied)
        {
            return denied;
        }

        Account owner = call.FindOwner(found.Value.Owner);
        S3Result<AccessControlList> list =
            AclHeaders.Read(call, owner) ?? AclDocument.Parse(await BufferedBody.ReadAsync(call, needsIntegrity: false), owner);
        if (!list.IsOk)
        {
            return list.Error;
        }

        if (ObjectAcl.CheckPublic(call, list.Value) is { } blocked)
        {
            return blocked;
        }

        if (list.Value.Grants.Count == 0 && await BucketSetting.AllowWiderAsync(call, "an empty ACL") is { } tooEarly)
        {
            return tooEarly;
        }

        // A caller whom only the present ACL or tags allow this must not change a version that has others.
        var change = new AclChange(AclText.Write(list.Value, call.BucketOwner))
        {
            Owner = found.Value.Owner,
            Present = call.Stored?.Acl is { } acl ? AclText.Write(acl, call.BucketOwner) : null,
            PresentTags = call.Stored?.Tags,
        };
        ObjectResult<ObjectDescription> result = await call.Store.SetAclAsync(
            call.BucketRef, call.Key, version, change, call.Cancellation);
        if (!result.IsOk)
        {
            return result.Error == ObjectError.NodesOutdated
                ? await ObjectAcl.ToErrorAsync(call, result.Error)
                : result.Error.ToS3(result.Value);
        }

        call.Response.ContentLength = 0;
        return null;
    }
}
