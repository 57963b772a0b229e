using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Safety;

/// <summary>Visits every node of a statement's tree, refuses what is not safe, and collects what the statement reads.</summary>
/// <remarks>
/// Invariant: every table name is one of ours, or that of a WITH clause and then a plain word that cannot mean a file or a view of
/// DuckDB's. The worker's allowed folders are no protection by themselves, since they hold the files of all tables.
/// </remarks>
internal sealed partial class SyntaxWalk
{
    private readonly List<TableReference> _tables = [];
    private readonly HashSet<string> _columns = [];
    private readonly HashSet<string> _rowNames = [];
    private readonly HashSet<(string, string, string)> _sources = [];
    private readonly SyntaxWalk? _original;
    private bool _readsAnyColumn;

    public SyntaxWalk(JsonNode statement) => Visit(statement, [], []);

    private SyntaxWalk(SyntaxWalk original) => _original = original;

    public IReadOnlyList<TableReference> Tables => TableReference.Combine(_tables);

    /// <summary>The name of a table can stand for its whole row.</summary>
    public IReadOnlyList<string>? Columns =>
        _readsAnyColumn || _rowNames.Overlaps(Aliases.Concat(_tables.Select(table => table.Name.Split('.')[^1]))) ? null : [.. _columns];

    public List<ObjectReference> Objects { get; } = [];

    public List<InventoryReference> Inventories { get; } = [];

    public bool IsRepeatable { get; private set; } = true;

    public bool IsSorted { get; private set; }

    /// <summary>Objects, tables with an AT clause, or those of information_schema, have been given other names in the tree.</summary>
    public bool HasChangedTree { get; private set; }

    private HashSet<string> Aliases { get; } = [];

    private int SourceCount => _tables.Count + Objects.Count + Inventories.Count;

    /// <summary>Checks the statement that was printed from the changed tree. It may read only what this walk has found.</summary>
    /// <remarks>DuckDB prints some names without their quotes, such as those of parameters, which turns their text into SQL.</remarks>
    public void CheckPrinted(JsonNode statement)
    {
        SyntaxWalk printed = new(this);
        printed.Visit(statement, [], []);
        if (printed.SourceCount > 0)
        {
            throw TableException.NotSupported(
                "The names of parameters, operators and functions in this statement must not need quotes.");
        }
    }

    private static (string, string, string) NameOf(JsonNode table) =>
        (TextOf(table, "catalog_name"), TextOf(table, "schema_name"), TextOf(table, "table_name"));

    private static string TextOf(JsonNode node, string name) => (node[name] as JsonValue)?.ToString() ?? "";

    private static IEnumerable<string> TextsOf(JsonNode node, string name) =>
        (node[name] as JsonArray ?? []).Select(item => $"{item}".ToLowerInvariant());

    /// <param name="node">Any part of the tree.</param>
    /// <param name="scope">The names of the WITH clauses that are visible here.</param>
    /// <param name="conditions">What the SELECT demands of the rows, if this node is its only table.</param>
    private void Visit(JsonNode? node, string[] scope, IReadOnlyList<ColumnCondition> conditions)
    {
        if (node is not JsonObject item)
        {
            foreach (JsonNode? child in node as JsonArray ?? [])
            {
                Visit(child, scope, []);
            }

            return;
        }

        foreach (JsonNode? with in item["cte_map"]?["map"] as JsonArray ?? [])
        {
            Visit(with!["value"], scope, []);
            scope = [.. scope, CheckWithName(TextOf(with, "key"))];
        }

        int sourcesBefore = SourceCount;
        Check(item, scope, conditions);
        if (SourceCount > sourcesBefore)
        {
            _sources.Add(NameOf(item));
        }

        string type = TextOf(item, "type");
        IsSorted |= type == "ORDER_MODIFIER" && item["orders"] is JsonArray { Count: > 0 };
        foreach ((string name, JsonNode? child) in item.Where(pair => pair.Key != "cte_map"))
        {
            Visit(
                child,
                (type, name) is ("RECURSIVE_CTE_NODE", "right") ? [.. scope, CheckWithName(TextOf(item, "cte_name"))] : scope,
                name == "from_table" && item["sample"] is null && child is not null
                    ? ConditionReader.Read(
                        item["where_clause"], TextOf(child, "alias") is { Length: > 0 } alias ? alias : TextOf(child, "table_name"))
                    : []);
        }
    }

    private void Check(JsonObject item, string[] scope, IReadOnlyList<ColumnCondition> conditions)
    {
        string type = TextOf(item, "type"), function = TextOf(item, "function_name");
        string[] column = [.. TextsOf(item, "column_names")];
        _columns.UnionWith(column.Concat(TextsOf(item, "using_columns")));
        _rowNames.UnionWith(column.TakeLast(1));
        _readsAnyColumn |= type is "STAR" or "POSITIONAL_REFERENCE" or "PIVOT" || TextOf(item, "ref_type") == "NATURAL";
        IsRepeatable &= item["sample"] is null && !FunctionRules.IsChanging(function)
            && !(column is [var keyword] && FunctionRules.IsChangingKeyword(keyword))
            && !(type == "VALUE_CONSTANT" && FunctionRules.IsChangingText(TextOf(item["value"]!, "value")));
        bool isOwn = function.StartsWith(FunctionRules.OwnPrefix, StringComparison.OrdinalIgnoreCase);
        if (FunctionRules.IsRefused(function) || (isOwn && _original is null))
        {
            throw TableException.NotSupported($"The function {function} is not available: "
                + "it accesses the internals of the SQL engine, not your tables.");
        }

        switch (type)
        {
            case "COLUMN_REF" when column is ["information_schema", _, _]:
                item["column_names"]![0] = TableReference.ListingSchema;
                break;
            case "BASE_TABLE" when _original?._sources.Contains(NameOf(item)) == true:
                break;
            case "BASE_TABLE" or "TABLE_FUNCTION" when ObjectSyntax.TryReplace(item) is { } objects:
                Objects.Add(objects);
                NoteReplaced(item);
                break;
            case "TABLE_FUNCTION" when InventoryCall.TryReplace(item) is { } inventory:
                Inventories.Add(inventory);
                NoteReplaced(item);
                break;
            case "BASE_TABLE":
                AddTable(item, scope, conditions);
                break;
            case "TABLE_FUNCTION" when TextOf(item["function"]!, "function_name") is var name
                && !FunctionRules.TableFunctions.Contains(name, StringComparer.OrdinalIgnoreCase):
                throw TableException.NotSupported(
                    $"The table function {name} is not available. Available table functions: "
                    + "read_parquet, read_csv, read_json, bucket_inventory, bucket_journal, "
                    + $"{string.Join(", ", FunctionRules.TableFunctions)}.");
            case "SHOW_REF" when item["query"] is null:
                throw TableException.NotSupported(
                    "This form of SHOW is not supported. Use SHOW TABLES, or query information_schema.");
        }
    }

    private void NoteReplaced(JsonObject item)
    {
        Aliases.Add(TextOf(item, "alias").ToLowerInvariant());
        _readsAnyColumn |= TextsOf(item, "column_name_alias").Any();
        HasChangedTree = true;
    }

    private void AddTable(JsonObject item, string[] scope, IReadOnlyList<ColumnCondition> conditions)
    {
        string space = TextOf(item, "schema_name"), table = TextOf(item, "table_name"), alias = TextOf(item, "alias");
        string catalog = TextOf(item, "catalog_name");
        if (catalog is not ("" or TableReference.TargetCatalog))
        {
            throw TableName.TooManyParts();
        }

        if (space.Length == 0 && scope.Any(name => Ascii.EqualsIgnoreCase(name, table) || name == table))
        {
            return;
        }

        bool hasOtherNames = TextsOf(item, "column_name_alias").Any();
        conditions = hasOtherNames || item["sample"] is not null ? [] : conditions;
        if (catalog.Length == 0 && Ascii.EqualsIgnoreCase(space, "information_schema") && item["at_clause"] is null)
        {
            table = table.ToLowerInvariant();
            (item["schema_name"], HasChangedTree) = (TableReference.ListingSchema, true);
            _tables.Add(new TableReference(table, $"{TableReference.ListingSchema}.{table}", null, null, conditions));
            return;
        }

        TableName name = TableName.Of(space.Length == 0 ? TableName.DefaultNamespace : space, table);
        TableReference reference = catalog.Length == 0 ? TableReference.Of(name) : TableReference.TargetOf(name);
        _readsAnyColumn |= hasOtherNames;
        Aliases.Add(alias.ToLowerInvariant());
        if (item["at_clause"] is { } moment)
        {
            // The name depends only on the moment, so it means the same in a statement and in the views that the statement reads.
            (long? snapshot, DateTimeOffset? time, string? refName) =
                reference.IsTarget ? throw TableName.TooManyParts() : ConditionReader.ReadMoment(moment);
            string suffix = $"@{snapshot}@{time?.UtcTicks}@{Convert.ToHexString(Encoding.UTF8.GetBytes(refName ?? ""))}";
            reference = reference with { View = reference.View + suffix, Snapshot = snapshot, Time = time, Ref = refName };
            (item["table_name"], item["alias"], item["at_clause"]) = (name.Table + suffix, alias.Length > 0 ? alias : table, null);
            HasChangedTree = true;
        }

        _tables.Add(reference with { Conditions = conditions });
    }

    private static string CheckWithName(string name) => PlainWord().IsMatch(name) && !TableName.IsSystemName(name)
        ? name
        : throw TableException.NotSupported(
            $"The WITH clause name '{name}' may contain only letters, digits and underscores.");

    [GeneratedRegex(@"^[\w ]+\z")]
    private static partial Regex PlainWord();
}
