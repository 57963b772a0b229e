using Cairn.S3.Encryption;
using Cairn.S3.Locks;
using Cairn.S3.Replication;
using Cairn.S3.Requests;

namespace Cairn.S3.Routing;

/// <summary>Headers and parameters of S3 and MinIO that mean the same for many operations.</summary>
/// <remarks>
/// The rows of the operation table say what each operation heeds, ignores or refuses by itself; what stands here holds
/// for all others. Names of headers are in lower case.
/// </remarks>
internal static class KnownInputs
{
    /// <summary>Read before the operation: signature, owner, framing of the body.</summary>
    public static readonly string[] HeededByAll =
    [
        "x-amz-content-sha256",
        "x-amz-date",
        "x-amz-decoded-content-length",
        "x-amz-expected-bucket-owner",
        "x-amz-security-token",
        "x-amz-trailer",
    ];

    /// <summary>Checksums of a body, or of an object made of parts.</summary>
    public static readonly string[] Checksums =
    [
        "x-amz-checksum-crc32",
        "x-amz-checksum-crc32c",
        "x-amz-checksum-crc64nvme",
        "x-amz-checksum-md5",
        "x-amz-checksum-sha1",
        "x-amz-checksum-sha256",
        "x-amz-checksum-sha512",
        "x-amz-checksum-xxhash128",
        "x-amz-checksum-xxhash3",
        "x-amz-checksum-xxhash64",
    ];

    /// <summary>What a body is compared with.</summary>
    public static readonly string[] Body =
        ["content-length", "content-md5", "x-amz-sdk-checksum-algorithm", .. Checksums];

    /// <summary>The access control list to be.</summary>
    public static readonly string[] Acl =
    [
        "x-amz-acl",
        "x-amz-grant-full-control",
        "x-amz-grant-read",
        "x-amz-grant-read-acp",
        "x-amz-grant-write",
        "x-amz-grant-write-acp",
    ];

    /// <summary>See <see cref="OperationRow.Missing"/>.</summary>
    public const string MissingForNewObjects = "dual-layer encryption";

    /// <summary>What is kept with a new object.</summary>
    public static readonly string[] NewObject =
    [
        .. Acl,
        .. LockHeaders.All,
        .. EncryptionHeaders.ForNewObjects,
        "cache-control",
        "content-disposition",
        "content-encoding",
        "content-language",
        "content-type",
        "expires",
        "x-amz-meta-",
        "x-amz-storage-class",
        "x-amz-tagging",
        "x-amz-website-redirect-location",
    ];

    /// <summary>Conditions of a write on what is there.</summary>
    public static readonly string[] WriteConditions = ["if-match", "if-none-match"];

    /// <summary>The source of a copy, and the conditions on it.</summary>
    public static readonly string[] CopySource =
    [
        "x-amz-copy-source",
        "x-amz-copy-source-if-match",
        "x-amz-copy-source-if-modified-since",
        "x-amz-copy-source-if-none-match",
        "x-amz-copy-source-if-unmodified-since",
        "x-amz-copy-source-range",
        .. CustomerKeyHeaders.OfSource,
        "x-amz-source-expected-bucket-owner",
    ];

    /// <summary>What GetObject and HeadObject understand.</summary>
    public static readonly string[] ObjectRead =
    [
        "if-match",
        "if-modified-since",
        "if-none-match",
        "if-range",
        "if-unmodified-since",
        "partNumber",
        "range",
        "response-cache-control",
        "response-content-disposition",
        "response-content-encoding",
        "response-content-language",
        "response-content-type",
        "response-expires",
        "versionId",
        "x-amz-checksum-mode",
        .. CustomerKeyHeaders.All,
        "x-amz-tagging-directive",
    ];

    /// <summary>Headers and parameters that no operation needs to heed, and why.</summary>
    public static readonly (string Name, string Reason)[] Ignored =
    [
        ("x-amz-bypass-governance-retention", "it applies only to operations that delete versions or weaken their locks"),
        ("x-amz-mfa", "MFA delete cannot be enabled"),
        ("x-amz-object-annotation-directive", "objects have no annotations"),
        ("x-amz-optional-object-attributes", "no object is archived, so none has a restore status"),
        ("x-amz-request-payer", "requests are free"),
        ("x-amz-server-side-encryption-bucket-key-enabled", "master keys are held locally, so no key service is called per object"),
    ];

    /// <summary>What would change the meaning of a request to an operation that does not heed it.</summary>
    public static readonly InputRefusal[] Refused =
    [
        .. CopySource.Select(name =>
            InputRefusal.Invalid(name, "You can only specify a copy source header for copy requests.")),
        .. EncryptionHeaders.ForNewObjects.Select(name =>
            InputRefusal.Invalid(name, $"{name} header is not supported for this operation.")),
        .. LockHeaders.All.Select(name =>
            InputRefusal.Invalid(name, $"{name} header is not supported for this operation.") with { IsForWritesOnly = true }),
        .. Array.ConvertAll(
            (string[])
            [
                .. WriteConditions,
                "if-modified-since",
                "if-unmodified-since",
                "x-amz-if-match-initiated-time",
                "x-amz-if-match-last-modified-time",
                "x-amz-if-match-size",
            ],
            name => InputRefusal.NotImplemented(name, $"The condition {name} is not implemented for this operation.")
                with { IsForWritesOnly = true }),
        InputRefusal.NotImplemented("content-range", "Overwriting part of an object is not implemented.")
            with { IsForWritesOnly = true },
        InputRefusal.NotImplemented("x-amz-write-offset-bytes", "Appending to objects is not implemented.")
            with { IsForWritesOnly = true },
        InputRefusal.Invalid("partNumber", "A part number requires an upload ID.") with { IsForWritesOnly = true },
        InputRefusal.Invalid("versionId", "This operation does not accept a version-id."),
        .. OfMinio(),
    ];

    /// <summary>
    /// Whether an unknown header belongs to a family that guards data: to ignore a new member could lose some.
    /// </summary>
    public static bool Protects(string name) =>
        name.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase)
        && (name.StartsWith("x-amz-if-", StringComparison.OrdinalIgnoreCase)
            || name.StartsWith("x-amz-object-lock-", StringComparison.OrdinalIgnoreCase)
            || name.StartsWith("x-amz-copy-source-", StringComparison.OrdinalIgnoreCase)
            || name.StartsWith("x-amz-server-side-encryption-", StringComparison.OrdinalIgnoreCase));

    private static InputRefusal[] OfMinio()
    {
        const string replication = "A replication request from another store must specify the version in the versionId parameter.";
        InputRefusal[] refusals =
        [
            InputRefusal.NotImplemented(S3Headers.ReplicationRequest, replication) with { IsForWritesOnly = true },
            InputRefusal.NotImplemented(ReplicationHeaders.DeleteMarker, replication) with { IsForWritesOnly = true },
            InputRefusal.NotImplemented("x-minio-extract", "Reading from inside an archive is not implemented."),
            InputRefusal.NotImplemented(
                "x-amz-meta-snowball-auto-extract",
                "Unpacking an uploaded archive is not implemented. Upload its files one by one.")
                with { IsForWritesOnly = true },
            InputRefusal.NotImplemented("lambdaArn", "Transforming an object while it is read is not implemented."),
            InputRefusal.NotImplemented("replication-metrics", "Run 'cairn admin replication status' to see the replication status."),
        ];
        return Array.ConvertAll(refusals, refusal => refusal with { NeutralValue = "false" });
    }
}
