namespace Cairn.Operator.Buckets;

/// <summary>The S3 actions that tenants can get. None of them changes a bucket's settings, so none changes its ownership tags.</summary>
internal static class ObjectActions
{
    public const string ListBucket = "s3:ListBucket";
    public const string ListUploads = "s3:ListBucketMultipartUploads";

    public static readonly string[] Describe = ["s3:GetBucketLocation", "s3:GetBucketVersioning", "s3:GetBucketObjectLockConfiguration"];

    public static readonly string[] List = [ListBucket, "s3:ListBucketVersions"];

    public static readonly string[] Read =
    [
        "s3:GetObject", "s3:GetObjectVersion", "s3:GetObjectAttributes", "s3:GetObjectVersionAttributes", "s3:GetObjectTagging",
        "s3:GetObjectVersionTagging", "s3:GetObjectRetention", "s3:GetObjectLegalHold",
    ];

    public static readonly string[] Upload =
        ["s3:PutObject", "s3:PutObjectTagging", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts"];

    public static readonly string[] Change =
    [
        "s3:DeleteObject", "s3:DeleteObjectVersion", "s3:DeleteObjectTagging", "s3:PutObjectVersionTagging",
        "s3:DeleteObjectVersionTagging", "s3:PutObjectRetention",
    ];

    public static readonly string[] All = [.. Read, .. Upload, .. Change, .. List, ListUploads, .. Describe];
}
