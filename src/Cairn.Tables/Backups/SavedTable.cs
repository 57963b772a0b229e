using System.IO.Compression;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;

namespace Cairn.Tables.Backups;

/// <summary>The metadata of a table without its history, as a backup holds it.</summary>
/// <remarks>
/// Purpose: a table keeps only its last few metadata files, so a backup needs a copy.
/// Invariant: every property is saved and restored unless <see cref="StaysCurrent"/> names it. A new property
/// therefore needs no code here.
/// </remarks>
/// <param name="Id">The table's ID.</param>
/// <param name="Content">Gzipped JSON with the fields of a metadata file.</param>
internal sealed record SavedTable(string Id, byte[] Content)
{
    public static SavedTable Of(TableState table)
    {
        JsonNode metadata = JsonNode.Parse(table.Metadata.Json)!;
        JsonObject properties = [];
        foreach ((string name, string value) in table.Metadata.Properties.Where(pair => !StaysCurrent(pair.Key)))
        {
            properties[name] = value;
        }

        // The lanes of nodes come and go while the table is idle, and that must not cause another backup.
        properties[TableProperties.Folded] =
            JsonText.EncodeText(table.Folded.Where(lane => LogEntry.IsOfProducer(lane.Key)).ToDictionary());
        JsonObject refs = metadata["refs"]!.DeepClone().AsObject();
        foreach (string tag in table.Metadata.Refs.Keys.Where(BackupName.IsTag))
        {
            refs.Remove(tag);
        }

        JsonObject saved = new()
        {
            ["schemas"] = KeepCurrent("schemas", "schema-id", "current-schema-id"),
            ["partition-specs"] = KeepCurrent("partition-specs", "spec-id", "default-spec-id"),
            ["sort-orders"] = KeepCurrent("sort-orders", "order-id", "default-sort-order-id"),
            ["refs"] = refs,
            ["properties"] = properties,
        };
        using MemoryStream content = new();
        using (GZipStream packer = new(content, CompressionLevel.Optimal, leaveOpen: true))
        {
            packer.Write(JsonText.Encode(saved));
        }

        return new SavedTable(table.Id, content.ToArray());

        JsonArray KeepCurrent(string list, string idName, string currentName) =>
        [
            .. (metadata[list]?.AsArray() ?? []).Where(entry => JsonNode.DeepEquals(entry?[idName], metadata[currentName]))
                .Take(1).Select(entry => entry?.DeepClone()),
        ];
    }

    /// <summary>These properties describe the table's place in the catalog, its files or its writers.</summary>
    public static bool StaysCurrent(string property) => property
        is TableProperties.Name or TableProperties.Created or TableProperties.FormerReaders
        or TableProperties.Dropped or TableProperties.Purged or StagedProperties.Staged or StagedProperties.Successor
        or TableMetadata.MoreLocationsProperty or TableProperties.Supplied or TableProperties.PurgeFence or TableProperties.Purging
        or TableProperties.Folded or TableProperties.Producers or TableProperties.Offsets or TableProperties.Fence
        or TableProperties.Horizon;

    public JsonNode Decode()
    {
        using GZipStream unpacker = new(new MemoryStream(Content), CompressionMode.Decompress);
        return JsonNode.Parse(unpacker)!;
    }
}
