using Cairn.Objects;
using Cairn.Objects.Versions;

namespace Cairn.Http.Errors;

/// <summary>What the store's errors are called in S3.</summary>
public static class ObjectErrors
{
    /// <exception cref="S3Exception">The result has no value.</exception>
    public static T OrThrow<T>(this ObjectResult<T> result) => result.IsOk ? result.Value : throw new S3Exception(result.Error.ToS3());

    /// <summary>The S3 error for a reason of the store, which must not be None.</summary>
    public static S3Error ToS3(this ObjectError error) => error switch
    {
        ObjectError.NoSuchBucket => S3Error.NoSuchBucket,
        ObjectError.BucketAlreadyExists => S3Error.BucketAlreadyOwnedByYou,
        ObjectError.BucketNotEmpty => S3Error.BucketNotEmpty,
        ObjectError.NoSuchKey => S3Error.NoSuchKey,
        ObjectError.NoSuchVersion => S3Error.NoSuchVersion,
        ObjectError.VersionIsDeleteMarker => S3Error.MethodNotAllowed,
        ObjectError.NoSuchUpload => S3Error.NoSuchUpload,
        ObjectError.InvalidPart => S3Error.InvalidPart,
        ObjectError.InvalidPartOrder => S3Error.InvalidPartOrder,
        ObjectError.PartTooSmall => S3Error.EntityTooSmall,
        ObjectError.CompletionMismatch => S3Error.BadDigest.Because(
            "The size or checksum you specified for the object did not match the uploaded parts."),
        ObjectError.PreconditionFailed => S3Error.PreconditionFailed,
        ObjectError.Conflict => S3Error.ConditionalRequestConflict,
        ObjectError.VersionLocked => S3Error.ObjectLocked,
        ObjectError.NoObjectLock => S3Error.NoBucketLock,
        ObjectError.NullVersion => S3Error.InvalidRequest.Because(
            "The null version cannot be locked: it was written while versioning was not enabled. Copy the object onto itself and lock "
            + "the new version."),
        ObjectError.VersioningRequired => S3Error.InvalidBucketState,
        ObjectError.DateAhead => S3Error.InvalidArgument.Because(
            "The version cannot be accepted yet because its timestamp is ahead of this store's clock. Synchronize the clocks. "
            + "If they agree, a wrong clock has dated the key's last write here. Replace that write with an ordinary upload."),
        ObjectError.ReadQuorumLost => S3Error.ServiceUnavailable.Because(
            "Read quorum lost: too few drives are responding. Nothing was changed; try again."),
        ObjectError.RecordDamaged => S3Error.ServiceUnavailable.Because(RecordFormatException.Damaged),
        ObjectError.WriteQuorumLost => S3Error.ServiceUnavailable.Because(
            "Write quorum lost: too few drives are accepting writes. Nothing was changed; try again."),
        ObjectError.SiteQuorumLost => S3Error.ServiceUnavailable.Because(
            "Too few sites are responding for the replication mode, or this site is leaving its federation or has left it. "
            + "Nothing was changed; try again, or write to a site in the majority."),
        ObjectError.OutcomeUnknown => S3Error.OutcomeUnknown,
        ObjectError.StorageFull => S3Error.StorageFull,
        ObjectError.QuotaExceeded => S3Error.QuotaExceeded,
        ObjectError.AccountQuotaExceeded => S3Error.QuotaExceeded.Because(
            "The bucket's account would exceed its storage limit. Delete objects, abort incomplete uploads, or ask the store's "
            + "administrator to raise the limit."),
        ObjectError.KeyQuotaExceeded => S3Error.QuotaExceeded.Because(
            "The bucket would exceed the storage limit of this access key. Delete objects, abort incomplete uploads, or ask the store's "
            + "administrator to raise the limit."),
        ObjectError.NodesOutdated => S3Error.ServiceUnavailable.Because(
            "Another node runs an older release that does not support this write. Upgrade that node and try again."),
        ObjectError.NoMasterKey => S3Error.NotImplemented.Because(
            "Server side encryption specified, but this node has no master key. Configure a master key."),
        ObjectError.UnknownMasterKey => S3Error.KmsKeyNotFound,
        ObjectError.MasterKeyMissing => S3Error.KmsKeyNotFound.Because(
            "This node does not have the master key that the object is encrypted with. Restore the key to the master key file."),
        ObjectError.CustomerKeyRequired => S3Error.InvalidRequest.Because(
            "The object was stored using a form of Server Side Encryption. The correct parameters must be provided to retrieve the "
            + "object."),
        ObjectError.CustomerKeyWrong => S3Error.AccessDenied.Because(
            "Requests specifying Server Side Encryption with Customer provided keys must provide the correct secret key."),
        ObjectError.CustomerKeyNotUsed => S3Error.InvalidRequest.Because(
            "The encryption parameters are not applicable to this object."),
        ObjectError.InvalidStorageClass => S3Error.InvalidStorageClass,
        _ => S3Error.InternalError,
    };

    /// <summary>What the store's refusal means, with the headers that say that a delete marker is the reason.</summary>
    public static S3Error ToS3(this ObjectError reason, ObjectDescription? marker)
    {
        S3Error error = reason.ToS3();
        if (marker is not { IsDeleteMarker: true })
        {
            return error;
        }

        error = error
            .WithHeader("x-amz-delete-marker", "true")
            .WithHeader("x-amz-version-id", marker.VersionName);
        return reason == ObjectError.VersionIsDeleteMarker
            ? error
                .WithHeader("Last-Modified", HttpDate.Format(marker.LastModified))
                .WithHeader("Date", HttpDate.ForAnswer(marker.LastModified))
                .WithHeader("Allow", "DELETE")
            : error;
    }
}
