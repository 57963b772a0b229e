using Cairn.Security.Policies.Actions;

namespace Cairn.Http.Tables;

/// <summary>A policy action on a table or namespace, and the kind of API key that has it.</summary>
public sealed class TablePermission
{
    public const string SomeTable = TableActions.SomeTable;
    public const string EveryTable = TableActions.EveryTable;

    private TablePermission(string name)
    {
        (Action, BroaderAction) = TableActions.All.Single(action => action.Name == TableActions.Prefix + name);
        Right = BroaderAction switch
        {
            TableActions.ReadAll => TableRight.Read,
            TableActions.WriteAll => TableRight.Write,
            _ => TableRight.Manage,
        };
    }

    public static TablePermission Read { get; } = new("GetTableData");

    public static TablePermission Write { get; } = new("PutTableData");

    public static TablePermission Create { get; } = new("CreateTable");

    public static TablePermission Alter { get; } = new("UpdateTable");

    public static TablePermission Drop { get; } = new("DeleteTable");

    public static TablePermission ReadNamespace { get; } = new("GetNamespace");

    public static TablePermission CreateNamespace { get; } = new("CreateNamespace");

    public static TablePermission AlterNamespace { get; } = new("UpdateNamespaceProperties");

    public static TablePermission DropNamespace { get; } = new("DeleteNamespace");

    public static IReadOnlyList<TablePermission> All { get; } =
        [Read, Write, Create, Alter, Drop, ReadNamespace, CreateNamespace, AlterNamespace, DropNamespace];

    public string Action { get; }

    /// <summary>The admin action that grants it on all tables.</summary>
    public string BroaderAction { get; }

    public TableRight Right { get; }
}
