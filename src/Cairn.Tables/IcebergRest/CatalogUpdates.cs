using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.IcebergRest;

/// <summary>The requirements and updates of a commit through the catalog.</summary>
internal static class CatalogUpdates
{
    /// <summary>For each requirement, its field and the field of the metadata that must equal it.</summary>
    private static readonly Dictionary<string, (string Asked, string Actual)> Requirements = new()
    {
        ["assert-table-uuid"] = ("uuid", "table-uuid"),
        ["assert-last-assigned-field-id"] = ("last-assigned-field-id", "last-column-id"),
        ["assert-current-schema-id"] = ("current-schema-id", "current-schema-id"),
        ["assert-last-assigned-partition-id"] = ("last-assigned-partition-id", "last-partition-id"),
        ["assert-default-spec-id"] = ("default-spec-id", "default-spec-id"),
        ["assert-default-sort-order-id"] = ("default-sort-order-id", "default-sort-order-id"),
    };

    public static void Require(MetadataEdit table, JsonObject body)
    {
        foreach (JsonNode requirement in body.Items("requirements"))
        {
            string type = requirement.Text("type");
            // Some engines write -1 for a branch that must not exist.
            bool holds = type == "assert-ref-snapshot-id"
                ? ((long?)requirement["snapshot-id"] ?? -1) == ((long?)table["refs"]![requirement.Text("ref")]?["snapshot-id"] ?? -1)
                : Requirements.TryGetValue(type, out var fields)
                    ? JsonNode.DeepEquals(requirement[fields.Asked], table[fields.Actual])
                    : throw TableException.Invalid($"The requirement {type} is unknown.");
            if (!holds)
            {
                throw new TableException(
                    TableError.Conflict, $"The table has changed: the requirement {type} failed. Reload the table and retry.");
            }
        }
    }

    public static void Apply(MetadataEdit edit, JsonObject body, bool isNew)
    {
        // The id -1 names the last entry that this commit has added to a list.
        Dictionary<string, int> added = [];
        foreach (JsonNode update in body.Items("updates"))
        {
            void Choose(string field, string list, string idName, string asked)
            {
                int id = (int)update.Field(asked) is >= 0 and var given ? given : added[list];
                edit[field] = edit.GetList(list).Any(entry => (int)entry![idName]! == id)
                    ? id
                    : throw new JsonException($"{list} has no {id}.");
            }

            switch (update.Text("action"))
            {
                case "add-schema":
                    added["schemas"] = edit.AddSchema(update.Copy("schema"));
                    break;
                case "set-current-schema":
                    Choose("current-schema-id", "schemas", "schema-id", "schema-id");
                    break;
                case "add-spec":
                    added["partition-specs"] = edit.AddPartitionSpec(update.Copy("spec"));
                    break;
                case "set-default-spec":
                    Choose("default-spec-id", "partition-specs", "spec-id", "spec-id");
                    break;
                case "add-sort-order":
                    added["sort-orders"] = edit.AddSortOrder(update.Copy("sort-order"));
                    break;
                case "set-default-sort-order":
                    Choose("default-sort-order-id", "sort-orders", "order-id", "sort-order-id");
                    break;
                case "remove-schemas":
                    Remove(edit, "schemas", "schema-id", update.Items("schema-ids"), "current-schema-id");
                    break;
                case "remove-partition-specs":
                    Remove(edit, "partition-specs", "spec-id", update.Items("spec-ids"), "default-spec-id");
                    break;
                case "set-location" when !isNew && TableFiles.TryAddLocation(edit, update.Text("location").TrimEnd('/')):
                    break;
                case "upgrade-format-version" when (int)update.Field("format-version") is var version
                    && (version == 2 || (version == 1 && (isNew || edit.IsVersion1))):
                    edit["format-version"] = version;
                    break;
                case "assign-uuid" when isNew:
                    edit["table-uuid"] = Guid.Parse(update.Text("uuid")).ToString();
                    break;
                default:
                    Apply(edit, update);
                    break;
            }
        }
    }

    public static void SetProperties(MetadataEdit edit, IEnumerable<(string Name, string? Value)> properties)
    {
        foreach ((string name, string? value) in properties.Where(property => property != ("format-version", $"{edit["format-version"]}")))
        {
            // An engine that replaces a table sends all its properties again.
            if (value is not null && (string?)edit["properties"]![name] == value)
            {
                continue;
            }

            string? problem = name switch
            {
                "format-version" => "This catalog supports format versions 1 and 2. To change the version, use upgrade-format-version.",
                TableProperties.Maintenance => value is null or "true" or "false" ? null : $"{name} must be true or false.",
                _ when name.StartsWith(TableProperties.Prefix, StringComparison.Ordinal) =>
                    $"Properties that begin with {TableProperties.Prefix} are reserved for Cairn.",
                _ => null,
            };
            edit.SetProperty(name, problem is null ? value : throw TableException.Invalid(problem));
        }
    }

    private static void Remove(MetadataEdit edit, string list, string idName, IEnumerable<JsonNode> ids, string current)
    {
        HashSet<int> removed = [.. ids.Select(id => (int)id)];
        if (removed.Contains((int)edit[current]!))
        {
            throw TableException.Invalid($"Cannot remove an entry from {list} while {current} refers to it.");
        }

        edit.GetList(list).RemoveAll(entry => removed.Contains((int)entry![idName]!));
    }

    /// <summary>A time that is no date could not be shown, and no flush could follow a sequence number at the end of its range.</summary>
    public static JsonObject CheckSnapshot(JsonObject snapshot) =>
        (long)snapshot.Field("timestamp-ms") is >= 0 and var timeMs && timeMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        && ((long?)snapshot["sequence-number"] ?? 0) < long.MaxValue / 2
            ? snapshot
            : throw TableException.Invalid("A snapshot needs a timestamp in milliseconds since 1970 and the table's next sequence number.");

    private static void Apply(MetadataEdit edit, JsonNode update)
    {
        string action = update.Text("action");
        switch (action)
        {
            case "add-snapshot":
                edit.AddSnapshot(CheckSnapshot(update.Copy("snapshot")));
                break;
            case "set-snapshot-ref":
                edit.SetRef(update.Text("ref-name"), new JsonObject(update.AsObject()
                    .Where(pair => pair.Key is not ("action" or "ref-name") && pair.Value is not null)
                    .Select(pair => KeyValuePair.Create(pair.Key, pair.Value?.DeepClone()))));
                break;
            case "remove-snapshot-ref":
                edit.SetRef(update.Text("ref-name"), null);
                break;
            case "remove-snapshots":
                edit.RemoveSnapshots(update.Items("snapshot-ids").Select(id => (long)id).ToHashSet());
                break;
            case "set-properties":
                SetProperties(edit, update.Pairs("updates")!);
                break;
            case "remove-properties":
                SetProperties(edit, update.Items("removals").Select(name => ((string)name!, (string?)null)));
                break;
            case "set-statistics" or "set-partition-statistics" or "remove-statistics" or "remove-partition-statistics":
                string list = action.Split('-', 2)[1];
                JsonObject? file = action.StartsWith("set", StringComparison.Ordinal) ? update.Copy(list) : null;
                edit.GetList(list).RemoveAll(entry => JsonNode.DeepEquals(entry!["snapshot-id"], (file ?? update).Field("snapshot-id")));
                if (file is not null)
                {
                    edit.GetList(list).Add(file);
                }

                break;
            case "assign-uuid" when update.Text("uuid") == (string?)edit["table-uuid"]:
            case "set-location" when update.Text("location").TrimEnd('/') == (string?)edit["location"]:
                break;
            default:
                throw TableException.Invalid(
                    $"This {action} is not supported. A table's ID and location are fixed, and its format version can only rise to 2.");
        }
    }
}
