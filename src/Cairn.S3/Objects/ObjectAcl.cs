using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Store;
using Cairn.S3.Buckets;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Objects;

/// <summary>The access control list that a request gives an object, where lists count in its bucket.</summary>
/// <remarks>
/// Invariant: the default ACL is not stored. So the record of such an object stays one that every release reads.
/// </remarks>
internal static class ObjectAcl
{
    /// <summary>Reads the list from the headers of a request that makes an object.</summary>
    /// <param name="call">The request.</param>
    /// <param name="owner">The owner of the object.</param>
    /// <param name="kept">What is to be kept; null: nothing.</param>
    public static S3Error? TryReadHeaders(S3Call call, Account owner, out string? kept)
    {
        kept = null;
        if (!call.BucketModel.HasAcls(call.Options))
        {
            return UnsupportedHeaders.CheckAcl(call);
        }

        if (AclHeaders.Read(call, owner) is not { } list)
        {
            return null;
        }

        if (!list.IsOk)
        {
            return list.Error;
        }

        kept = AclText.Write(list.Value, call.BucketOwner);
        if (list.Value.Grants.All(grant => grant.Grantee == owner.CanonicalId || grant.Grantee == call.BucketOwner.CanonicalId))
        {
            return null;
        }

        return CheckPublic(call, list.Value)
            ?? call.Authorize("s3:PutObjectAcl", call.Bucket, call.Key, new AccessSubject(IsNamed: true) { IsNewObject = true });
    }

    /// <summary>The error for a list that the bucket's public access block forbids.</summary>
    public static S3Error? CheckPublic(S3Call call, AccessControlList list) =>
        list.IsPublic && call.BucketModel.Access is { PublicAccessBlock.BlocksPublicAcls: true }
            ? S3Error.AccessDenied.Because(
                "The ACL would make the object public, which the bucket's public access block forbids (BlockPublicAcls).")
            : null;

    /// <summary>The S3 error for a store error of a request that may have given a list.</summary>
    public static async ValueTask<S3Error> ToErrorAsync(S3Call call, ObjectError error)
    {
        if (error != ObjectError.NodesOutdated)
        {
            return error.ToS3();
        }

        return await call.Store.RequireAsync(StoreFeature.Acls, call.Cancellation) is { } obstacle
            ? S3Error.ServiceUnavailable.Because($"Not all nodes support object ACLs yet. {obstacle}")
            : error.ToS3();
    }
}
