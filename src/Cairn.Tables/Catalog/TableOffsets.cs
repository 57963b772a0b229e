using System.Text;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Catalog;

/// <summary>Changes the Kafka offsets that belong to the files of a table.</summary>
internal static class TableOffsets
{
    /// <summary>No log object of a source is this far ahead of its lane's last flushed one.</summary>
    public const long MaxLead = TableLimits.LogObjects;

    /// <summary>Sets the offsets of some lanes. If a lane occurs several times, its last offset applies.</summary>
    public static MetadataEdit Set(
        MetadataEdit edit, TableState table, IEnumerable<(string Lane, PartitionOffset Offset)> changes)
    {
        Dictionary<string, PartitionOffset> offsets = new(table.Outline.Offsets);
        foreach ((string lane, PartitionOffset offset) in changes)
        {
            offsets[lane] = offset;
        }

        return offsets.Count == 0 ? edit : edit.SetProperty(TableProperties.Offsets, JsonText.EncodeText(offsets));
    }

    /// <summary>Starts lanes at these offsets. Their unflushed objects become void, even those in flight.</summary>
    public static MetadataEdit Restart(
        MetadataEdit edit, TableState table, IReadOnlyList<(string Lane, PartitionOffset Offset)> starts)
    {
        if (starts.Count == 0)
        {
            return edit;
        }

        Dictionary<string, long> folded = new(table.Folded);
        foreach ((string lane, _) in starts)
        {
            folded[lane] = folded.TryGetValue(lane, out long number) ? number + MaxLead : 0;
        }

        return Set(edit, table, starts).SetProperty(TableProperties.Folded, JsonText.EncodeText(folded));
    }

    /// <summary>Returns to the offsets in a backup. Partitions that were added later return to their start.</summary>
    public static MetadataEdit Rewind(MetadataEdit edit, TableState table, string? savedJson)
    {
        Dictionary<string, PartitionOffset> saved = JsonText.Decode<Dictionary<string, PartitionOffset>>(
            Encoding.UTF8.GetBytes(savedJson ?? "{}"), "The list of offsets in the backup");
        foreach ((string lane, PartitionOffset offset) in table.Outline.Offsets)
        {
            saved.TryAdd(lane, new PartitionOffset(offset.TopicId, offset.First, offset.First));
        }

        return Restart(edit, table, [.. saved.Select(pair => (pair.Key, pair.Value))]);
    }
}
