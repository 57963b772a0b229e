using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Parsing;
using static Cairn.TablesApi.Postgres.Catalog.SystemRelation;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>
/// The relations in which <see cref="SystemFunctions"/> look up their results. PostgreSQL has none of them.
/// </summary>
/// <remarks>
/// A column "keys" lists the texts that identify an object: its OID and its names, separated by spaces.
/// </remarks>
internal static class LookupRelations
{
    public const string PathName = "pg_search_path";

    private const string Database = CatalogSnapshot.Database;

    private static readonly (int Oid, string Name)[] SystemNames =
    [
        (1247, "pg_type"), (1249, "pg_attribute"), (1255, "pg_proc"), (SystemRelations.ClassOid, "pg_class"),
        (1262, "pg_database"), (2606, "pg_constraint"), (2610, "pg_index"), (2615, "pg_namespace"),
        (SystemRelations.RewriteOid, "pg_rewrite"), (2620, "pg_trigger"), (3079, "pg_extension"),
    ];

    public static IEnumerable<SystemRelation> All =>
    [
        new("pg_relation_names", "oid keys:text name:text visible:bool", ListNames),
        new("pg_key_definitions", "oid constraintdef:text indexdef:text names:json", catalog =>
            from key in catalog.Keys
            let names = JsonText.EncodeText(key.Relation.PrimaryKey.Select(Identifiers.Quote))
            select Row(key.Oid, key.ConstraintDefinition, key.IndexDefinition, names)),
        new("pg_table_privileges", "keys:text granted:text", ListTablePrivileges),
        new("pg_schema_privileges", "keys:text granted:text", catalog =>
        [
            Grant($"{CatalogSnapshot.CatalogOid} pg_catalog information_schema", ["USAGE"]),
            .. catalog.Namespaces.Select(space =>
                Grant($"{space.Value} {space.Key}", Privileges.OnNamespace(catalog.Access, space.Key))),
        ]),
        new("pg_database_privileges", "keys:text granted:text",
            catalog => [Grant($"1 {Database}", Privileges.OnDatabase(catalog.Access))]) { IsIndependent = true },
        new(PathName, "names:text", catalog => [Row(string.Join(' ', catalog.Path))]) { IsIndependent = true },
        new("pg_assignments", "number setting:text", catalog =>
            catalog.Assignments.Select((call, index) => Row(index, catalog.Settings.Check(call.Name, call.Value))))
        {
            IsIndependent = true,
        },
    ];

    private static object?[] Grant(string keys, IEnumerable<string> privileges) =>
        Row(keys, string.Join(' ', privileges));

    private static string KeysOf(int oid, string space, string name, bool isVisible) =>
        $"{oid} {space}.{name} {Database}.{space}.{name}{(isVisible ? $" {name}" : "")}";

    private static IEnumerable<object?[]> ListNames(CatalogSnapshot catalog)
    {
        return
        [
            .. SystemNames.Select(system => Describe(system.Oid, "pg_catalog", system.Name, isVisible: true)),
            .. from item in catalog.Relations
               let name = item.Relation.Name
               select Describe(item.Oid, name.Namespace, name.Table, catalog.IsVisible(name)),
            .. catalog.Keys.Select(key =>
                Describe(key.Oid, key.Table.Namespace, key.Name, catalog.IsVisible(key.Table))),
        ];

        static object?[] Describe(int oid, string space, string name, bool isVisible) => Row(
            oid, KeysOf(oid, space, name, isVisible),
            (isVisible ? "" : $"{Identifiers.Quote(space)}.") + Identifiers.Quote(name), isVisible);
    }

    private static IEnumerable<object?[]> ListTablePrivileges(CatalogSnapshot catalog) =>
    [
        .. SystemNames.Select(system =>
            Grant(KeysOf(system.Oid, "pg_catalog", system.Name, isVisible: true), ["SELECT"])),
        .. catalog.Keys.Select(key => Grant($"{key.Oid}", [])),
        .. from item in catalog.Relations
           let name = item.Relation.Name
           let keys = KeysOf(item.Oid, name.Namespace, name.Table, catalog.IsVisible(name))
           select Grant(keys, Privileges.OnRelation(catalog.Access, item.Relation)),

        // For a table that the caller may not read, the answer comes from the name alone and does not reveal whether it
        // exists.
        .. from text in catalog.AskedNames.Select(text =>
            text.Replace("\"", "", StringComparison.Ordinal).ToLowerInvariant())
           let name = FindUnreadable(catalog, text)
           where name is not null
           select Grant(text, Privileges.OnTable(catalog.Access, name)),
    ];

    private static TableName? FindUnreadable(CatalogSnapshot catalog, string text)
    {
        IEnumerable<string> spellings = text.Split('.') switch
        {
            [_] when text.All(char.IsAsciiDigit) => [],
            [_] => catalog.Path.Select(space => $"{space}.{text}"),
            [Database, var space, var table] => [$"{space}.{table}"],
            _ => [text],
        };
        TableName[] candidates = [.. spellings.Select(TableName.TryParse).OfType<TableName>()];
        if (candidates.Any(name => catalog.FindOid(name) is not null))
        {
            return null;
        }

        return candidates.Where(name => !catalog.Access.May(TableAction.Read, name))
            .MaxBy(name => catalog.Access.May(TableAction.Write, name));
    }
}
