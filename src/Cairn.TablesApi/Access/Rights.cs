using Cairn.Http.Tables;
using Cairn.Tables;

namespace Cairn.TablesApi.Access;

/// <summary>What each operation requires before its body is read, on every interface.</summary>
/// <remarks>An operation that names tables checks them itself, through <see cref="Caller.Access"/>.</remarks>
internal static class Rights
{
    public const string BrokerRule = "Only a user of the store's own account with the permission "
        + $"{TableUser.TargetAction} can add or change a source. An API key is not enough.";

    private static readonly TablePermission[] CatalogChanges =
        [TablePermission.Drop, TablePermission.CreateNamespace, TablePermission.AlterNamespace, TablePermission.DropNamespace];

    private static readonly TablePermission[] AllOnTables =
        [TablePermission.Alter, TablePermission.Read, TablePermission.Write, TablePermission.Create, TablePermission.Drop];

    /// <summary>The requests for tokens carry their proof in the body.</summary>
    public static bool IsPublic(Operation operation) =>
        operation is Operation.HealthCheck or Operation.GetOpenApi or Operation.GetToken or Operation.RefreshToken or Operation.RevokeToken;

    /// <summary>Returns the least API key that is admitted to an operation, or null if it needs no key.</summary>
    public static TableRight? Of(Operation operation) => IsPublic(operation) ? null : RuleOf(operation).Permissions[0].Right;

    /// <exception cref="TableException">Forbidden: the caller cannot use the operation, whichever table the request names.</exception>
    public static void Demand(Caller caller, Operation operation)
    {
        if (operation == Operation.PutSource && !caller.MayNameBrokers())
        {
            throw new TableException(TableError.Forbidden, $"{BrokerRule} Sign in as such a user.");
        }

        (IReadOnlyList<TablePermission> permissions, bool isOnAll) = RuleOf(operation);
        TablePermission? missing = null;
        if (isOnAll)
        {
            missing = permissions.FirstOrDefault(permission => !caller.May(permission, TablePermission.EveryTable));
        }
        else if (!permissions.Any(permission => caller.May(permission, TablePermission.SomeTable)) && !MayQuery(caller, operation))
        {
            missing = permissions[0];
        }

        if (missing is not null)
        {
            throw new TableException(TableError.Forbidden, (caller.User, missing.Right) switch
            {
                (null, TableRight.Write) => "This API key is read-only. Use a key with write permission.",
                (null, _) => "This API key does not have permission to manage tables. Use a key from server.api_keys.",
                _ when isOnAll => $"This request needs {missing.Action} on all tables. Ask for a policy that allows it.",
                _ => $"This request needs a permission such as {missing.Action}. Ask for a policy that allows it.",
            });
        }
    }

    /// <summary>Querying objects requires no permission on tables.</summary>
    private static bool MayQuery(Caller caller, Operation operation) =>
        operation is Operation.QueryData or Operation.StreamQuery or Operation.CancelQuery or Operation.ListTables
        && caller.User?.MayUseObjects() == true;

    /// <summary>A caller needs either all of the permissions on all tables, or one of them on some table.</summary>
    private static (IReadOnlyList<TablePermission> Permissions, bool IsOnAll) RuleOf(Operation operation) => operation switch
    {
        Operation.QueryData or Operation.StreamQuery or Operation.CancelQuery or Operation.ListTables or Operation.ReadCatalog
            or Operation.HealthCheck => (TablePermission.All, false),
        Operation.GetData or Operation.GetTable => ([TablePermission.Read], false),
        Operation.WriteData or Operation.StreamWrite or Operation.UpdateData or Operation.DeleteData or Operation.LoadFile
            or Operation.FoldTable or Operation.CommitToCatalog => ([TablePermission.Write], false),
        Operation.CreateTable => ([TablePermission.Create], false),
        Operation.AlterTable or Operation.ConfigureTable => ([TablePermission.Alter], false),
        Operation.DeleteTable => ([TablePermission.Drop], false),
        Operation.ChangeCatalog => (CatalogChanges, false),
        Operation.ListBackups or Operation.GetMetadataStatus or Operation.GetStatus or Operation.GetMetrics =>
            ([TablePermission.Read], true),
        Operation.ListSources or Operation.GetSource => ([TablePermission.Read], true),
        Operation.BackupMetadata => ([TablePermission.Alter], true),
        _ => (AllOnTables, true),
    };
}
