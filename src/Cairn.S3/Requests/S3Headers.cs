namespace Cairn.S3.Requests;

/// <summary>The names of the request headers that both authorization and the operations read.</summary>
internal static class S3Headers
{
    public const string Encryption = "x-amz-server-side-encryption";
    public const string KmsKey = "x-amz-server-side-encryption-aws-kms-key-id";
    public const string CustomerAlgorithm = "x-amz-server-side-encryption-customer-algorithm";
    public const string LockMode = "x-amz-object-lock-mode";
    public const string RetainUntil = "x-amz-object-lock-retain-until-date";
    public const string LegalHold = "x-amz-object-lock-legal-hold";

    /// <summary>MinIO sets this header to "true" when it replicates a change.</summary>
    public const string ReplicationRequest = "x-minio-source-replication-request";
}
