using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Sql.Planning;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;

namespace Cairn.Sql.Safety;

/// <summary>Has DuckDB's own parser read a statement, and checks the tree. Words in the text decide nothing.</summary>
internal static class Inspection
{
    private const int MaxDepth = 1_000;

    /// <param name="text">The statement.</param>
    /// <param name="ask">Runs a query of ours and returns the text of its first column, row by row.</param>
    /// <param name="cancellationToken">Stops the worker.</param>
    public static async Task<Statement> RunAsync(
        ParsedSql text, Func<string, CancellationToken, Task<IReadOnlyList<string>>> ask,
        CancellationToken cancellationToken)
    {
        if (text.Text.Contains('\0'))
        {
            throw TableException.Invalid(
                SqlCondition.InvalidCharacter,
                "A statement cannot contain a NUL character. Use chr(0) instead.");
        }

        // Spaces take the place of EXPLAIN, so that positions in messages stay right. The worker puts the rest in brackets.
        int explain = text.Nodes is [{ Word: "explain" } verb, _, ..] ? verb.End : 0;
        text = (explain > 0 ? new ParsedSql(new string(' ', explain) + text.Text[explain..]) : text).TrimEnd();
        SqlEdits edits = new();
        (ParsedSql sql, JsonNode tree) = await ParseLikePostgresAsync(text, edits, ParseAsync);
        QueryTraits traits = TraitReader.Read(tree);
        ParsedSql repaired = WindowRepair.Apply(traits.HasFlag(QueryTraits.NegativeZero) ? EqualConstants.SeparateZeros(sql) : sql, traits);
        if (repaired != sql)
        {
            (sql, tree) = (repaired, await ParseAsync(repaired.Text));
        }

        if (traits.HasFlag(QueryTraits.RowSubquery))
        {
            (sql, tree) = await RowSubqueries.RewriteAsync(sql, tree, ParseAsync);
            traits = TraitReader.Read(tree);
        }

        SyntaxWalk walk = new(tree["statements"]![0]!);
        string? source = walk.HasChangedTree ? sql.Text : null;
        if (walk.HasChangedTree)
        {
            KeepDoubles(tree);
            sql = (await ask(
                $"SELECT json_deserialize_sql({SqlText.Text(tree.ToJsonString(new() { MaxDepth = MaxDepth }))})", cancellationToken))[0];
            walk.CheckPrinted((await ParseAsync(sql.Text))["statements"]![0]!);
        }

        return new Statement(sql, walk.Tables, walk.Columns, walk.IsRepeatable && explain == 0)
        {
            Source = source,
            Edits = edits.Count > 0 ? edits : null,
            HasSizedType = text.Tokens.Index().Any(pair => IsSized(pair.Item, SqlNode.At(text.Tokens, pair.Index + 1))),
            Traits = traits,
            Terms = TermReader.Read(tree),
            IsExplain = explain > 0,
            Objects = walk.Objects,
            IsSorted = walk.IsSorted,
            Inventories = walk.Inventories,
        };

        async Task<JsonNode> ParseAsync(string query) =>
            Parse((await ask($"SELECT json_serialize_sql({SqlText.Text(query)})::VARCHAR", cancellationToken))[0], query);
    }

    /// <summary>Returns a query that parses and prints the expressions. It does not run them.</summary>
    public static string SelectNames(IEnumerable<string> expressions) =>
        "SELECT CASE WHEN (tree ->> 'error') = 'false' THEN json_deserialize_sql(tree)[8:] ELSE '' END "
        + "FROM (SELECT place, json_serialize_sql('SELECT ' || item) AS tree "
        + $"FROM unnest([{SqlText.List(expressions.Select(SqlText.Text))}]::VARCHAR[]) "
        + "WITH ORDINALITY AS items(item, place)) ORDER BY place";

    /// <returns>The text that DuckDB has parsed, and its tree.</returns>
    private static async Task<(ParsedSql Sql, JsonNode Tree)> ParseLikePostgresAsync(
        ParsedSql text, SqlEdits edits, Func<string, Task<JsonNode>> parse)
    {
        OperatorBrackets.Add(text, edits);
        try
        {
            return await ParseEditedAsync();
        }
        catch (TableException failure) when (failure.Condition == SqlCondition.SyntaxError)
        {
            KeywordNames.Mark(text, edits);
            return await ParseEditedAsync();
        }

        async Task<(ParsedSql, JsonNode)> ParseEditedAsync()
        {
            ParsedSql edited = edits.ApplyTo(text);
            if (edited.Depth > Math.Max(MaxDepth, text.Depth))
            {
                throw TooDeep();
            }

            try
            {
                return (edited, await parse(edited.Text));
            }
            catch (TableException failure) when (failure.Position is not null)
            {
                throw edits.Relocate(failure);
            }
        }
    }

    private static bool IsInfinite(SqlNode token) => token.IsNumber
        && double.TryParse(token.Text.Replace("_", ""), CultureInfo.InvariantCulture, out double number)
        && double.IsInfinity(number);

    private static TableException TooDeep() =>
        TableException.LimitExceeded("The statement is nested too deeply. Simplify it.");

    /// <summary>DuckDB's tree omits the sizes of these types.</summary>
    private static bool IsSized(SqlNode type, SqlNode next) => (type.Word.Trim('"'), next.Text)
        is ("char" or "nchar" or "character" or "bpchar", _) or ("varchar" or "timestamp" or "timestamptz", "(");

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
        catch (JsonException) when (new ParsedSql(sql).Tokens.Exists(IsInfinite))
        {
            // DuckDB reads such a literal as infinity, which is not valid JSON.
            throw TableException.Invalid(
                SqlCondition.NumericOutOfRange, "A number in the statement is too large for any type. Use a smaller one.");
        }
        catch (JsonException)
        {
            throw TooDeep();
        }

        if ((string?)tree["error_type"] == "parser")
        {
            string? limit = EngineLimits.Find($"{tree["error_message"]}");
            throw new TableException(TableError.Invalid, limit ?? $"Parser error: {tree["error_message"]}")
            {
                Condition = limit is null ? SqlCondition.SyntaxError : SqlCondition.NotSupported,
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
}
