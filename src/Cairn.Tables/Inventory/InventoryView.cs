using Cairn.Primitives.Inventory;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Inventory;

/// <summary>Writes the view that shows one caller an inventory or a journal, with the columns of AWS's S3 Metadata.</summary>
/// <remarks>
/// Invariant: a view that hides anything is materialized. DuckDB could otherwise evaluate the caller's expressions on hidden rows and
/// quote them in an error, or reveal their statistics through EXPLAIN and stats().
/// </remarks>
internal sealed class InventoryView(InventoryReference reference, InventoryAccess access, InventoryRoot root)
{
    private static readonly string[] ObjectColumns =
    [
        "version_id", "is_delete_marker", "size", "last_modified_date", "e_tag", "storage_class", "is_multipart", "encryption_status",
        "is_bucket_key_enabled", "kms_key_arn", "checksum_algorithm", "object_tags", "user_metadata",
    ];

    private static readonly string[] InventoryColumns = ["bucket", "key", "sequence_number", .. ObjectColumns, "content_type", "is_latest"];

    private static readonly string[] JournalColumns =
    [
        "bucket", "key", "sequence_number", "record_type", "record_timestamp", .. ObjectColumns, "requester", "source_ip_address",
        "request_id", "content_type", "is_merged",
    ];

    private bool _hidesValues;
    private bool _needsLatest;

    /// <summary>The stored columns that the view reads besides those that the statement names. It is valid after Define.</summary>
    public IEnumerable<string> StoredColumns
    {
        get
        {
            string[] shared = ["key", "slot", "batch", "record_type", "is_delete_marker", "is_foreign"];
            if (reference.IsJournal)
            {
                return [.. shared, "timestamp", "sequence_number", "birth", "digest", "is_merged", "last_modified_date"];
            }

            return _needsLatest ? [.. shared, "birth"] : shared;
        }
    }

    /// <param name="stored">The SQL name of the stored rows.</param>
    /// <param name="named">The names that the statement uses; null if it may read any column.</param>
    /// <param name="now">Decides which records have expired.</param>
    public NamedQuery Define(string stored, IReadOnlyList<string>? named, DateTimeOffset now)
    {
        string columns = SqlText.List((reference.IsJournal ? JournalColumns : InventoryColumns)
            .Where(column => column == "key" || named?.Contains(column) != false)
            .Select(column => $"{ValueOf(column)} AS {column}"));
        string visible = SelectVisible();
        if (reference.Prefix.Length > 0)
        {
            _hidesValues = true;
            stored = $"(FROM {stored} WHERE {InventorySql.StartsWith(reference.Prefix)}{(reference.IsJournal ? " OR key IS NULL" : "")})";
        }

        string rows = reference.IsJournal
            ? InventorySql.SelectRecords($"({InventorySql.SelectUnexpired(stored, root.ComputeCutoff(access.Model!.ExpiryDays, now))})")
            : InventorySql.SelectNewest(stored, root.Inventory is [var first, ..] ? first.LastBatch : 0, keepsTombstones: false);
        string latest = _needsLatest ? $" JOIN (SELECT key, max(birth) AS last_birth FROM ({rows}) GROUP BY key) USING (key)" : "";
        return new NamedQuery(
            $"{InventoryReference.Schema}.{reference.ComputeName()}", $"SELECT {columns} FROM ({rows}){latest} WHERE {visible}")
        {
            IsMaterialized = _hidesValues,
        };
    }

    private string ValueOf(string column) => column switch
    {
        "bucket" => SqlText.Text(reference.Bucket),
        "record_timestamp" => "\"timestamp\"",
        "is_latest" => SelectLatest(),
        "is_merged" => "coalesce(is_merged, false)",
        "is_bucket_key_enabled" => "NULL::BOOLEAN",
        "requester" or "source_ip_address" or "request_id" => "NULL::VARCHAR",
        "object_tags" => $"{Mask(column, access.Tags)}::JSON::MAP(VARCHAR, VARCHAR)",
        "user_metadata" => $"{Mask(column, access.Metadata)}::JSON::MAP(VARCHAR, VARCHAR)",
        "content_type" or "encryption_status" or "kms_key_arn" => Mask(column, access.Metadata),
        _ => column,
    };

    private string SelectLatest()
    {
        _needsLatest = root.HasVersions;
        return root.HasVersions ? "(birth = last_birth)" : "true";
    }

    private string SelectVisible()
    {
        (KeySet current, KeySet versions) = (access.Listing.Current!, access.Listing.Versions!);
        if (versions.IsAll || (current.IsAll && !root.HasVersions))
        {
            return "true";
        }

        _hidesValues = true;
        string listed = InventorySql.Contains(current);
        if (root.HasVersions)
        {
            listed = reference.IsJournal ? "false" : $"{listed} AND {SelectLatest()} AND NOT is_delete_marker";
        }

        // A gap has no key, and concerns every reader.
        return $"key IS NULL OR {InventorySql.Contains(versions)} OR ({listed})";
    }

    private string Mask(string column, VersionedKeys keys)
    {
        if (keys.Current is not { } current || (root.HasVersions ? keys.Versions : current) is not { } versions)
        {
            throw new TableException(TableError.Forbidden, $"You cannot query the column {column} of {reference.Bucket}, because your "
                + "permission to read it depends on more than key prefixes. Select other columns, or pass a narrower prefix.");
        }

        bool hidesForeign = access.HasAcls && root.HasForeignObjects;
        if (current.IsAll && versions.IsAll && !hidesForeign)
        {
            return column;
        }

        _hidesValues = true;
        string allowed = reference.IsJournal
            ? $"{InventorySql.Contains(current)} AND {InventorySql.Contains(versions)}"
            : $"if({SelectLatest()}, {InventorySql.Contains(current)}, {InventorySql.Contains(versions)})";
        return $"(CASE WHEN {allowed}{(hidesForeign ? " AND is_foreign IS NULL" : "")} THEN {column} END)";
    }
}
