using Cairn.Primitives.Inventory;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Inventory;

/// <summary>The SQL that turns stored rows into the rows of an inventory or a journal.</summary>
internal static class InventorySql
{
    private const string History = "WINDOW history AS (PARTITION BY key, slot ORDER BY sequence_number)";

    /// <summary>Keeps the row of the last batch for each version. Only the rows after the first run need a hash table.</summary>
    public static string SelectNewest(string rows, long firstRunEnd, bool keepsTombstones) => $"""
        SELECT stored.* FROM {rows} AS stored
        ANTI JOIN (SELECT key, slot, batch FROM {rows} WHERE batch > {firstRunEnd}) AS newer
        ON stored.key = newer.key AND stored.slot = newer.slot AND stored.batch < newer.batch
        {(keepsTombstones ? "" : "WHERE stored.record_type IS NULL")}
        """;

    public static string SelectUnexpired(string rows, long cutoff) => $"FROM {rows} WHERE \"timestamp\" >= make_timestamptz({cutoff})";

    /// <summary>Shows each change once.</summary>
    /// <remarks>
    /// The change log may repeat a change at any later time, with the same sequence number. A node that finishes another node's write
    /// also reports that write again, with a new sequence number and never as an update. Such a record has the birth of the record
    /// before it. It is dropped, unless the version differs from what that record saw.
    /// A merged record cannot be compared, and its birth is a guess if the feed found the version gone. If it may repeat the record
    /// before it, it is dropped first, and the record after it is marked as merged.
    /// </remarks>
    public static string SelectRecords(string rows) => $"""
        WITH noted AS (
            SELECT *, is_merged AND last_modified_date IS NULL AS was_gone FROM {rows}
            QUALIFY row_number() OVER (PARTITION BY key, sequence_number, slot ORDER BY batch) = 1),
        kept AS (
            SELECT *, lag(sequence_number) OVER history AS last_noted FROM noted {History}
            QUALIFY (is_merged AND record_type <> '{InventoryRow.Update}' AND is_delete_marker = lag(is_delete_marker) OVER history
                AND (was_gone OR birth = lag(birth) OVER history)) IS NOT TRUE),
        compared AS (
            SELECT *, lag(digest) OVER history AS last_digest, lag(sequence_number) OVER history AS last_kept,
                record_type IN ('{InventoryRow.Create}', '{InventoryRow.Delete}') AND lag(slot) OVER history IS NOT NULL
                    AND (birth IS NOT DISTINCT FROM lag(birth) OVER history
                        OR (lag(was_gone) OVER history AND birth < lag(birth) OVER history) IS TRUE) AS is_repeat
            FROM kept {History})
        SELECT * REPLACE (
            CASE WHEN is_repeat THEN '{InventoryRow.Update}' ELSE record_type END AS record_type,
            is_merged OR last_noted <> last_kept AS is_merged)
        FROM compared
        WHERE NOT is_repeat OR (record_type = '{InventoryRow.Create}' AND digest <> last_digest)
        """;

    /// <summary>Returns the condition that a row's key is in a set.</summary>
    public static string Contains(KeySet keys)
    {
        if (keys.IsAll || keys.IsEmpty)
        {
            return Flag(keys.IsAll);
        }

        IEnumerable<string> cases = keys.Rules.Select(rule =>
            $"WHEN {(rule.IsPrefix ? StartsWith(rule.Text) : $"key = {Text(rule.Text)}")} THEN {Flag(rule.IsAllowed)}");
        return $"CASE {string.Join(' ', cases)} ELSE {Flag(keys.HasOthers)} END";
    }

    public static string StartsWith(string prefix) => $"starts_with(key, {Text(prefix)})";

    private static string Flag(bool value) => value ? "true" : "false";

    /// <summary>A policy can contain a NUL character, which would end the statement.</summary>
    private static string Text(string text) => $"({string.Join(" || chr(0) || ", text.Split('\0').Select(SqlText.Text))})";
}
