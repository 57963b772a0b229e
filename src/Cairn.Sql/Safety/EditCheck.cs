using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Safety;

/// <summary>Repeats the safety check for a text that was made by editing the tokens of a checked statement.</summary>
/// <remarks>
/// Purpose: if Cairn and DuckDB split a statement differently, an edit can turn a quoted text into SQL.
/// Invariant: the edited text is one SELECT, passes <see cref="SyntaxWalk"/>, and reads exactly the same sources.
/// Failure: every other outcome, including a text that DuckDB cannot parse, refuses the statement.
/// </remarks>
/// <param name="checkedSql">The text to run, as the check has returned it.</param>
/// <param name="ask">Runs a query of ours and returns the text of its first column, row by row.</param>
internal sealed class EditCheck(string checkedSql, Func<string, CancellationToken, Task<IReadOnlyList<string>>> ask)
{
    // The check allows 1,000 levels, and an edit adds a few.
    private const int MaxDepth = 1_100;

    private readonly Dictionary<(string Catalog, string Schema, string Table), string> _plainNames = [];
    private HashSet<string>? _sources;

    public async Task DemandSafeAsync(string edited, CancellationToken cancellationToken)
    {
        if (edited == checkedSql)
        {
            return;
        }

        _sources ??= await ListSourcesAsync(checkedSql, cancellationToken);
        if (!_sources.SetEquals(await ListSourcesAsync(edited, cancellationToken)))
        {
            throw Refuse();
        }
    }

    private static TableException Refuse() => TableException.NotSupported(
        "Cairn cannot keep a constant of this statement exact. Cast the constant to its type.");

    private static JsonNode Parse(string json)
    {
        try
        {
            JsonNode? tree = JsonNode.Parse(json, documentOptions: new() { MaxDepth = MaxDepth });
            if (tree?["statements"] is not JsonArray { Count: 1 } statements)
            {
                throw Refuse();
            }

            return statements[0]!;
        }
        catch (JsonException)
        {
            throw Refuse();
        }
    }

    private async Task<HashSet<string>> ListSourcesAsync(string sql, CancellationToken cancellationToken)
    {
        if (sql.Contains('\0'))
        {
            throw Refuse();
        }

        string query = $"SELECT json_serialize_sql({SqlText.Text(sql)})::VARCHAR";
        JsonNode statement = Parse((await ask(query, cancellationToken))[0]);
        UsePlainNames(statement);
        SyntaxWalk walk = new(statement);

        // The first check has replaced every call that reads objects or an inventory, and every AT clause.
        if (walk.HasChangedTree)
        {
            throw Refuse();
        }

        return [.. walk.Tables.Select(table => table.View)];
    }

    /// <summary>Gives each source a name that the walk accepts, unless it could be a WITH clause.</summary>
    /// <remarks>The first check has introduced names such as @objects.x, which no caller may write.</remarks>
    private void UsePlainNames(JsonNode? node)
    {
        if (node is JsonObject item && item["type"] is JsonValue type && $"{type}" == "BASE_TABLE")
        {
            (string Catalog, string Schema, string Table) name =
                ($"{item["catalog_name"]}", $"{item["schema_name"]}", $"{item["table_name"]}");
            if (name.Catalog.Length + name.Schema.Length > 0 || name.Table.Contains('@'))
            {
                _plainNames.TryAdd(name, $"source{_plainNames.Count}");
                item["catalog_name"] = "";
                item["schema_name"] = "checked";
                item["table_name"] = _plainNames[name];
            }
        }

        foreach (JsonNode? child in (node as JsonObject)?.Select(pair => pair.Value) ?? node as JsonArray ?? [])
        {
            UsePlainNames(child);
        }
    }
}
