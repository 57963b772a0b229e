using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.Primitives.Codecs;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Safety;

/// <summary>Has DuckDB's own parser read a statement, and checks the tree. Words in the text decide nothing.</summary>
internal static partial class Inspection
{
    private const int MaxDepth = 1_000;

    /// <param name="text">The statement.</param>
    /// <param name="ask">Runs a query of ours and returns the text of its first column, row by row.</param>
    /// <param name="cancellationToken">Stops the worker.</param>
    public static async Task<Statement> RunAsync(
        string text, Func<string, CancellationToken, Task<IReadOnlyList<string>>> ask, CancellationToken cancellationToken)
    {
        if (text.Contains('\0'))
        {
            throw TableException.Invalid(
                SqlCondition.InvalidCharacter,
                "A statement cannot contain a NUL character. Use chr(0) instead.");
        }

        // Spaces take the place of EXPLAIN, so that positions in messages stay right. The worker puts the rest in brackets.
        int explain = Explain().Match(text).Length;
        string sql = new string(' ', explain) + SqlTokens.TrimEnd(text[explain..]);
        JsonNode tree = await ParseAsync(sql);
        SyntaxWalk walk = new(tree["statements"]![0]!);
        string? source = walk.HasChangedTree ? sql : null;
        if (walk.HasChangedTree)
        {
            KeepDoubles(tree);
            sql = (await ask(
                $"SELECT json_deserialize_sql({SqlText.Text(tree.ToJsonString(new() { MaxDepth = MaxDepth }))})", cancellationToken))[0];
            walk.CheckPrinted((await ParseAsync(sql))["statements"]![0]!);
        }

        return new Statement(sql, walk.Tables, walk.Columns, walk.IsRepeatable && explain == 0)
        {
            Source = source,
            IsExplain = explain > 0,
            Objects = walk.Objects,
            IsSorted = walk.IsSorted,
            Inventories = walk.Inventories,
        };

        async Task<JsonNode> ParseAsync(string query) =>
            Parse((await ask($"SELECT json_serialize_sql({SqlText.Text(query)})::VARCHAR", cancellationToken))[0], query);
    }

    /// <summary>DuckDB writes the constant 1e3 as 1000.0, which it would then read as a decimal.</summary>
    private static void KeepDoubles(JsonNode? node)
    {
        if (node is JsonObject constant && $"{constant["class"]}" == "CONSTANT" && $"{constant["value"]!["type"]!["id"]}" == "DOUBLE")
        {
            JsonNode text = constant.DeepClone();
            (text["alias"], text["value"]!["type"]!["id"], text["value"]!["value"]) = ("", "VARCHAR", $"{text["value"]!["value"]}");
            (constant["class"], constant["type"], constant["child"], constant["try_cast"]) = ("CAST", "OPERATOR_CAST", text, false);
            constant["cast_type"] = constant["value"]!["type"]!.DeepClone();
            constant.Remove("value");
            return;
        }

        foreach (JsonNode? child in (node as JsonObject)?.Select(pair => pair.Value) ?? node as JsonArray ?? [])
        {
            KeepDoubles(child);
        }
    }

    private static JsonNode Parse(string json, string sql)
    {
        JsonNode tree;
        try
        {
            tree = JsonNode.Parse(json, documentOptions: new() { MaxDepth = MaxDepth })!;
        }
        catch (JsonException) when (json.Contains("Infinity", StringComparison.Ordinal))
        {
            // DuckDB reads such a literal as infinity, which is not valid JSON.
            throw TableException.Invalid(
                SqlCondition.NumericOutOfRange, "A number in the statement is too large for any type. Use a smaller one.");
        }
        catch (JsonException)
        {
            throw TableException.LimitExceeded("The statement is nested too deeply. Simplify it.");
        }

        if ((string?)tree["error_type"] == "parser")
        {
            throw new TableException(TableError.Invalid, $"Parser error: {tree["error_message"]}")
            {
                Condition = SqlCondition.SyntaxError,
                Position = int.TryParse((string?)tree["position"], CultureInfo.InvariantCulture, out int place)
                    ? Math.Min(place, sql.Length)
                    : null,
            };
        }

        return tree["statements"] is JsonArray { Count: 1 }
            ? tree
            : throw TableException.NotSupported(
                "Send one statement at a time: a query, EXPLAIN of a query, SHOW, DESCRIBE, INSERT, UPDATE, "
                + "DELETE, MERGE, TRUNCATE, CREATE, ALTER or DROP. Only a query can begin with WITH, "
                + "and a PIVOT must list its values with IN.");
    }

    [GeneratedRegex(@"^\s*explain\s", RegexOptions.IgnoreCase)]
    private static partial Regex Explain();
}
