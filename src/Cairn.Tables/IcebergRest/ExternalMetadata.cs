using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.IcebergRest;

/// <summary>Copies a metadata file of another catalog into the metadata of a new table.</summary>
/// <remarks>
/// The file is not trusted, so only known fields are copied. The location and Cairn's properties would decide which files the table
/// may read, and Cairn would delete the files in the metadata log. Appendix E of Iceberg's table specification gives the defaults for
/// the fields that format version 1 may omit.
/// </remarks>
internal static class ExternalMetadata
{
    private static readonly string[] Numbers =
        ["format-version", "last-column-id", "current-schema-id", "default-spec-id", "last-partition-id", "default-sort-order-id"];

    private static readonly string[] Lists = ["schemas", "partition-specs", "sort-orders", "snapshot-log"];

    // These properties would send new files to the old location.
    private static readonly string[] PathProperties =
        ["write.data.path", "write.metadata.path", "write.object-storage.path", "write.folder-storage.path"];

    public static void CopyTo(MetadataEdit edit, JsonObject file)
    {
        if ((int)file.Field("format-version") is not (1 or 2))
        {
            throw TableException.Invalid("This catalog supports only format versions 1 and 2.");
        }

        CopySnapshots(edit, file);
        foreach (string name in Numbers.Where(name => file[name] is not null))
        {
            edit[name] = (int)file.Field(name);
        }

        foreach (string name in Lists.Where(name => file[name] is not null))
        {
            edit[name] = new JsonArray([.. file.Items(name).Select(item => item.DeepClone().AsObject())]);
        }

        if (file["schemas"] is null)
        {
            edit["current-schema-id"] = edit.AddSchema(file.Copy("schema"));
        }

        if (file["partition-specs"] is null)
        {
            edit["default-spec-id"] = edit.AddPartitionSpec(new JsonObject { ["fields"] = file.Field("partition-spec").DeepClone() });
        }

        foreach ((int index, JsonNode field) in edit.GetList("partition-specs").SelectMany(spec => spec!.Items("fields").Index()))
        {
            field["field-id"] ??= MetadataEdit.FirstPartitionFieldId + index;
            edit["last-partition-id"] = Math.Max((int)edit["last-partition-id"]!, (int)field.Field("field-id"));
        }

        edit["table-uuid"] = Guid.Parse((string)(file["table-uuid"] ?? edit["table-uuid"])!).ToString();
        foreach ((string name, string value) in file.Pairs("properties"))
        {
            if (!name.StartsWith(TableProperties.Prefix, StringComparison.Ordinal) && !PathProperties.Contains(name))
            {
                edit.SetProperty(name, value);
            }
        }
    }

    private static void CopySnapshots(MetadataEdit edit, JsonObject file)
    {
        long last = (long?)file["last-sequence-number"] ?? 0;
        foreach (JsonNode snapshot in file.Items("snapshots"))
        {
            if (snapshot["manifest-list"] is null)
            {
                throw TableException.Invalid("Snapshots without a manifest list are not supported. Expire them first.");
            }

            edit.GetList("snapshots").Add(CatalogUpdates.CheckSnapshot(snapshot.DeepClone().AsObject()));
            last = Math.Max(last, (long?)snapshot["sequence-number"] ?? 0);
        }

        edit["last-sequence-number"] = last;
        foreach ((string name, _) in file.Pairs("refs"))
        {
            edit.SetRef(name, file["refs"].Copy(name));
        }

        if ((long?)file["current-snapshot-id"] is { } current and not -1)
        {
            edit.SetRef(TableMetadata.MainBranch, current);
        }
    }
}
