using System.Collections.Frozen;
using Cairn.Http.Errors;
using Cairn.Primitives.Checksums;
using static Cairn.Http.Xml.DocumentShape;

namespace Cairn.Http.Xml;

/// <summary>The documents that operations read, by the name of their root.</summary>
internal static class DocumentShapes
{
    private const string DirectoryBuckets = "Directory buckets are not implemented.";

    /// <summary>MinIO's versioning that spares some keys: they would be versioned all the same.</summary>
    private const string PartialVersioning = "Versioning only part of a bucket is not implemented.";

    /// <summary>MinIO's rules by which all versions of an object go at once.</summary>
    private const string AllVersions = "Expiration of all versions of an object at once is not implemented.";

    private const string OtherTargets =
        "Events can be sent only to targets that are configured on this store. Specify the target's ARN in a QueueConfiguration.";

    private static readonly DocumentShape TableEncryption = Refused(
        "EncryptionConfiguration", "Metadata tables use the default encryption of the tables bucket. Configure the encryption there.");

    private static readonly DocumentShape JournalTable =
        Of("JournalTableConfiguration", Of("RecordExpiration", Text("Expiration"), Text("Days")), TableEncryption);

    private static readonly DocumentShape InventoryTable = Of("InventoryTableConfiguration", Text("ConfigurationState"), TableEncryption);

    public static readonly FrozenDictionary<string, DocumentShape> ByRoot = new[]
    {
        JournalTable,
        InventoryTable,
        Of(
            "MetadataConfiguration",
            JournalTable,
            InventoryTable,
            Refused("AnnotationTableConfiguration", "Annotation tables are not implemented.")),
        Of(
            "AccessControlPolicy",
            Of("Owner", Text("ID"), Text("DisplayName")),
            Of(
                "AccessControlList",
                Repeated(
                    "Grant",
                    Of("Grantee", Text("ID"), Text("DisplayName"), Text("EmailAddress"), Text("URI")),
                    Text("Permission")))),
        Of(
            "NotificationConfiguration",
            Repeated(
                "QueueConfiguration",
                Text("Id"),
                Text("Queue"),
                Repeated("Event"),
                Of("Filter", Of("S3Key", Repeated("FilterRule", Text("Name"), Text("Value"))))),
            Refused("TopicConfiguration", OtherTargets),
            Refused("CloudFunctionConfiguration", OtherTargets),
            Refused("EventBridgeConfiguration", OtherTargets)),
        Of(
            "CompleteMultipartUpload",
            Repeated(
                "Part",
                [
                    Text("ETag"),
                    Text("PartNumber"),
                    .. ChecksumKind.All.Select(kind => Text(kind.Element)),
                ])),
        Of(
            "CORSConfiguration",
            Repeated(
                "CORSRule",
                Text("ID"),
                Repeated("AllowedOrigin"),
                Repeated("AllowedMethod"),
                Repeated("AllowedHeader"),
                Repeated("ExposeHeader"),
                Text("MaxAgeSeconds"))),
        Of(
            "CreateBucketConfiguration",
            Text("LocationConstraint"),
            Refused("Location", DirectoryBuckets),
            Refused("Bucket", DirectoryBuckets),
            Of("Tags", TagShape())),
        Of(
            "Delete",
            Text("Quiet"),
            Repeated(
                "Object", Text("Key"), Text("VersionId"), Text("ETag"), Text("LastModifiedTime"), Text("Size"))),
        Of("AccelerateConfiguration", Text("Status")),
        Of(
            "BucketLoggingStatus",
            Refused("LoggingEnabled", "Server access logging is not implemented. Use the audit log instead.")),
        Of("RequestPaymentConfiguration", Text("Payer")),
        Of("LegalHold", Text("Status")),
        Of(
            "ObjectLockConfiguration",
            Text("ObjectLockEnabled"),
            Of("Rule", Of("DefaultRetention", Text("Mode"), Text("Days"), Text("Years")))),
        Of("LifecycleConfiguration", LifecycleRuleShape()),
        Of("OwnershipControls", Repeated("Rule", Text("ObjectOwnership"))),
        Of(
            "PublicAccessBlockConfiguration",
            Text("BlockPublicAcls"),
            Text("IgnorePublicAcls"),
            Text("BlockPublicPolicy"),
            Text("RestrictPublicBuckets")),
        ReplicationShape(),
        Of("Retention", Text("Mode"), Text("RetainUntilDate")),
        Of(
            "ServerSideEncryptionConfiguration",
            Repeated(
                "Rule",
                Of("ApplyServerSideEncryptionByDefault", Text("SSEAlgorithm"), Text("KMSMasterKeyID")),
                Text("BucketKeyEnabled"),
                Of("BlockedEncryptionTypes", Repeated("EncryptionType")))),
        Of("Tagging", Of("TagSet", TagShape())),
        Of(
            "VersioningConfiguration",
            Text("Status"),
            Text("MfaDelete"),
            Refused("ExcludedPrefixes", PartialVersioning),
            Refused("ExcludeFolders", PartialVersioning),
            Refused("PurgeOnDelete", "PurgeOnDelete, which deletes all versions of an object together, is not implemented.")),
        Of(
            "WebsiteConfiguration",
            Of("IndexDocument", Text("Suffix")),
            Of("ErrorDocument", Text("Key")),
            Of("RedirectAllRequestsTo", Text("HostName"), Text("Protocol")),
            Of("RoutingRules", RoutingRuleShape())),
    }.ToFrozenDictionary(shape => shape.Name, StringComparer.Ordinal);

    /// <summary>The error for the first element of a document that no operation reads.</summary>
    public static S3Error? Check(XmlElement root) =>
        ByRoot.TryGetValue(root.Name, out DocumentShape? shape) ? shape.Check(root) : null;

    private static DocumentShape ReplicationShape() => Of(
        "ReplicationConfiguration",
        Text("Role"),
        Repeated(
            "Rule",
            Text("ID"),
            Text("Status"),
            Text("Priority"),
            Text("Prefix"),
            Of("Filter", Text("Prefix"), Of("Tag", Text("Key"), Text("Value")), Of("And", Text("Prefix"), Pair("Tag"))),
            Of("DeleteMarkerReplication", Text("Status")),
            Of("DeleteReplication", Text("Status")),
            Of("ExistingObjectReplication", Text("Status")),
            Of("SourceSelectionCriteria", Of("ReplicaModifications", Text("Status")), Of("SseKmsEncryptedObjects", Text("Status"))),
            Of(
                "Destination",
                Text("Bucket"),
                Text("StorageClass"),
                Refused(
                    "Account",
                    "Choosing the owner of replicas is not implemented. The target's access key determines who owns the replicas."),
                Refused(
                    "AccessControlTranslation",
                    "Choosing the owner of replicas is not implemented. The target's access key determines who owns the replicas."),
                Refused("EncryptionConfiguration", "Choosing the encryption key for replicas is not implemented."),
                Refused("Metrics", "Metrics are always enabled for every target. Thresholds are not implemented."),
                Refused("ReplicationTime", "Replication Time Control is not implemented.")),
            Of(
                "Transformation",
                Of("RenamePrefix", Text("From"), Text("To")),
                Pair("SetMetadata"),
                Repeated("RemoveMetadata"),
                Of("SetTags", Pair("Tag")),
                Repeated("RemoveTag"))));

    private static DocumentShape RoutingRuleShape() => Repeated(
        "RoutingRule",
        Of("Condition", Text("KeyPrefixEquals"), Text("HttpErrorCodeReturnedEquals")),
        Of("Redirect", Text("HostName"), Text("Protocol"), Text("HttpRedirectCode"), Text("ReplaceKeyPrefixWith"), Text("ReplaceKeyWith")));

    private static DocumentShape Pair(string name) => Repeated(name, Text("Key"), Text("Value"));

    private static DocumentShape LifecycleRuleShape()
    {
        DocumentShape[] conditions =
        [
            Text("Prefix"),
            Text("ObjectSizeGreaterThan"),
            Text("ObjectSizeLessThan"),
        ];
        return Repeated(
            "Rule",
            Text("ID"),
            Text("Status"),
            Text("Prefix"),
            Of("Filter", [.. conditions, Of("Tag", Text("Key"), Text("Value")), Of("And", [.. conditions, TagShape()])]),
            Of(
                "Expiration",
                Text("Days"),
                Text("Date"),
                Text("ExpiredObjectDeleteMarker"),
                Refused("ExpiredObjectAllVersions", AllVersions)),
            Of("NoncurrentVersionExpiration", Text("NoncurrentDays"), Text("NewerNoncurrentVersions")),
            Of("AbortIncompleteMultipartUpload", Text("DaysAfterInitiation")),
            Repeated("Transition", Text("Days"), Text("Date"), Text("StorageClass")),
            Repeated(
                "NoncurrentVersionTransition",
                Text("NoncurrentDays"),
                Text("NewerNoncurrentVersions"),
                Text("StorageClass")),
            Refused("DelMarkerExpiration", AllVersions),
            Refused("AllVersionsExpiration", AllVersions));
    }

    private static DocumentShape TagShape() => Repeated("Tag", Text("Key"), Text("Value"));
}
