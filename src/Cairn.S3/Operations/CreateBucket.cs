using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Buckets;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Operations;

internal static class CreateBucket
{
    /// <summary>The region in which making one's own bucket again succeeds.</summary>
    private const string ClassicRegion = "us-east-1";

    private const string OwnershipHeader = "x-amz-object-ownership";

    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (!BucketName.IsValid(call.Bucket))
        {
            return RefuseName(call.Bucket);
        }

        Account caller = call.Signature.Identity.Account;
        Account? owner = call.BucketModel.Owner ?? (call.Bucket == call.Options.TablesBucket ? Account.Store : null);
        if (owner is not null && owner != caller)
        {
            return S3Error.BucketAlreadyExists;
        }

        string? ownership = call.Header(OwnershipHeader);
        S3Result<AccessControlList>? list = null;
        if ((CheckOwnership(ownership) ?? ReadAcl(call, ownership, out list)) is { } headerError)
        {
            return headerError;
        }

        // What opens the bucket takes the same rights as afterwards.
        bool setsOwnership = ownership is not null && ownership != call.Options.ObjectOwnership;
        if (((list is null ? null : call.Authorize("s3:PutBucketAcl", call.Bucket, ""))
            ?? (setsOwnership ? call.Authorize("s3:PutBucketOwnershipControls", call.Bucket, "") : null)) is { } denied)
        {
            return denied;
        }

        bool hasLock = string.Equals(
            call.Header("x-amz-bucket-object-lock-enabled"), "true", StringComparison.OrdinalIgnoreCase);
        if (hasLock && CheckLock(call) is { } lockDenied)
        {
            return lockDenied;
        }

        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        IReadOnlyList<KeyValuePair<string, string>> tags = [];
        if (!document.IsEmpty && ReadConfiguration(call, document, out tags) is { } error)
        {
            return error;
        }

        ObjectResult<BucketDescription> result = await CreateAsync(
            call, caller, new NewBucket(call.Bucket) { HasLock = hasLock, Tags = tags });
        // A bucket that is there keeps its tags. To answer 200 would say that it has those of the request.
        bool hasSettings = list is not null || setsOwnership;
        bool isAgain = result.Error == ObjectError.BucketAlreadyExists
            && call.Options.Region == ClassicRegion
            && tags.Count == 0
            && !hasLock
            && !hasSettings;
        if (!result.IsOk && !isAgain)
        {
            return hasLock ? await PutObjectLockConfiguration.ToErrorAsync(call, result.Error) : result.Error.ToS3();
        }

        // The bucket is there and closed until this has succeeded.
        call.Bind(result.Value!);
        if (hasSettings && await SetAsync(call, ownership ?? call.Options.ObjectOwnership, list?.Value) is { } settingsError)
        {
            return settingsError;
        }

        WriteArn(call);
        call.Response.Headers.Location = "/" + call.Bucket;
        call.Response.ContentLength = 0;
        return null;
    }

    // The bucket is made with versioning, too. One that is there is refused before anything ends the way back to older releases.
    private static S3Error? CheckLock(S3Call call) =>
        call.Authorize("s3:PutBucketObjectLockConfiguration", call.Bucket, "")
        ?? call.Authorize("s3:PutBucketVersioning", call.Bucket, "")
        ?? (call.BucketModel.Owner is null ? null : S3Error.BucketAlreadyOwnedByYou);

    /// <exception cref="S3Exception">Another account has the name, or the caller may not create buckets.</exception>
    private static async Task<ObjectResult<BucketDescription>> CreateAsync(
        S3Call call, Account owner, NewBucket bucket)
    {
        // The limit applies to each bucket, so new buckets would lift it. Many tools "create" their existing bucket before they upload.
        if (call.Quota.KeyBytes > 0 && call.BucketModel.Owner is null)
        {
            throw new S3Exception(S3Error.AccessDenied.Because(
                "An access key with a storage limit cannot create buckets. Create the bucket with another key."));
        }

        ObjectResult<BucketDescription> result =
            await AccountAdministration.CreateBucketAsync(call.Store, owner, bucket, call.Cancellation)
            ?? throw new S3Exception(S3Error.AccessDenied.Because("Cannot create a bucket because the account is being removed."));
        return result.Error == ObjectError.BucketAlreadyExists && result.Value is { } taken && Account.Of(taken.Owner) != owner
            ? throw new S3Exception(S3Error.BucketAlreadyExists)
            : result;
    }

    /// <summary>Names the bucket as policies do.</summary>
    public static void WriteArn(S3Call call) => call.Response.Headers["x-amz-bucket-arn"] = "arn:aws:s3:::" + call.Bucket;

    private static Task<S3Error?> SetAsync(S3Call call, string ownership, AccessControlList? list) =>
        ownership == ObjectOwnership.Enforced
            ? BucketSetting.UpdateAsync(
                call, settings => settings.With(SettingNames.Ownership, ObjectOwnership.Render(ownership)))
            : BucketAcl.SetAsync(call, ownership, list ?? AclDocument.CreatePrivate(call.BucketOwner));

    private static S3Error? CheckOwnership(string? ownership) => ownership is null || ObjectOwnership.IsKnown(ownership)
        ? null
        : S3Error.InvalidArgument
            .Because($"Invalid {OwnershipHeader} header: {ownership}")
            .With("ArgumentName", OwnershipHeader)
            .With("ArgumentValue", ownership);

    private static S3Error? ReadAcl(S3Call call, string? ownership, out S3Result<AccessControlList>? list)
    {
        list = null;
        if ((ownership ?? call.Options.ObjectOwnership) == ObjectOwnership.Enforced)
        {
            return UnsupportedHeaders.CheckAcl(call);
        }

        S3Result<AccessControlList>? read = AclHeaders.Read(call, call.BucketOwner);
        // The default ACL needs no setting.
        list = read is { IsOk: true } found && AclDocument.IsDefault(found.Value) ? null : read;
        return read?.Error;
    }

    private static S3Error? ReadConfiguration(
        S3Call call, ReadOnlyMemory<byte> document, out IReadOnlyList<KeyValuePair<string, string>> tags)
    {
        XmlElement configuration = XmlInput.Parse(document, "CreateBucketConfiguration");
        tags = configuration.Child("Tags") is { } set ? TagSet.Parse(set, TagSet.MaxOfBucket) : [];
        if (tags.Count > 0 && call.Authorize("s3:PutBucketTagging", call.Bucket, "") is { } denied)
        {
            return denied;
        }

        string? location = configuration.ChildText("LocationConstraint")?.Trim();
        return string.IsNullOrEmpty(location) || location == call.Options.Region || call.Options.AcceptsAnyRegion
            ? null
            : S3Error.InvalidLocationConstraint.With("LocationConstraint", location);
    }

    private static S3Error RefuseName(string name) => BucketName.FindReservedPart(name) is { } part
        ? S3Error.InvalidBucketName.Because($"The specified bucket is not valid. '{part}' is reserved, so rename it.")
        : S3Error.InvalidBucketName;
}
