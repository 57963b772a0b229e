using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.IcebergRest;

/// <summary>Decides which permissions a commit needs, and which S3 credentials a caller gets.</summary>
internal static class CatalogAccess
{
    private static readonly string[] RowUpdates =
        ["add-snapshot", "set-snapshot-ref", "set-properties", "set-statistics", "set-partition-statistics"];

    private static readonly string[] ExpirySettings =
        ["gc.enabled", "history.expire.min-snapshots-to-keep", "history.expire.max-snapshot-age-ms", "history.expire.max-ref-age-ms"];

    public static void DemandCommit(TableAccess access, TableName name, JsonObject body, bool isNew)
    {
        // The response to a commit contains the table's metadata.
        access.Demand(isNew ? TableAction.Create : TableAction.Read, name);
        access.Demand(TableAction.Write, name);
        if (!isNew && body.Items("updates").Any(update => !RowUpdates.Contains(update.Text("action"))))
        {
            access.Demand(TableAction.Alter, name);
        }
    }

    /// <summary>Maintenance removes snapshots, so configuring it needs the same permission as removing them.</summary>
    public static void DemandMaintenanceChange(TableAccess access, TableState before, TableMetadata after)
    {
        bool IsChanged(string name) => before.Metadata.Properties.GetValueOrDefault(name) != after.Properties.GetValueOrDefault(name);
        if (IsChanged(TableProperties.Maintenance) || (before is { IsManaged: false, IsMaintained: true } && ExpirySettings.Any(IsChanged)))
        {
            access.Demand(TableAction.Alter, before.Name);
        }
    }

    public static (TableName From, TableName To) DemandRename(TableAccess access, JsonObject body)
    {
        static TableName NameOf(JsonNode identifier) => TableName.Of(identifier.Namespace(), identifier.Text("name"));
        (TableName from, TableName to) = (NameOf(body.Field("source")), NameOf(body.Field("destination")));

        // Permissions follow names, so without Read a caller could move a table to a name that they may read.
        access.Demand(TableAction.Read, from);
        access.Demand(TableAction.Drop, from);
        access.Demand(TableAction.Create, to);
        return (from, to);
    }

    /// <summary>Returns client settings with credentials for the table's files, or no settings.</summary>
    public static async Task<JsonObject> VendAsync(
        CatalogRequest request, TableName name, string id, TableMetadata table,
        Func<Task<IReadOnlyList<string>>> chooseLocations)
    {
        JsonObject settings = [];
        if (request.VendAsync is { } vend && request.Access.May(TableAction.Read, name))
        {
            // Overwriting files destroys snapshots and backups. An engine's own table cannot be written in any other way.
            TableAction[] writing = table.Properties.ContainsKey(TableProperties.Settings)
                ? [TableAction.Read, TableAction.Write, TableAction.Alter]
                : [TableAction.Read, TableAction.Write];
            TableAction[] actions = writing.All(action => request.Access.May(action, name)) ? writing : [TableAction.Read];
            foreach ((string setting, string value) in await vend(await chooseLocations(), name, id, actions))
            {
                settings[setting] = value;
            }
        }

        return settings;
    }

    /// <summary>Adds the route that renews the credentials, if there are any. It needs a committed table.</summary>
    /// <remarks>Clients resolve the path against the catalog's address, so it also works behind a proxy.</remarks>
    public static JsonObject AddRenewal(JsonObject settings, TableName name)
    {
        if (settings.Count > 0)
        {
            string space = name.Namespace.Replace(".", "%1F", StringComparison.Ordinal);
            settings["client.refresh-credentials-endpoint"] = $"v1/namespaces/{space}/tables/{name.Table}/credentials";
        }

        return settings;
    }
}
