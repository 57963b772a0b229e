using Cairn.Http.Errors;

namespace Cairn.S3.Requests;

/// <summary>
/// Headers that some operations understand and that they refuse, or refuse for most values. What an operation does not
/// understand at all never comes this far: the operation table refuses it.
/// </summary>
internal static class UnsupportedHeaders
{
    /// <summary>Where lists do not count, only those that give the owner everything are accepted.</summary>
    public static S3Error? CheckAcl(S3Call call)
    {
        if (call.Header("x-amz-acl") is { } acl && acl is not ("private" or "bucket-owner-full-control" or ""))
        {
            return S3Error.AccessControlListNotSupported;
        }

        // From another account, "private" asks that the owner of the bucket cannot read the object.
        if (call.Header("x-amz-acl") == "private" && call.Signature.Signer is { } signer && signer.Identity.Account != call.BucketOwner)
        {
            return S3Error.AccessControlListNotSupported;
        }

        return call.Header("x-amz-grant-read") is null
            && call.Header("x-amz-grant-write") is null
            && call.Header("x-amz-grant-read-acp") is null
            && call.Header("x-amz-grant-write-acp") is null
            && call.Header("x-amz-grant-full-control") is null
                ? null
                : S3Error.AccessControlListNotSupported;
    }
}
