using Cairn.Http.Targets;
using Cairn.S3.Encryption;
using Cairn.S3.Locks;
using Cairn.S3.Operations;
using Cairn.S3.Requests;

namespace Cairn.S3.Routing;

/// <summary>Operations on an object or on an upload of one.</summary>
internal static class ObjectOperations
{
    private const ResourceLevel Level = ResourceLevel.Object;

    public static readonly OperationRow[] Rows =
    [
        new("PutObject", "PUT", Level, "", "s3:PutObject")
        {
            Missing = KnownInputs.MissingForNewObjects,
            ReplicationAction = "s3:ReplicateObject",
            Heeds = [.. KnownInputs.NewObject, .. KnownInputs.Body, .. KnownInputs.WriteConditions],
            Memory = RequestMemory.ForUpload,
            Handler = PutObject.HandleAsync,
        },
        new("CopyObject", "PUT", Level, "", "s3:PutObject")
        {
            // Only a replicated change names a version: it may replace the tags, by which policies may decide.
            VersionAction = "s3:PutObjectVersionTagging",
            Missing = KnownInputs.MissingForNewObjects,
            ReplicationAction = "s3:ReplicateObject",
            Distinction = Distinction.CopySource,
            Heeds =
            [
                .. KnownInputs.NewObject,
                .. KnownInputs.CopySource,
                .. KnownInputs.WriteConditions,
                "range",
                "x-amz-checksum-algorithm",
                "x-amz-metadata-directive",
                "x-amz-tagging-directive",
            ],
            Memory = RequestMemory.ForCopy,
            Handler = CopyObject.HandleAsync,
        },
        new("GetObject", "GET", Level, "", "s3:GetObject")
        {
            VersionAction = "s3:GetObjectVersion",
            Heeds = KnownInputs.ObjectRead,
            Memory = RequestMemory.ForOpening,
            Handler = GetObject.HandleAsync,
        },
        new("HeadObject", "HEAD", Level, "", "s3:GetObject")
        {
            VersionAction = "s3:GetObjectVersion",
            Heeds = KnownInputs.ObjectRead,
            Handler = HeadObject.HandleAsync,
        },
        new("DeleteObject", "DELETE", Level, "", "s3:DeleteObject")
        {
            VersionAction = "s3:DeleteObjectVersion",
            ReplicationAction = "s3:ReplicateDelete",
            Heeds =
            [
                "if-match",
                "versionId",
                "x-amz-if-match-last-modified-time",
                "x-amz-if-match-size",
                "x-minio-force-delete",
                GovernanceBypass.Header,
            ],
            Handler = DeleteObject.HandleAsync,
        },
        new("PreflightObject", "OPTIONS", Level, "", "s3:GetBucketCORS")
        {
            Handler = CorsAnswer.HandlePreflightAsync,
        },
        new("GetObjectAttributes", "GET", Level, "attributes", "s3:GetObjectAttributes")
        {
            VersionAction = "s3:GetObjectVersionAttributes",
            Heeds = [.. CustomerKeyHeaders.All, "versionId", "x-amz-max-parts", "x-amz-object-attributes", "x-amz-part-number-marker"],
            Handler = GetObjectAttributes.HandleAsync,
        },
        new("GetObjectTagging", "GET", Level, "tagging", "s3:GetObjectTagging")
        {
            VersionAction = "s3:GetObjectVersionTagging",
            Heeds = ["versionId"],
            Handler = GetObjectTagging.HandleAsync,
        },
        new("PutObjectTagging", "PUT", Level, "tagging", "s3:PutObjectTagging")
        {
            VersionAction = "s3:PutObjectVersionTagging",
            Heeds = [.. KnownInputs.Body, "versionId"],
            Handler = PutObjectTagging.HandleAsync,
        },
        new("DeleteObjectTagging", "DELETE", Level, "tagging", "s3:DeleteObjectTagging")
        {
            VersionAction = "s3:DeleteObjectVersionTagging",
            Heeds = ["versionId"],
            Handler = DeleteObjectTagging.HandleAsync,
        },
        new("GetObjectAcl", "GET", Level, "acl", "s3:GetObjectAcl")
        {
            VersionAction = "s3:GetObjectVersionAcl",
            Heeds = ["versionId"],
            Handler = GetObjectAcl.HandleAsync,
        },
        new("PutObjectAcl", "PUT", Level, "acl", "s3:PutObjectAcl")
        {
            VersionAction = "s3:PutObjectVersionAcl",
            Heeds = [.. KnownInputs.Acl, .. KnownInputs.Body, "versionId"],
            Handler = PutObjectAcl.HandleAsync,
        },
        new("CreateMultipartUpload", "POST", Level, "uploads", "s3:PutObject")
        {
            Missing = KnownInputs.MissingForNewObjects,
            ReplicationAction = "s3:ReplicateObject",
            Heeds =
            [
                .. KnownInputs.NewObject,
                .. KnownInputs.WriteConditions,
                "x-amz-checksum-algorithm",
                "x-amz-checksum-type",
            ],
            Handler = CreateMultipartUpload.HandleAsync,
        },
        new("UploadPart", "PUT", Level, "uploadId", "s3:PutObject")
        {
            Heeds = [.. KnownInputs.Body, .. CustomerKeyHeaders.All, "partNumber", "uploadId"],
            // Nothing is replaced before the upload is completed; what the parts become was said when it began.
            Ignores = [.. KnownInputs.WriteConditions, S3Headers.ReplicationRequest],
            Memory = RequestMemory.ForUpload,
            Handler = UploadPart.HandleAsync,
        },
        new("UploadPartCopy", "PUT", Level, "uploadId", "s3:PutObject")
        {
            Distinction = Distinction.CopySource,
            Heeds = [.. KnownInputs.CopySource, .. CustomerKeyHeaders.All, "partNumber", "uploadId"],
            Ignores = KnownInputs.WriteConditions,
            Memory = RequestMemory.ForCopy,
            Handler = UploadPartCopy.HandleAsync,
        },
        new("CompleteMultipartUpload", "POST", Level, "uploadId", "s3:PutObject")
        {
            Heeds =
            [
                .. KnownInputs.Checksums,
                .. KnownInputs.WriteConditions,
                "content-length",
                "content-md5",
                "uploadId",
                "x-amz-checksum-type",
                "x-amz-mp-object-size",
                S3Headers.ReplicationRequest,
            ],
            // The parts are encrypted already.
            Ignores = CustomerKeyHeaders.All,
            Handler = CompleteMultipartUpload.HandleAsync,
        },
        new("AbortMultipartUpload", "DELETE", Level, "uploadId", "s3:AbortMultipartUpload")
        {
            Heeds = ["uploadId"],
            Ignores = [S3Headers.ReplicationRequest],
            Handler = AbortMultipartUpload.HandleAsync,
        },
        new("ListParts", "GET", Level, "uploadId", "s3:ListMultipartUploadParts")
        {
            Heeds = ["max-parts", "part-number-marker", "uploadId"],
            Ignores = CustomerKeyHeaders.All,
            Memory = RequestMemory.ForListing,
            Handler = ListParts.HandleAsync,
        },
        new("ListObjectAnnotations", "GET", Level, "annotation", "s3:GetObjectAnnotation")
        {
            VersionAction = "s3:GetObjectVersionAnnotation",
        },
        new("GetObjectAnnotation", "GET", Level, "annotation", "s3:GetObjectAnnotation")
        {
            Distinction = Distinction.Named,
            VersionAction = "s3:GetObjectVersionAnnotation",
        },
        new("PutObjectAnnotation", "PUT", Level, "annotation", "s3:PutObjectAnnotation"),
        new("DeleteObjectAnnotation", "DELETE", Level, "annotation", "s3:DeleteObjectAnnotation"),
        new("GetObjectLegalHold", "GET", Level, "legal-hold", "s3:GetObjectLegalHold")
        {
            Heeds = ["versionId"],
            Handler = GetObjectLegalHold.HandleAsync,
        },
        new("PutObjectLegalHold", "PUT", Level, "legal-hold", "s3:PutObjectLegalHold")
        {
            Missing = "locks on the null version",
            Heeds = [.. KnownInputs.Body, "versionId"],
            Handler = PutObjectLegalHold.HandleAsync,
        },
        new("GetObjectRetention", "GET", Level, "retention", "s3:GetObjectRetention")
        {
            Heeds = ["versionId"],
            Handler = GetObjectRetention.HandleAsync,
        },
        new("PutObjectRetention", "PUT", Level, "retention", "s3:PutObjectRetention")
        {
            Missing = "locks on the null version",
            Heeds = [.. KnownInputs.Body, "versionId", GovernanceBypass.Header],
            Handler = PutObjectRetention.HandleAsync,
        },
        new("GetObjectTorrent", "GET", Level, "torrent", "s3:GetObjectTorrent")
        {
            VersionAction = "s3:GetObjectVersionTorrent",
        },
        new("GetPart", "GET", Level, "uploadId", "s3:GetObject")
        {
            Distinction = Distinction.Part,
            Alternative = " Complete the upload, and read the part with GetObject and partNumber.",
        },
        new("RenameObject", "PUT", Level, "renameObject", "s3express:RenameObject"),
        new("RestoreObject", "POST", Level, "restore", "s3:RestoreObject"),
        new("SelectObjectContent", "POST", Level, "select", "s3:GetObject"),
        new("UpdateObjectEncryption", "PUT", Level, "encryption", "s3:UpdateObjectEncryption"),
    ];
}
