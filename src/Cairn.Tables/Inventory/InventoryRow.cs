using System.Text.Json.Serialization;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Inventory;

/// <summary>A stored row of an inventory or a journal. docs/formats/inventory.md describes the columns.</summary>
public sealed record InventoryRow
{
    public const string Create = "CREATE";
    public const string Update = "UPDATE_METADATA";
    public const string Delete = "DELETE";
    public const string Gap = "GAP";

    /// <summary>The field ids are stored in Parquet files. Never renumber them.</summary>
    internal static readonly Column[] Columns =
    [
        FixedColumns.Timestamp, new(3, "key", "string"), new(4, "slot", "string"), new(5, "batch", "long"),
        new(6, "sequence_number", "string"), new(7, "birth", "string"), new(8, "record_type", "string"), new(9, "is_merged", "boolean"),
        new(10, "digest", "long"), new(11, "version_id", "string"), new(12, "is_delete_marker", "boolean"), new(13, "size", "long"),
        new(14, "last_modified_date", "timestamptz"), new(15, "e_tag", "string"), new(16, "storage_class", "string"),
        new(17, "is_multipart", "boolean"), new(18, "encryption_status", "string"), new(19, "kms_key_arn", "string"),
        new(20, "checksum_algorithm", "string"), new(21, "object_tags", "string"), new(22, "user_metadata", "string"),
        new(23, "content_type", "string"), new(24, "is_foreign", "boolean"),
    ];

    /// <summary>Microseconds since 1970, as is LastModifiedDate.</summary>
    public required long Timestamp { get; init; }

    public string? Key { get; init; }

    /// <summary>The store's own id of the version; empty for the null version.</summary>
    public string Slot { get; init; } = "";

    /// <summary>The version of the root that added the row. The writer sets it.</summary>
    public long Batch { get; init; }

    public required string SequenceNumber { get; init; }

    public string? Birth { get; init; }

    /// <summary>In an inventory, this is Delete for a version that no longer exists, and null otherwise.</summary>
    public string? RecordType { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsMerged { get; init; }

    public long? Digest { get; init; }

    public string? VersionId { get; init; }

    public bool? IsDeleteMarker { get; init; }

    public long? Size { get; init; }

    public long? LastModifiedDate { get; init; }

    public string? ETag { get; init; }

    public string? StorageClass { get; init; }

    public bool? IsMultipart { get; init; }

    public string? EncryptionStatus { get; init; }

    public string? KmsKeyArn { get; init; }

    public string? ChecksumAlgorithm { get; init; }

    /// <summary>A JSON object, as is UserMetadata.</summary>
    public string? ObjectTags { get; init; }

    public string? UserMetadata { get; init; }

    public string? ContentType { get; init; }

    /// <summary>The version belongs to another account than its bucket.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForeign { get; init; }
}
