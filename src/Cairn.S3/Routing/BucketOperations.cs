using Cairn.Http.Targets;
using Cairn.S3.Buckets;
using Cairn.S3.Locks;
using Cairn.S3.Operations;
using Cairn.S3.Requests;

namespace Cairn.S3.Routing;

/// <summary>Operations on a bucket.</summary>
internal static class BucketOperations
{
    private const ResourceLevel Level = ResourceLevel.Bucket;

    public static readonly OperationRow[] Rows =
    [
        new("CreateBucket", "PUT", Level, "", "s3:CreateBucket")
        {
            Heeds =
            [
                .. KnownInputs.Acl,
                .. KnownInputs.Body,
                "x-amz-bucket-object-lock-enabled",
                "x-amz-object-ownership",
            ],
            Refuses =
            [
                InputRefusal.NotImplemented("x-amz-bucket-namespace", "Bucket namespaces are not implemented.")
                    with { NeutralValue = "global" },
            ],
            Handler = CreateBucket.HandleAsync,
        },
        new("HeadBucket", "HEAD", Level, "", "s3:ListBucket") { Handler = HeadBucket.HandleAsync },
        new("DeleteBucket", "DELETE", Level, "", "s3:DeleteBucket")
        {
            Heeds = ["x-minio-force-delete"],
            Handler = DeleteBucket.HandleAsync,
        },
        new("ListObjects", "GET", Level, "", "s3:ListBucket")
        {
            Heeds = ["delimiter", "encoding-type", "marker", "max-keys", "metadata", "prefix"],
            Memory = RequestMemory.ForListing,
            Handler = ListObjects.HandleAsync,
        },
        new("ListObjectsV2", "GET", Level, "", "s3:ListBucket")
        {
            Distinction = Distinction.ListType2,
            Heeds =
            [
                "continuation-token",
                "delimiter",
                "encoding-type",
                "fetch-owner",
                "max-keys",
                "metadata",
                "prefix",
                "start-after",
            ],
            Memory = RequestMemory.ForListing,
            Handler = ListObjectsV2.HandleAsync,
        },
        new("ListObjectVersions", "GET", Level, "versions", "s3:ListBucketVersions")
        {
            Heeds =
            [
                "delimiter",
                "encoding-type",
                "key-marker",
                "max-keys",
                "metadata",
                "prefix",
                "version-id-marker",
            ],
            Memory = RequestMemory.ForListing,
            Handler = ListObjectVersions.HandleAsync,
        },
        new("ListMultipartUploads", "GET", Level, "uploads", "s3:ListBucketMultipartUploads")
        {
            Heeds = ["delimiter", "encoding-type", "key-marker", "max-uploads", "prefix", "upload-id-marker"],
            Memory = RequestMemory.ForListing,
            Handler = ListMultipartUploads.HandleAsync,
        },
        new("DeleteObjects", "POST", Level, "delete", "s3:DeleteObject")
        {
            IsAuthorizedByKey = true,
            Heeds = [.. KnownInputs.Body, GovernanceBypass.Header],
            Handler = DeleteObjects.HandleAsync,
        },
        new("PostObject", "POST", Level, "", "s3:PutObject")
        {
            Missing = KnownInputs.MissingForNewObjects,
            IsAuthorizedByKey = true,
            Memory = RequestMemory.None,
            Handler = static call => PostObject.HandleAsync(call, PutObjectRow, OperationTable.InputsOf(PutObjectRow).Check),
        },
        new("PreflightBucket", "OPTIONS", Level, "", "s3:GetBucketCORS")
        {
            Handler = CorsAnswer.HandlePreflightAsync,
        },
        new("CreateSession", "GET", Level, "session", "s3express:CreateSession"),
        new("GetBucketLocation", "GET", Level, "location", "s3:GetBucketLocation")
        {
            Handler = GetBucketLocation.HandleAsync,
        },
        new("GetBucketAcl", "GET", Level, "acl", "s3:GetBucketAcl")
        {
            Handler = BucketAcl.GetAsync,
        },
        new("PutBucketAcl", "PUT", Level, "acl", "s3:PutBucketAcl")
        {
            Heeds = [.. KnownInputs.Acl, .. KnownInputs.Body],
            Handler = BucketAcl.PutAsync,
        },
        new("GetBucketVersioning", "GET", Level, "versioning", "s3:GetBucketVersioning")
        {
            Handler = GetBucketVersioning.HandleAsync,
        },
        new("PutBucketVersioning", "PUT", Level, "versioning", "s3:PutBucketVersioning")
        {
            Missing = "MFA delete",
            Heeds = KnownInputs.Body,
            Handler = PutBucketVersioning.HandleAsync,
        },
        new("GetBucketTagging", "GET", Level, "tagging", "s3:GetBucketTagging")
        {
            Handler = GetBucketTagging.HandleAsync,
        },
        new("PutBucketTagging", "PUT", Level, "tagging", "s3:PutBucketTagging")
        {
            Heeds = KnownInputs.Body,
            Handler = PutBucketTagging.HandleAsync,
        },
        new("DeleteBucketTagging", "DELETE", Level, "tagging", "s3:PutBucketTagging")
        {
            Handler = DeleteBucketTagging.HandleAsync,
        },
        new("GetBucketAbac", "GET", Level, "abac", "s3:GetBucketABAC"),
        new("PutBucketAbac", "PUT", Level, "abac", "s3:PutBucketABAC"),
        new("GetBucketAccelerateConfiguration", "GET", Level, "accelerate", "s3:GetAccelerateConfiguration")
        {
            Handler = AbsentFeature.Acceleration.GetAsync,
        },
        new("PutBucketAccelerateConfiguration", "PUT", Level, "accelerate", "s3:PutAccelerateConfiguration")
        {
            Missing = "enabling it",
            Heeds = KnownInputs.Body,
            Handler = AbsentFeature.Acceleration.PutAsync,
        },
        new("ListBucketAnalyticsConfigurations", "GET", Level, "analytics", "s3:GetAnalyticsConfiguration")
        {
            Ignores = ["continuation-token"],
            Handler = AbsentFeature.EmptyList("ListBucketAnalyticsConfigurationResult").GetAsync,
        },
        new("GetBucketAnalyticsConfiguration", "GET", Level, "analytics", "s3:GetAnalyticsConfiguration")
        {
            Distinction = Distinction.Named,
        },
        new("PutBucketAnalyticsConfiguration", "PUT", Level, "analytics", "s3:PutAnalyticsConfiguration"),
        new("DeleteBucketAnalyticsConfiguration", "DELETE", Level, "analytics", "s3:PutAnalyticsConfiguration"),
        new(
            "ListBucketIntelligentTieringConfigurations",
            "GET",
            Level,
            "intelligent-tiering",
            "s3:GetIntelligentTieringConfiguration")
        {
            Ignores = ["continuation-token"],
            Handler = AbsentFeature.EmptyList("ListBucketIntelligentTieringConfigurationsOutput").GetAsync,
        },
        new(
            "GetBucketIntelligentTieringConfiguration",
            "GET",
            Level,
            "intelligent-tiering",
            "s3:GetIntelligentTieringConfiguration")
        {
            Distinction = Distinction.Named,
        },
        new(
            "PutBucketIntelligentTieringConfiguration",
            "PUT",
            Level,
            "intelligent-tiering",
            "s3:PutIntelligentTieringConfiguration"),
        new(
            "DeleteBucketIntelligentTieringConfiguration",
            "DELETE",
            Level,
            "intelligent-tiering",
            "s3:PutIntelligentTieringConfiguration"),
        new("ListBucketInventoryConfigurations", "GET", Level, "inventory", "s3:GetInventoryConfiguration")
        {
            Ignores = ["continuation-token"],
            Handler = AbsentFeature.EmptyList("ListInventoryConfigurationsResult").GetAsync,
        },
        new("GetBucketInventoryConfiguration", "GET", Level, "inventory", "s3:GetInventoryConfiguration")
        {
            Distinction = Distinction.Named,
        },
        new("PutBucketInventoryConfiguration", "PUT", Level, "inventory", "s3:PutInventoryConfiguration"),
        new("DeleteBucketInventoryConfiguration", "DELETE", Level, "inventory", "s3:PutInventoryConfiguration"),
        new("ListBucketMetricsConfigurations", "GET", Level, "metrics", "s3:GetMetricsConfiguration")
        {
            Ignores = ["continuation-token"],
            Handler = AbsentFeature.EmptyList("ListMetricsConfigurationsResult").GetAsync,
        },
        new("GetBucketMetricsConfiguration", "GET", Level, "metrics", "s3:GetMetricsConfiguration")
        {
            Distinction = Distinction.Named,
        },
        new("PutBucketMetricsConfiguration", "PUT", Level, "metrics", "s3:PutMetricsConfiguration"),
        new("DeleteBucketMetricsConfiguration", "DELETE", Level, "metrics", "s3:PutMetricsConfiguration"),
        new("GetBucketCors", "GET", Level, "cors", "s3:GetBucketCORS")
        {
            Handler = BucketSetting.Cors.GetAsync,
        },
        new("PutBucketCors", "PUT", Level, "cors", "s3:PutBucketCORS")
        {
            Heeds = KnownInputs.Body,
            Handler = BucketSetting.Cors.PutAsync,
        },
        new("DeleteBucketCors", "DELETE", Level, "cors", "s3:PutBucketCORS")
        {
            Handler = BucketSetting.Cors.DeleteAsync,
        },
        new("GetBucketWebsite", "GET", Level, "website", "s3:GetBucketWebsite")
        {
            Handler = BucketSetting.Website.GetAsync,
        },
        new("PutBucketWebsite", "PUT", Level, "website", "s3:PutBucketWebsite")
        {
            Heeds = KnownInputs.Body,
            Handler = BucketSetting.Website.PutAsync,
        },
        new("DeleteBucketWebsite", "DELETE", Level, "website", "s3:DeleteBucketWebsite")
        {
            Handler = BucketSetting.Website.DeleteAsync,
        },
        new("GetBucketEncryption", "GET", Level, "encryption", "s3:GetEncryptionConfiguration")
        {
            Handler = BucketSetting.Encryption.GetAsync,
        },
        new("PutBucketEncryption", "PUT", Level, "encryption", "s3:PutEncryptionConfiguration")
        {
            Missing = "dual-layer encryption",
            Heeds = KnownInputs.Body,
            Handler = BucketSetting.Encryption.PutAsync,
        },
        new("DeleteBucketEncryption", "DELETE", Level, "encryption", "s3:PutEncryptionConfiguration")
        {
            Handler = BucketSetting.Encryption.DeleteAsync,
        },
        new("GetBucketLifecycleConfiguration", "GET", Level, "lifecycle", "s3:GetLifecycleConfiguration")
        {
            Handler = BucketLifecycle.GetAsync,
        },
        new("PutBucketLifecycleConfiguration", "PUT", Level, "lifecycle", "s3:PutLifecycleConfiguration")
        {
            Missing = "tiering",
            Heeds = [.. KnownInputs.Body, BucketLifecycle.SmallestTransition],
            Handler = BucketLifecycle.PutAsync,
        },
        new("DeleteBucketLifecycle", "DELETE", Level, "lifecycle", "s3:PutLifecycleConfiguration")
        {
            Handler = BucketSetting.Lifecycle.DeleteAsync,
        },
        new("GetBucketLogging", "GET", Level, "logging", "s3:GetBucketLogging")
        {
            Handler = AbsentFeature.Logging.GetAsync,
        },
        new("PutBucketLogging", "PUT", Level, "logging", "s3:PutBucketLogging")
        {
            Missing = "enabling it",
            Heeds = KnownInputs.Body,
            Handler = AbsentFeature.Logging.PutAsync,
        },
        new(
            "CreateBucketMetadataConfiguration",
            "POST",
            Level,
            "metadataConfiguration",
            "s3:CreateBucketMetadataTableConfiguration")
        {
            Missing = "annotation tables, encryption per table, access for other engines",
            Heeds = KnownInputs.Body,
            Handler = MetadataConfiguration.CreateAsync,
        },
        new(
            "GetBucketMetadataConfiguration",
            "GET",
            Level,
            "metadataConfiguration",
            "s3:GetBucketMetadataTableConfiguration")
        {
            Missing = "ARNs",
            Handler = MetadataConfiguration.GetAsync,
        },
        new(
            "DeleteBucketMetadataConfiguration",
            "DELETE",
            Level,
            "metadataConfiguration",
            "s3:DeleteBucketMetadataTableConfiguration")
        {
            Missing = "keeping the tables",
            Handler = MetadataConfiguration.DeleteAsync,
        },
        new(
            "CreateBucketMetadataTableConfiguration",
            "POST",
            Level,
            "metadataTable",
            "s3:CreateBucketMetadataTableConfiguration"),
        new(
            "GetBucketMetadataTableConfiguration",
            "GET",
            Level,
            "metadataTable",
            "s3:GetBucketMetadataTableConfiguration"),
        new(
            "DeleteBucketMetadataTableConfiguration",
            "DELETE",
            Level,
            "metadataTable",
            "s3:DeleteBucketMetadataTableConfiguration"),
        new(
            "UpdateBucketMetadataAnnotationTableConfiguration",
            "PUT",
            Level,
            "metadataAnnotationTable",
            "s3:UpdateBucketMetadataAnnotationTableConfiguration"),
        new(
            "UpdateBucketMetadataInventoryTableConfiguration",
            "PUT",
            Level,
            "metadataInventoryTable",
            "s3:UpdateBucketMetadataInventoryTableConfiguration")
        {
            Missing = "encryption per table",
            Heeds = KnownInputs.Body,
            Handler = MetadataConfiguration.UpdateInventoryAsync,
        },
        new(
            "UpdateBucketMetadataJournalTableConfiguration",
            "PUT",
            Level,
            "metadataJournalTable",
            "s3:UpdateBucketMetadataJournalTableConfiguration")
        {
            Heeds = KnownInputs.Body,
            Handler = MetadataConfiguration.UpdateJournalAsync,
        },
        new("GetBucketNotificationConfiguration", "GET", Level, "notification", "s3:GetBucketNotification")
        {
            Handler = BucketSetting.Notification.GetAsync,
        },
        new("PutBucketNotificationConfiguration", "PUT", Level, "notification", "s3:PutBucketNotification")
        {
            Missing = "targets other than webhooks, AMQP, Kafka, NATS, Redis and PostgreSQL; "
                + "events other than object creation and removal",
            Heeds = KnownInputs.Body,
            // No test event is sent in any case.
            Ignores = ["x-amz-skip-destination-validation"],
            Handler = BucketSetting.Notification.PutAsync,
        },
        new("GetObjectLockConfiguration", "GET", Level, "object-lock", "s3:GetBucketObjectLockConfiguration")
        {
            Handler = GetObjectLockConfiguration.HandleAsync,
        },
        new("PutObjectLockConfiguration", "PUT", Level, "object-lock", "s3:PutBucketObjectLockConfiguration")
        {
            Heeds = KnownInputs.Body,
            // AWS's support gave it to owners of buckets that were older than object lock. Here any bucket can get it.
            Ignores = ["x-amz-bucket-object-lock-token"],
            Handler = PutObjectLockConfiguration.HandleAsync,
        },
        new("GetBucketOwnershipControls", "GET", Level, "ownershipControls", "s3:GetBucketOwnershipControls")
        {
            Handler = BucketSetting.Ownership.GetAsync,
        },
        new("PutBucketOwnershipControls", "PUT", Level, "ownershipControls", "s3:PutBucketOwnershipControls")
        {
            Heeds = KnownInputs.Body,
            Handler = BucketSetting.Ownership.PutAsync,
        },
        new("DeleteBucketOwnershipControls", "DELETE", Level, "ownershipControls", "s3:PutBucketOwnershipControls")
        {
            Handler = BucketSetting.Ownership.DeleteAsync,
        },
        new("GetBucketPolicy", "GET", Level, "policy", "s3:GetBucketPolicy")
        {
            Handler = BucketSetting.Policy.GetAsync,
        },
        new("PutBucketPolicy", "PUT", Level, "policy", "s3:PutBucketPolicy")
        {
            Heeds = KnownInputs.Body,
            // Root can always put another policy.
            Ignores = ["x-amz-confirm-remove-self-bucket-access"],
            Handler = (BucketSetting.Policy with { Parse = BucketPolicyReach.Parse }).PutAsync,
        },
        new("DeleteBucketPolicy", "DELETE", Level, "policy", "s3:DeleteBucketPolicy")
        {
            Handler = BucketSetting.Policy.DeleteAsync,
        },
        new("GetBucketPolicyStatus", "GET", Level, "policyStatus", "s3:GetBucketPolicyStatus")
        {
            Handler = BucketPolicy.GetStatusAsync,
        },
        new("GetPublicAccessBlock", "GET", Level, "publicAccessBlock", "s3:GetBucketPublicAccessBlock")
        {
            Handler = BucketSetting.PublicAccessBlock.GetAsync,
        },
        new("PutPublicAccessBlock", "PUT", Level, "publicAccessBlock", "s3:PutBucketPublicAccessBlock")
        {
            Heeds = KnownInputs.Body,
            Handler = BucketSetting.PublicAccessBlock.PutAsync,
        },
        new("DeletePublicAccessBlock", "DELETE", Level, "publicAccessBlock", "s3:PutBucketPublicAccessBlock")
        {
            Handler = BucketSetting.PublicAccessBlock.DeleteAsync,
        },
        new("GetBucketReplication", "GET", Level, "replication", "s3:GetReplicationConfiguration")
        {
            Handler = BucketSetting.Replication.GetAsync,
        },
        new("PutBucketReplication", "PUT", Level, "replication", "s3:PutReplicationConfiguration")
        {
            Missing = "Account, AccessControlTranslation, EncryptionConfiguration, Metrics and ReplicationTime of a destination",
            Heeds = KnownInputs.Body,
            // Locks do not travel, so nobody has to allow it.
            Ignores = ["x-amz-bucket-object-lock-token"],
            Handler = BucketSetting.Replication.PutAsync,
        },
        new("DeleteBucketReplication", "DELETE", Level, "replication", "s3:PutReplicationConfiguration")
        {
            Handler = BucketSetting.Replication.DeleteAsync,
        },
        new("GetBucketRequestPayment", "GET", Level, "requestPayment", "s3:GetBucketRequestPayment")
        {
            Handler = AbsentFeature.RequestPayment.GetAsync,
        },
        new("PutBucketRequestPayment", "PUT", Level, "requestPayment", "s3:PutBucketRequestPayment")
        {
            Missing = "enabling it",
            Heeds = KnownInputs.Body,
            Handler = AbsentFeature.RequestPayment.PutAsync,
        },
        new("ListenBucketNotification", "GET", Level, "events", "s3:ListenBucketNotification")
        {
            Missing = "events other than object creation and removal",
            Heeds = ["ping", "prefix", "suffix"],
            Memory = RequestMemory.None,
            Handler = static call => call.Listeners.HandleAsync(call),
        },
    ];

    /// <summary>An upload form is authorized and checked like a PUT.</summary>
    private static OperationRow PutObjectRow => field ??= OperationTable.Rows.Single(row => row.Name == "PutObject");
}
