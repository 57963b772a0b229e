using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Documents;
using Cairn.Primitives.Inventory;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Policies;

namespace Cairn.S3.Requests;

/// <summary>Finds what the settings of a request's buckets say, before anybody is authorised.</summary>
/// <remarks>
/// Invariants: settings that cannot be read are never taken for none. Such a request ends in 503; root alone can still put or
/// delete them. Root can also use a bucket whose settings may be lost, because it could remove any restriction in them.
/// The request is bound to the bucket that was found. Otherwise somebody could begin a request, delete the bucket, and
/// end the request in the next bucket of that name.
/// Cost: two look-ups in memory, and no allocation, for a bucket without settings.
/// </remarks>
public static class BucketLookup
{
    /// <summary>Loads the settings of a bucket: the addressed one, the source of a copy, or one of a list.</summary>
    public static ValueTask<BucketModel> LoadAsync(S3Call call, string bucket) =>
        bucket == call.Options.TablesBucket ? LoadTablesBucketAsync(call, bucket) : LoadSettingsAsync(call, bucket);

    private static async ValueTask<BucketModel> LoadTablesBucketAsync(S3Call call, string bucket)
    {
        BucketModel model = await LoadSettingsAsync(call, bucket);
        if (model.Owner is { IsStore: false })
        {
            // Tables are never stored in a bucket of another account.
            return model;
        }

        if (bucket == call.Bucket && InventoryModel.IsFile(call.Key))
        {
            call.InventorySource = await InventoryPermissions.FindSourceAsync(call);
        }

        ObjectResult<bool> isClosed = await TablesBucketMark.IsClosedAsync(call.Store.Documents, call.Cancellation);
        if (!isClosed.IsOk)
        {
            return BucketModel.Unknown(isClosed.Error.ToS3()).Close();
        }

        return isClosed.Value ? model.Close() : model;
    }

    private static async ValueTask<BucketModel> LoadSettingsAsync(S3Call call, string bucket)
    {
        if (bucket.Length == 0 || !BucketName.IsPossible(bucket))
        {
            return bucket.Length == 0 ? BucketModel.None : BucketModel.Missing;
        }

        ObjectResult<BucketDescription> found = await call.Store.GetBucketAsync(call.Locate(bucket), call.Cancellation);
        if (!found.IsOk)
        {
            return found.Error == ObjectError.NoSuchBucket ? BucketModel.Missing : BucketModel.Unknown(found.Error.ToS3());
        }

        call.Bind(found.Value);
        BucketModel model;
        try
        {
            ObjectResult<BucketSettings> settings = await call.Store.GetBucketSettingsAsync(found.Value, call.Cancellation);
            model = !settings.IsOk ? DescribeUnknown(call, settings.Error)
                : ReferenceEquals(settings.Value, BucketSettings.None) ? BucketModel.None
                : settings.Value.Read(BucketModel.Read);
        }
        catch (RecordFormatException exception)
        {
            model = BucketModel.Unknown(S3Error.ServiceUnavailable.Because(exception.Message));
        }

        model = model.OwnedBy(found.Value.Owner);
        return found.Value.Tags.Count == 0 ? model : model with { Tags = found.Value.Tags };
    }

    /// <summary>What a bucket says of who may use it.</summary>
    /// <exception cref="S3Exception">Nobody can know it now.</exception>
    public static BucketAccess? GetAccess(S3Call call, string action, string bucket)
    {
        if (bucket.Length == 0)
        {
            return null;
        }

        BucketModel model = GetModel(call, bucket);
        bool isRootAdmitted = model.IsDamaged && call.Signature.Identity.Kind == IdentityKind.Root;
        if (model.Problem is not null && !isRootAdmitted && !IsMending(call, action))
        {
            throw new S3Exception(model.Problem);
        }

        // Whoever makes a bucket asks his own account, and hears afterwards that the name is taken.
        Account caller = call.Signature.Identity.Account;
        bool isNobodys = model.Owner is null || (action == "s3:CreateBucket" && model.Owner != caller);
        return !isNobodys || (caller.IsStore && model.Access is { IsClosed: true }) ? model.Access
            : caller.IsStore ? null
            : new BucketAccess(caller);
    }

    /// <summary>What the settings of a bucket of the request say.</summary>
    public static BucketModel GetModel(S3Call call, string bucket) =>
        bucket.Length == 0 ? BucketModel.None
        : bucket == call.Bucket ? call.BucketModel
        : bucket == call.OtherBucket.Bucket ? call.OtherBucket.Model
        : throw new InvalidOperationException("The request refers to a bucket whose settings were not loaded.");

    private static BucketModel DescribeUnknown(S3Call call, ObjectError error) => error == ObjectError.RecordDamaged
        ? BucketModel.Damaged(error.ToS3(), canEncrypt: call.Store.MasterKeys?.GetReport().Keys.Count > 0)
        : BucketModel.Unknown(error.ToS3());

    private static bool IsMending(S3Call call, string action) =>
        call.Signature.Identity.Kind == IdentityKind.Root
        && call.BucketRef.Id is not null
        && action is "s3:PutBucketPolicy" or "s3:DeleteBucketPolicy" or "s3:PutBucketPublicAccessBlock" or "s3:PutBucketCORS"
            or "s3:PutEncryptionConfiguration";
}
