using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.IcebergRest;

/// <summary>Checks and applies the requests that create and change a view.</summary>
internal static class ViewUpdates
{
    public static void Create(ViewEdit edit, JsonObject body)
    {
        edit.SetCurrent(edit.AddVersion(ReadVersion(body), AddSchema(edit, body)));
        SetProperties(edit, body.Pairs("properties"));
        if ((string?)body["location"] is { } location)
        {
            edit.SetLocation(location);
        }
    }

    public static void Commit(ViewEdit edit, JsonObject body)
    {
        foreach (JsonNode requirement in body.Items("requirements"))
        {
            if (requirement.Text("type") != "assert-view-uuid")
            {
                throw TableException.Invalid($"The requirement {requirement.Text("type")} is unknown.");
            }

            if (!edit.Id.Equals(requirement.Text("uuid"), StringComparison.OrdinalIgnoreCase))
            {
                throw new TableException(TableError.Conflict, "The view was replaced by another one. Reload it and retry.");
            }
        }

        // The id -1 names the last entry that this commit has added.
        int addedSchema = -1, addedVersion = -1;
        static int Resolve(JsonNode id, int added) => (int)id == -1 ? added : (int)id;
        foreach (JsonNode update in body.Items("updates"))
        {
            switch (update.Text("action"))
            {
                case "add-schema":
                    addedSchema = AddSchema(edit, update);
                    break;
                case "add-view-version":
                    addedVersion = edit.AddVersion(ReadVersion(update), Resolve(update["view-version"].Field("schema-id"), addedSchema));
                    break;
                case "set-current-view-version":
                    edit.SetCurrent(Resolve(update.Field("view-version-id"), addedVersion));
                    break;
                case "set-properties":
                    SetProperties(edit, update.Pairs("updates"));
                    break;
                case "remove-properties":
                    update.Items("removals").ToList().ForEach(name => edit.Properties.Remove((string)name!));
                    break;
                case "set-location":
                    edit.SetLocation(update.Text("location"));
                    break;
                case "assign-uuid" when update.Text("uuid") == edit.Id:
                case "upgrade-format-version" when (int)update.Field("format-version") == 1:
                    break;
                default:
                    throw TableException.Invalid($"This {update.Text("action")} is not supported for a view.");
            }
        }
    }

    public static Column[] ReadColumns(JsonNode schema) => [.. schema.Items("fields").Select(field =>
        new Column((int)field.Field("id"), field.Text("name"), field.Field("type").ToString(), (bool)field.Field("required")))];

    private static int AddSchema(ViewEdit edit, JsonNode request) =>
        ReadColumns(request.Field("schema")).Length is > 0 and <= TableLimits.Columns
            ? edit.AddSchema(request.Copy("schema"))
            : throw TableException.Invalid($"A view must have 1 to {TableLimits.Columns} columns.");

    /// <summary>Cairn's own properties are skipped, because an engine that replaces a view sends all properties again.</summary>
    private static void SetProperties(ViewEdit edit, IEnumerable<(string Name, string Value)> properties)
    {
        foreach ((string name, string value) in properties)
        {
            if (!name.StartsWith(TableProperties.Prefix, StringComparison.Ordinal))
            {
                edit.Properties[name] = value;
            }
        }
    }

    private static JsonObject ReadVersion(JsonNode request)
    {
        JsonObject version = request.Copy("view-version");
        version["summary"] ??= new JsonObject();
        if (version["default-namespace"] is not JsonArray)
        {
            throw new JsonException("default-namespace must be a list.");
        }

        JsonNode[] queries = [.. version.Items("representations")];
        if (queries.Length == 0
            || queries.Any(query => query.Text("type") != "sql" || query.Text("sql").Length > TableLimits.StatementLength)
            || queries.DistinctBy(query => query.Text("dialect"), StringComparer.OrdinalIgnoreCase).Count() < queries.Length)
        {
            throw TableException.Invalid(
                $"A view version needs SQL of up to {TableLimits.StatementLength} characters, and at most one query for each dialect.");
        }

        return version;
    }
}
