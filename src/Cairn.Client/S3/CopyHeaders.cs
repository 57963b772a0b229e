namespace Cairn.Client.S3;

/// <summary>The headers by which a tool that copies data learns from Cairn what S3 does not report.</summary>
public static class CopyHeaders
{
    /// <summary>Asks for the facts that an exact copy needs.</summary>
    public const string ForCopy = "x-cairn-for-copy";

    /// <summary>Says that the ETag comes from another store, so it need not be an MD5.</summary>
    public const string HasForeignETag = "x-cairn-has-foreign-etag";

    /// <summary>Asks HeadBucket for the ID of the bucket, and holds it in the response.</summary>
    public const string BucketId = "x-cairn-bucket-id";
}
