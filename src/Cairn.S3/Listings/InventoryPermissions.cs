using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Primitives.Inventory;
using Cairn.S3.Requests;
using Cairn.Security.Policies;

namespace Cairn.S3.Listings;

/// <summary>Determines what the signer of a request may see of a bucket's inventory and journal.</summary>
public static class InventoryPermissions
{
    /// <exception cref="S3Exception">The bucket's settings cannot be read.</exception>
    public static async Task<InventoryAccess> FindAsync(S3Call signed, string bucket, string prefix, CancellationToken cancellationToken)
    {
        S3Call call = signed.ForBucket(bucket);
        call.BucketModel = await BucketLookup.LoadAsync(call, bucket);
        ObjectResult<InventoryModel?> model = call.BucketRef.Id is { } id
            ? await call.Store.Inventories.FindModelAsync(id, cancellationToken)
            : default;
        return new InventoryAccess(
            new(Ask("s3:ListBucket").FindListed(), Ask("s3:ListBucketVersions").FindListed()),
            new(Ask("s3:GetObject").FindObjects(), Ask("s3:GetObjectVersion").FindObjects()),
            new(Ask("s3:GetObjectTagging").FindObjects(), Ask("s3:GetObjectVersionTagging").FindObjects()),
            call.BucketModel.HasAcls(call.Options),
            model.IsOk ? model.Value : throw new S3Exception(model.Error.ToS3()));

        S3RequestContext CreateContext() => new(call, call.Bucket, key: "", new AccessSubject(IsNamed: false));

        PermittedKeys Ask(string action) => new(
            new AccessRequest(call.Signature.Identity, action, call.Bucket, "")
            {
                Policies = call.Signature.Signer?.Policies,
                BucketAccess = BucketLookup.GetAccess(call, action, call.Bucket),
                Context = CreateContext(),
                TablesBucket = call.Options.TablesBucket,
            },
            prefix,
            IsAllowed);

        bool IsAllowed(AccessRequest request, Func<RequestContext, RequestContext> wrap)
        {
            S3RequestContext context = CreateContext();
            return AccessRules.Evaluate(request with { Context = wrap(context) }) == AccessVerdict.Allowed && context.Unknown is null;
        }
    }
}
