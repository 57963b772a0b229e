using System.Text;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Buckets;

/// <summary>The access control list of a bucket where lists count, as clients put it and ask for it.</summary>
/// <remarks>
/// Invariant: the default ACL is not stored. A bucket with an ACL also has its ownership stored, because the server's default can change.
/// </remarks>
internal static class BucketAcl
{
    private const string Root = "AccessControlPolicy";

    /// <summary>Answers the list.</summary>
    public static async Task<S3Error?> GetAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        if (!bucket.IsOk)
        {
            return bucket.Error.ToS3();
        }

        ObjectResult<BucketSettings> settings = await call.Store.GetBucketSettingsAsync(bucket.Value, call.Cancellation);
        if (!settings.IsOk)
        {
            return settings.Error.ToS3();
        }

        using var xml = new XmlOutput();
        AclDocument.Render(xml, AclDocument.Find(settings.Value) ?? AclDocument.CreatePrivate(call.BucketOwner));
        await xml.RespondAsync(call);
        return null;
    }

    /// <summary>Replaces the list.</summary>
    public static async Task<S3Error?> PutAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        if (!bucket.IsOk)
        {
            return bucket.Error.ToS3();
        }

        if (!call.BucketModel.HasAcls(call.Options))
        {
            return await OwnerAcl.CheckWriteAsync(call);
        }

        S3Result<AccessControlList> list = AclHeaders.Read(call, call.BucketOwner) ?? AclDocument.Parse(
            await BufferedBody.ReadAsync(call, needsIntegrity: false), call.BucketOwner);
        if (!list.IsOk)
        {
            return list.Error;
        }

        call.Response.ContentLength = 0;
        return await SetAsync(call, call.Options.ObjectOwnership, list.Value);
    }

    /// <summary>Keeps a list, and the ownership under which it counts.</summary>
    /// <param name="call">The request.</param>
    /// <param name="ownership">For a bucket that has none of its own.</param>
    /// <param name="list">The new list.</param>
    public static async Task<S3Error?> SetAsync(S3Call call, string ownership, AccessControlList list)
    {
        S3Error? obstacle = null;
        S3Error? error = await BucketSetting.UpdateAsync(call, settings =>
        {
            string present = ObjectOwnership.Read(settings) ?? ownership;
            obstacle = present == ObjectOwnership.Enforced ? S3Error.AccessControlListNotSupported
                : list.IsPublic && PublicAccess.Read(settings.Find(SettingNames.PublicAccessBlock)).BlocksPublicAcls
                    ? S3Error.AccessDenied.Because(
                        "The ACL would make the bucket public, which its public access block forbids (BlockPublicAcls).")
                : null;
            return obstacle is null
                ? settings.With(SettingNames.Acl, AclDocument.IsDefault(list) ? null : Render(list))
                    .With(SettingNames.Ownership, settings.Find(SettingNames.Ownership) ?? ObjectOwnership.Render(present))
                : settings;
        });
        return error ?? obstacle;
    }

    private static string Render(AccessControlList list)
    {
        using var xml = new XmlOutput();
        AclDocument.Render(xml, list);
        return Encoding.UTF8.GetString(xml.Bytes.Span);
    }
}
