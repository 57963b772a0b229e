using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Security;

namespace Cairn.S3.Requests;

/// <summary>Checks that hold for every operation on a bucket or an object.</summary>
internal static class CommonHeaders
{
    public static S3Error? Check(S3Call call)
    {
        if (call.Address.Level == ResourceLevel.Service)
        {
            return null;
        }

        if (!BucketName.IsPossible(call.Bucket))
        {
            return S3Error.InvalidBucketName;
        }

        return CheckOwner(call, "x-amz-expected-bucket-owner", call.BucketOwner) ?? ObjectKey.Check(call.Key);
    }

    /// <summary>The error when the request expects another owner of the bucket, or names something that is no account.</summary>
    public static S3Error? CheckOwner(S3Call call, string header, Account owner) =>
        call.Header(header) is not { } expected || expected == owner.Id || expected == owner.CanonicalId ? null
        : Account.IsId(expected) ? S3Error.AccessDenied
        : S3Error.InvalidBucketOwner.With("ArgumentName", header).With("ArgumentValue", expected);
}
