using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Backups;

/// <summary>Returns one table to its state in a backup, with one commit.</summary>
/// <remarks>
/// Invariants: snapshots, branches and tags that were created after the backup stay, so the rollback can be undone.
/// The counters of SERIAL columns never fall, because the log and open transactions may hold later numbers.
/// </remarks>
internal sealed class TableRollback
{
    private readonly TableCore _core;
    private readonly BackupEntry _entry;

    // Null if the backup has only the entry.
    private readonly JsonNode? _saved;

    private TableRollback(TableCore core, BackupEntry entry, JsonNode? saved)
    {
        _core = core;
        _entry = entry;
        _saved = saved;
    }

    /// <summary>A backup of an older release lacks the saved metadata, but the file that it names may still exist.</summary>
    public static async Task<TableRollback> OpenAsync(
        TableCore core, BackupFile backup, BackupEntry entry, CancellationToken cancellationToken)
    {
        SavedTable? saved = backup.States.FirstOrDefault(state => state.Id == entry.Id);
        if (saved is null
            && await core.Roots.ReadStateAsync(entry.Id, new(1, 0, entry.Metadata, []), "", cancellationToken) is { } then
            && then.Metadata.Current?.Id == entry.Snapshot
            && then.Metadata.SchemaId == entry.Schema)
        {
            saved = SavedTable.Of(then);
        }

        return new TableRollback(core, entry, saved?.Decode());
    }

    /// <summary>Returns the snapshot to go back to, or null if the table was empty.</summary>
    /// <exception cref="TableException">Invalid: the table no longer has what the backup refers to.</exception>
    public Snapshot? FindSnapshot(TableMetadata table)
    {
        if (_saved is null && !table.Schemas.ContainsKey(_entry.Schema))
        {
            throw TableException.Invalid("Another engine has removed the backup's schema. Use a newer backup.");
        }

        if (_entry.Snapshot is not { } id)
        {
            return null;
        }

        return table.FindSnapshot(id)
            ?? throw TableException.Invalid("The backup's snapshot has expired. Use a newer backup.");
    }

    /// <summary>Returns a sentence about what cannot be restored, or null.</summary>
    public string? DescribeOmissions(TableMetadata table)
    {
        if (_saved is null)
        {
            return "This backup has only the rows, columns, settings and Kafka offsets of the table. Check its defaults, "
                + "length limits, comments and properties, and send removed batches again under a new producer name.";
        }

        string[] lost = [.. _saved["refs"]!.AsObject().Where(named => !Reaches(named.Value!, table)).Select(named => named.Key)];
        return lost.Length == 0
            ? null
            : $"The snapshots of these branches and tags have expired, so they are omitted: {string.Join(", ", lost)}.";
    }

    public async Task<MetadataEdit> EditAsync(TableState table, CancellationToken cancellationToken)
    {
        Snapshot? snapshot = FindSnapshot(table.Metadata);
        MetadataEdit edit = TableOffsets.Rewind(_core.Roots.Edit(table), table, _entry.Offsets);
        if (_saved is null)
        {
            edit.SetProperty(TableProperties.Settings, _entry.Settings);
            edit["current-schema-id"] = _entry.Schema;
        }
        else
        {
            RestoreLayout(edit, _saved);
            RestoreProperties(edit, table.Metadata, _saved);
            RestoreProducers(edit, _saved);
            foreach ((string name, JsonNode? target) in _saved["refs"]!.AsObject().Where(named => Reaches(named.Value!, table.Metadata)))
            {
                edit.SetRef(name, target!.DeepClone().AsObject());
            }
        }

        if (snapshot is not null)
        {
            return edit.SetRef(TableMetadata.MainBranch, snapshot.Id);
        }

        // The history cannot record that the branch was removed, so an empty snapshot marks the time of the restore.
        edit.SetRef(TableMetadata.MainBranch, null);
        if (table.Metadata.Current is not null && !edit.IsVersion1)
        {
            await new SnapshotWriter(_core.Parts).AddAsync(
                edit, edit.Preview(), SnapshotFiles.None, new FileChange("delete", [], []), cancellationToken);
        }

        return edit;
    }

    private static bool Reaches(JsonNode target, TableMetadata table) =>
        table.FindSnapshot((long)target["snapshot-id"]!) is not null;

    /// <summary>The saved IDs are not used, because an engine may have removed an entry and reused its ID.</summary>
    private static void RestoreLayout(MetadataEdit edit, JsonNode saved)
    {
        Restore("schemas", "current-schema-id", edit.AddSchema);
        Restore("partition-specs", "default-spec-id", edit.AddPartitionSpec);
        Restore("sort-orders", "default-sort-order-id", edit.AddSortOrder);

        void Restore(string list, string currentName, Func<JsonObject, int> add)
        {
            if (saved[list]!.AsArray() is [JsonObject entry])
            {
                edit[currentName] = add(entry.DeepClone().AsObject());
            }
        }
    }

    private static void RestoreProperties(MetadataEdit edit, TableMetadata table, JsonNode saved)
    {
        JsonObject properties = saved["properties"]!.AsObject();
        IEnumerable<string> names = table.Properties.Keys.Union(properties.Select(property => property.Key));
        foreach (string name in names.Where(name => !SavedTable.StaysCurrent(name)))
        {
            edit.SetProperty(name, (string?)properties[name]);
        }

        // The other columns keep their rules, because a later snapshot still has them.
        Dictionary<int, ColumnRules> rules = ColumnRulesCodec.Decode(table.Properties.GetValueOrDefault(ColumnRulesCodec.Property));
        foreach (Column column in edit.Preview().Columns)
        {
            rules[column.Id] = column.Rules;
        }

        edit.SetProperty(ColumnRulesCodec.Property, ColumnRulesCodec.Encode(rules));
        SerialCounters.KeepGreatest(edit, table);
    }

    private void RestoreProducers(MetadataEdit edit, JsonNode saved)
    {
        if (edit["properties"]![TableProperties.Folded] is { } folded)
        {
            Dictionary<string, long> lanes =
                ReplayLanes.Open(Decode(folded), Decode(saved["properties"]![TableProperties.Folded]!), _core.Parts.NewId());
            edit.SetProperty(TableProperties.Folded, JsonText.EncodeText(lanes));
        }

        static Dictionary<string, long> Decode(JsonNode lanes) =>
            JsonText.Decode<Dictionary<string, long>>(Encoding.UTF8.GetBytes((string)lanes!), "The list of lanes");
    }
}
