using Cairn.Admin.Calls;
using Cairn.Http.Tables;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;
using Cairn.Security.Policies;

namespace Cairn.Admin.TableAccess;

/// <summary>Applies the authorization of the S3 API to the objects that a user reads or writes with SQL.</summary>
internal static class UserBuckets
{
    private const string ReadAction = "s3:GetObject";

    private static readonly string[] Actions = [ReadAction, "s3:ListBucket"];

    /// <summary>Whether the user's own policies might allow reading or listing some object.</summary>
    public static bool MayUseAny(S3Call call) => call.Signature.Identity.Account.IsStore && Actions.Any(action =>
        !AccessOutlook.IsHopeless(new AccessRequest(call.Signature.Identity, action, "", "")
        {
            Policies = call.Signature.Signer?.Policies,
        }));

    public static async Task<UserBucket> OpenAsync(S3Call request, string bucket, UserUploads uploads)
    {
        S3Call call = request.ForBucket(bucket);
        call.SignedService = request.SignedService;
        call.BucketModel = await BucketLookup.LoadAsync(call, bucket);
        return new UserBucket(call.Store, call.BucketRef, prefix => call.AuthorizeListing(bucket, prefix) is null, MayRead)
        {
            PutAsync = (key, contentType, content, token) => uploads.PutAsync(call, key, contentType, content, token),
        };

        bool MayRead(string key, ObjectDescription? found)
        {
            StoredObject? stored = found is null ? null : StoredObject.Of(found, call.BucketModel, call.Options);
            return call.Authorize(ReadAction, bucket, key, new AccessSubject(IsNamed: false) { Stored = stored }) is null;
        }
    }
}
