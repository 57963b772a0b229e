using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Layout;
using Cairn.Objects.Locks;
using Cairn.Objects.Versions;
using Cairn.S3.Conditions;
using Cairn.S3.Encryption;
using Cairn.S3.Locks;
using Cairn.S3.Replication;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Policies;

namespace Cairn.S3.Objects;

/// <summary>What the headers of a put, a copy or a new upload say about the object to be.</summary>
internal static class ObjectWrite
{
    public static S3Error? TryParse(S3Call call, out PutRequest? request)
    {
        request = null;
        string? acl = null;
        Account owner = call.ChooseOwner();
        S3Error? error = ObjectKey.CheckNew(call.Key) ?? ObjectAcl.TryReadHeaders(call, owner, out acl);
        if (error is not null)
        {
            return error;
        }

        if (StoredHeaders.TryCollect(call, out List<KeyValuePair<string, string>> metadata) is { } metadataError)
        {
            return metadataError;
        }

        string? tagging = call.Header("x-amz-tagging");
        if (TagSet.TryParseHeader(tagging, out IReadOnlyList<KeyValuePair<string, string>> tags) is { } tagError)
        {
            return tagError;
        }

        // The right to replicate includes the tags, where nothing denies them.
        bool isReplication = call.IsReplication;
        if (tags.Count > 0
            && call.Authorize("s3:PutObjectTagging", call.Bucket, call.Key) is { } denied
            && (!isReplication || call.Decision.Reason == AccessReason.StatementDenies))
        {
            return denied;
        }

        if (LockHeaders.TryRead(call, out Retention? retention, out bool? legalHold) is { } lockError)
        {
            return lockError;
        }

        if (EncryptionHeaders.TryRead(call, out EncryptionRequest? encryption) is { } encryptionError)
        {
            return encryptionError;
        }

        if (WriteConditions.TryParse(call, out WriteCondition? condition) is { } conditionError)
        {
            return conditionError;
        }

        request = new PutRequest
        {
            Bucket = call.BucketRef,
            Quota = call.Quota,
            Key = call.Key,
            Metadata = metadata,
            HasCopiedMark = ReplicaMark.FindText(metadata) is not null && !IsDelivery(call),
            Tags = tags,
            Acl = acl,
            Owner = owner == call.BucketOwner ? null : owner.Id,
            Retention = retention,
            LegalHold = legalHold,
            Encryption = call.Options.AwsLabels.Admit(encryption),
            StorageClass = call.Header("x-amz-storage-class") is { Length: > 0 } storageClass
                ? storageClass
                : StorageClasses.Standard,
            Condition = condition,
        };
        return isReplication ? ReplicationHeaders.TryComplete(call, request, out request)
            : call.Options.AwsLabels.Check(request.StorageClass);
    }

    /// <summary>The S3 error for a store error of what was parsed here.</summary>
    public static async ValueTask<S3Error> ToErrorAsync(S3Call call, PutRequest request, ObjectError error)
    {
        if (error == ObjectError.NodesOutdated
            && (request.HasClassLabel || request.Encryption?.Label is not null)
            && await LabelSupport.RequireAsync(call) is { } tooEarly)
        {
            return tooEarly;
        }

        if (request.Origin is not null)
        {
            bool isEncrypted = call.Request.Headers.ContainsKey("x-amz-server-side-encryption");
            return error == ObjectError.PreconditionFailed && isEncrypted && !request.Origin.IsNullVersion
                ? await ReplicatedChange.FollowAsync(call, request)
                : await ReplicationHeaders.ToErrorAsync(call, error);
        }

        // To ask whether lists are known would end the way back to a release before them, though nobody has given one.
        return error == ObjectError.NodesOutdated && request.Encryption is not null
            ? await EncryptionHeaders.RequireSupportAsync(call) ?? error.ToS3()
            : await ObjectAcl.ToErrorAsync(call, error);
    }

    // The rules of release 0.4.0 name no kind. Unlike S3 clients, they send no User-Agent.
    private static bool IsDelivery(S3Call call) => call.Header(ReplicaMark.KindHeader) is { } kind
        ? kind == ReplicaMark.Delivery
        : call.IsReplication || call.Request.Headers.UserAgent.Count == 0;
}
