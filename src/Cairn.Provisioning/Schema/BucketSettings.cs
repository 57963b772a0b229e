using static Cairn.Provisioning.Schema.Field;
using Table = Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.Provisioning.Schema;

/// <summary>The field for each setting in the table. The fields of rules have the names of the AWS CLI.</summary>
internal static class BucketSettings
{
    private static readonly Field Status = Choice("status", "Enabled", "Disabled");
    private static readonly Field RuleStatus = Status with { Default = "Enabled" };
    private static readonly Field Id = Text("id").At("ID");
    private static readonly Field Protocol = Choice("protocol", "http", "https");

    public static readonly BucketSetting Versioning = new(
        Table.Versioning,
        Choice("versioning", "Enabled", "Suspended", "Disabled").At("VersioningConfiguration/Status"))
    {
        IsPermanent = true,
    };

    public static readonly BucketSetting ObjectLock = new(Table.ObjectLock, Group(
        "objectLock",
        Choice("status", "Enabled").At("ObjectLockEnabled") with { Default = "Enabled" },
        Choice("mode", "GOVERNANCE", "COMPLIANCE").At("Rule/DefaultRetention/Mode"),
        Number("days").At("Rule/DefaultRetention/Days"),
        Number("years").At("Rule/DefaultRetention/Years")).At("ObjectLockConfiguration").WithShorthand().OrNone())
    {
        IsPermanent = true,
    };

    public static readonly BucketSetting Ownership = new(
        Table.Ownership,
        Choice("ownership", "BucketOwnerEnforced", "BucketOwnerPreferred", "ObjectWriter").At("OwnershipControls/Rule/ObjectOwnership"))
    {
        IsPermanent = true,
    };

    public static readonly BucketSetting Quota = new(Table.Quota, new Field("quota", FieldKind.Size).OrNone());

    public static readonly BucketSetting Policy = new(Table.Policy, new Field("policy", FieldKind.Policy).OrNone());

    public static readonly BucketSetting Acl = new(Table.Acl, Group(
        "acl",
        Text("grantee").Required(),
        Choice("permission", "READ", "WRITE", "READ_ACP", "WRITE_ACP", "FULL_CONTROL").Required())
        .ListOf("AccessControlList/Grant").OrNone());

    public static readonly BucketSetting PublicAccessBlock = new(Table.PublicAccessBlock, Group(
        "publicAccessBlock",
        Flag("blockPublicAcls") with { Default = "false" },
        Flag("ignorePublicAcls") with { Default = "false" },
        Flag("blockPublicPolicy") with { Default = "false" },
        Flag("restrictPublicBuckets") with { Default = "false" }).At("PublicAccessBlockConfiguration").OrNone());

    public static readonly BucketSetting Notifications = new(Table.Notification, Group(
        "notifications",
        Text("id"),
        Text("queueArn").At("Queue").Required(),
        Text("events").ListOf("Event").Required(),
        Group("filter", Group("key", Group("filterRules", Text("name"), Text("value")).ListOf("FilterRule")).At("S3Key")))
        .ListOf("NotificationConfiguration/QueueConfiguration").OrNone());

    public static readonly BucketSetting MetadataTables = new(Table.MetadataTables, Group(
        "metadataTables",
        Choice("inventory", "ENABLED", "DISABLED").At("InventoryTableConfiguration/ConfigurationState")
            with { Default = "ENABLED" },
        Number("journalDays").At("JournalTableConfiguration/RecordExpiration/Days"))
        .At("MetadataConfiguration").OrNone());

    /// <summary>The settings in the order in which a file and a diff show them.</summary>
    public static readonly BucketSetting[] All =
    [
        new(Table.Encryption, Encryption.OrNone()),
        Versioning,
        ObjectLock,
        Quota,
        new(Table.Tagging, new Field("tags", FieldKind.Tags).At("Tagging/TagSet/Tag").OrNone()),
        new(Table.Lifecycle, Lifecycle.OrNone()),
        new(Table.Cors, Cors.OrNone()),
        new(Table.Website, Website.OrNone()),
        Notifications,
        new(Table.Replication, Replication.OrNone()),
        Ownership,
        Acl,
        Policy,
        PublicAccessBlock,
        MetadataTables,
    ];

    private static Field Encryption => Group(
        "encryption",
        Choice("algorithm", "AES256", "aws:kms").At("ApplyServerSideEncryptionByDefault/SSEAlgorithm"),
        Text("masterKey").At("ApplyServerSideEncryptionByDefault/KMSMasterKeyID"),
        Flag("bucketKeyEnabled"),
        Choice("blockedTypes", "SSE-C", "NONE").ListOf("BlockedEncryptionTypes/EncryptionType"))
        .At("ServerSideEncryptionConfiguration/Rule").WithShorthand();

    private static Field Lifecycle => Group(
        "lifecycle",
        Id.Required(),
        RuleStatus,
        Text("prefix"),
        Filter(Text("prefix"), Number("objectSizeGreaterThan"), Number("objectSizeLessThan")),
        Group("expiration", Number("days"), Text("date"), Flag("expiredObjectDeleteMarker")),
        Group("noncurrentVersionExpiration", Number("noncurrentDays"), Number("newerNoncurrentVersions")),
        Group("transitions", Number("days"), Text("date"), Text("storageClass").Required()).ListOf("Transition"),
        Group(
            "noncurrentVersionTransitions",
            Number("noncurrentDays"),
            Number("newerNoncurrentVersions"),
            Text("storageClass").Required()).ListOf("NoncurrentVersionTransition"),
        Group("abortIncompleteMultipartUpload", Number("daysAfterInitiation"))).ListOf("LifecycleConfiguration/Rule");

    private static Field Cors => Group(
        "cors",
        Id,
        Text("allowedOrigins").ListOf("AllowedOrigin").Required(),
        Choice("allowedMethods", "GET", "HEAD", "PUT", "POST", "DELETE").ListOf("AllowedMethod").Required(),
        Text("allowedHeaders").ListOf("AllowedHeader"),
        Text("exposeHeaders").ListOf("ExposeHeader"),
        Number("maxAgeSeconds")).ListOf("CORSConfiguration/CORSRule");

    private static Field Website => Group(
        "website",
        Group("indexDocument", Text("suffix").Required()).WithShorthand(),
        Group("errorDocument", Text("key").Required()).WithShorthand(),
        Group("redirectAllRequestsTo", Text("hostName").Required(), Protocol).WithShorthand(),
        Group(
            "routingRules",
            Group("condition", Text("keyPrefixEquals"), Number("httpErrorCodeReturnedEquals")),
            Group("redirect", Protocol, Text("hostName"), Text("replaceKeyPrefixWith"), Text("replaceKeyWith"), Number("httpRedirectCode"))
                .Required()).ListOf("RoutingRules/RoutingRule")).At("WebsiteConfiguration");

    private static Field Replication => Group(
        "replication",
        Text("role"),
        Group(
            "rules",
            Id,
            RuleStatus,
            Number("priority"),
            Text("prefix"),
            Filter(Text("prefix")),
            Group("destination", Text("bucket").Required(), Text("storageClass")).WithShorthand().Required(),
            Switch("existingObjectReplication"),
            Switch("deleteMarkerReplication"),
            Switch("deleteReplication"),
            Group("sourceSelectionCriteria", Switch("replicaModifications"), Switch("sseKmsEncryptedObjects")),
            Group(
                "transformation",
                Group("renamePrefix", Text("from"), Text("to")),
                Pair("setMetadata").ListOf("SetMetadata"),
                Text("removeMetadata").ListOf("RemoveMetadata"),
                Pair("setTags").ListOf("SetTags/Tag"),
                Text("removeTags").ListOf("RemoveTag"))).ListOf("Rule").Required()).At("ReplicationConfiguration");

    private static Field Pair(string name) => Group(name, Text("key"), Text("value"));

    private static Field Switch(string name) => Group(name, Status).WithShorthand();

    private static Field Filter(params Field[] conditions) =>
        Group("filter", [.. conditions, Pair("tag"), Group("and", [.. conditions, Pair("tags").ListOf("Tag")])]);
}
