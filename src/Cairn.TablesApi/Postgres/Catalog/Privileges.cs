using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>Expresses a caller's permissions as PostgreSQL's privileges.</summary>
internal static class Privileges
{
    /// <summary>
    /// Policies apply to names, so the permission to create something of any name is tested with an unlikely one.
    /// </summary>
    private const string AnyName = "_";

    public static IEnumerable<string> OnRelation(TableAccess access, Relation relation) =>
        OnTable(access, relation.Name).Where(privilege => relation.ViewSql is null || privilege == "SELECT");

    /// <summary>A statement that changes existing rows also reads them.</summary>
    public static string[] OnTable(TableAccess access, TableName name) =>
        (access.May(TableAction.Read, name), access.May(TableAction.Write, name)) switch
        {
            (true, true) => ["SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE"],
            (true, false) => ["SELECT"],
            (false, true) => ["INSERT"],
            _ => [],
        };

    public static string[] OnNamespace(TableAccess access, string space) =>
        access.May(TableAction.Create, TableName.Of(space, AnyName)) ? ["USAGE", "CREATE"] : ["USAGE"];

    public static string[] OnDatabase(TableAccess access) =>
        access.MayOnNamespace(TableAction.Create, AnyName)
            ? ["CONNECT", "TEMP", "TEMPORARY", "CREATE"]
            : ["CONNECT", "TEMP", "TEMPORARY"];
}
