using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.IcebergRest;

/// <summary>Decides which permissions a commit needs, and which S3 credentials a caller gets.</summary>
internal static class CatalogAccess
{
    private static readonly string[] RowUpdates =
        ["add-snapshot", "set-snapshot-ref", "set-properties", "set-statistics", "set-partition-statistics"];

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

    /// <summary>Returns client settings with credentials for the table's files, or no settings.</summary>
    public static async Task<JsonObject> VendAsync(CatalogRequest request, TableName name, TableMetadata table)
    {
        JsonObject settings = [];
        if (request.VendAsync is { } vend && request.Access.May(TableAction.Read, name))
        {
            // Overwriting files destroys snapshots and backups. An engine's own table cannot be written in any other way.
            TableAction[] writing = table.Properties.ContainsKey(TableProperties.Settings)
                ? [TableAction.Read, TableAction.Write, TableAction.Alter]
                : [TableAction.Read, TableAction.Write];
            TableAction[] actions = writing.All(action => request.Access.May(action, name)) ? writing : [TableAction.Read];
            foreach ((string setting, string value) in await vend([table.Location, .. table.MoreLocations], name, actions))
            {
                settings[setting] = value;
            }
        }

        return settings;
    }
}
