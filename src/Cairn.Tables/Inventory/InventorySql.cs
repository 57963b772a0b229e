using Cairn.Primitives.Inventory;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Inventory;

/// <summary>The SQL that turns stored rows into the rows of an inventory or a journal.</summary>
internal static class InventorySql
{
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
    /// </remarks>
    public static string SelectRecords(string rows) => $"""
        SELECT * REPLACE (CASE WHEN is_repeat THEN '{InventoryRow.Update}' ELSE record_type END AS record_type) FROM (
            SELECT *, lag(digest) OVER history AS last_digest,
                record_type IN ('{InventoryRow.Create}', '{InventoryRow.Delete}') AND lag(slot) OVER history IS NOT NULL
                    AND birth IS NOT DISTINCT FROM lag(birth) OVER history AS is_repeat
            FROM (FROM {rows} QUALIFY row_number() OVER (PARTITION BY key, sequence_number, slot ORDER BY batch) = 1)
            WINDOW history AS (PARTITION BY key, slot ORDER BY sequence_number))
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
