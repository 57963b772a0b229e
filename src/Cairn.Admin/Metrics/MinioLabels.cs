using System.Globalization;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>The values that MinIO gives to labels, where they differ from Cairn's.</summary>
internal static class MinioLabels
{
    /// <summary>MinIO's name of an operation of S3.</summary>
    public static string NameOf(string operation) => operation switch
    {
        "CreateBucket" => "PutBucket",
        "ListObjects" => "ListObjectsV1",
        "DeleteObjects" => "DeleteMultipleObjects",
        "PostObject" => "PostPolicyBucket",
        "CreateMultipartUpload" => "NewMultipartUpload",
        "UploadPart" => "PutObjectPart",
        "UploadPartCopy" => "CopyObjectPart",
        "ListParts" => "ListObjectParts",
        "GetObjectLockConfiguration" => "GetBucketObjectLockConfig",
        "PutObjectLockConfiguration" => "PutBucketObjectLockConfig",
        "GetBucketLifecycleConfiguration" or "PutBucketLifecycleConfiguration" or "GetBucketNotificationConfiguration"
            or "PutBucketNotificationConfiguration" => operation[..^"Configuration".Length],
        "GetBucketReplication" or "PutBucketReplication" or "DeleteBucketReplication" => operation + "Config",
        "ListenBucketNotification" => "ListenNotification",
        _ => operation.Replace("Acl", "ACL", StringComparison.Ordinal),
    };

    /// <summary>The upper bound of a class of durations; null if MinIO has no such class.</summary>
    public static string? FindBound(int index) => index == DurationBounds.Seconds.Length ? "+Inf"
        : DurationBounds.Seconds[index] is >= 0.05 and <= 10 and var seconds ? seconds.ToString("F3", CultureInfo.InvariantCulture)
        : null;
}
