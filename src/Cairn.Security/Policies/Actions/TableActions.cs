namespace Cairn.Security.Policies.Actions;

/// <summary>The actions that a policy grants per table or namespace.</summary>
/// <remarks>
/// A request for one of them has no bucket. Its key is "namespace/table", "namespace/" for the namespace itself, or one of the
/// constants <see cref="SomeTable"/> and <see cref="EveryTable"/>.
/// See: docs/tables/access.md.
/// </remarks>
public static class TableActions
{
    public const string Prefix = "s3tables:";

    public const string ReadAll = "admin:ReadTables";
    public const string WriteAll = "admin:WriteTables";
    public const string ManageAll = "admin:ManageTables";

    /// <summary>Asks whether the action may be allowed on some table. A positive result does not replace the check of a table.</summary>
    public const string SomeTable = "?";

    /// <summary>Asks whether the action is certainly allowed on all tables.</summary>
    public const string EveryTable = "*";

    /// <summary>Each action, with the admin action that includes it for all tables.</summary>
    public static IReadOnlyList<(string Name, string Broader)> All { get; } =
    [
        (Prefix + "GetTableData", ReadAll),
        (Prefix + "PutTableData", WriteAll),
        (Prefix + "CreateTable", WriteAll),
        (Prefix + "UpdateTable", ManageAll),
        (Prefix + "DeleteTable", ManageAll),
        (Prefix + "GetNamespace", ReadAll),
        (Prefix + "CreateNamespace", ManageAll),
        (Prefix + "UpdateNamespaceProperties", ManageAll),
        (Prefix + "DeleteNamespace", ManageAll),
    ];

    public static bool HasPrefix(string action) => action.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);
}
