using Cairn.Http.Tables;

namespace Cairn.TablesApi.Access;

/// <summary>The one table of rights, for REST, gRPC, the catalog and the console.</summary>
internal static class Rights
{
    /// <summary>The right that an operation needs; null if it needs no key. An operation without a row needs the highest.</summary>
    public static TableRight? Of(Operation operation) => operation switch
    {
        // The calls for tokens carry their proof in the body.
        Operation.HealthCheck or Operation.GetOpenApi or Operation.GetToken or Operation.RefreshToken or Operation.RevokeToken => null,

        // A statement that changes rows asks for Write when it has been parsed.
        Operation.QueryData or Operation.StreamQuery or Operation.CancelQuery or Operation.GetData or Operation.ListTables
            or Operation.GetTable or Operation.ListBackups or Operation.GetMetadataStatus or Operation.GetStatus or Operation.GetMetrics
            or Operation.ReadCatalog => TableRight.Read,

        // The first write makes a table, so writers may also declare one.
        Operation.WriteData or Operation.StreamWrite or Operation.UpdateData or Operation.DeleteData or Operation.CreateTable
            or Operation.LoadFile or Operation.FoldTable or Operation.CommitToCatalog => TableRight.Write,
        _ => TableRight.Manage,
    };
}
