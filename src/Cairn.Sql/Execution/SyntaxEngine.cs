using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Sql.Dialect;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;
using DuckDB.NET.Data;

namespace Cairn.Sql.Execution;

/// <summary>Answers the translator's questions with the worker's connection.</summary>
internal sealed class SyntaxEngine(DuckDBConnection connection) : ISyntaxEngine
{
    /// <summary>DuckDB allows 1,000 levels of expressions, and each of them is up to four levels of JSON.</summary>
    private const int MaxDepth = 4_100;

    private const string Start = "SELECT ";
    private const long CacheBytes = 1 << 20;

    // Statements that differ only in their constants ask the same questions.
    private readonly LruCache<List<ResultColumn>> _described = new(CacheBytes);
    private JsonNode? _emptySelect;

    /// <inheritdoc cref="TranslationJob.ViewsHash"/>
    public string ViewsHash { get; set; } = "";

    public JsonNode Parse(string select)
    {
        JsonNode tree = ParseAll(select);
        if (tree["statements"]?.AsArray() is not [{ } statement])
        {
            throw TableException.NotSupported(
                $"Cairn cannot translate this statement. Simplify it. {tree["error_message"]}");
        }

        MarkOperators(select.AsSpan().ContainsAny('#', '?') ? statement : null);
        return statement;
    }

    public string Print(JsonNode expression)
    {
        _emptySelect ??= ParseAll($"{Start}1");
        _emptySelect["statements"]![0]!["node"]!["select_list"] = new JsonArray(expression.DeepClone());
        string json = _emptySelect.ToJsonString(new JsonSerializerOptions { MaxDepth = MaxDepth });
        return Read($"SELECT json_deserialize_sql({SqlText.Text(json)})", row => row.GetString(0))[0][Start.Length..];
    }

    public IReadOnlyList<ResultColumn>? Describe(string select)
    {
        string key = ViewsHash + select;
        if (_described.Find(key) is { } known)
        {
            return known;
        }

        try
        {
            List<ResultColumn> columns =
                Read($"DESCRIBE {select}", row => new ResultColumn(row.GetString(0), row.GetString(1)));
            return _described.Put(key, columns, columns.Sum(item => 100 + (2 * (item.Name.Length + item.Type.Length))));
        }
        catch (DuckDBException failure)
            when (EngineErrors.Describe(failure.Message)
                .ErrorKind is not ("FATAL" or "INTERNAL" or "Out of Memory" or "IO"))
        {
            return null;
        }
    }

    /// <summary>Restores the operators that <see cref="PostgresSpellings"/> has written as calls.</summary>
    private static void MarkOperators(JsonNode? node)
    {
        if (node is JsonObject call && PostgresSpellings.IsOperator($"{call["function_name"]}"))
        {
            call["is_operator"] = call["children"] is JsonArray { Count: 2 };
        }

        foreach (JsonNode? child in (node as JsonObject)?.Select(pair => pair.Value) ?? node as JsonArray ?? [])
        {
            MarkOperators(child);
        }
    }

    private JsonNode ParseAll(string sql) => JsonNode.Parse(
        Read($"SELECT json_serialize_sql({SqlText.Text(sql)})::VARCHAR", row => row.GetString(0))[0],
        documentOptions: new JsonDocumentOptions { MaxDepth = MaxDepth })!;

    private List<T> Read<T>(string sql, Func<DuckDBDataReader, T> convert)
    {
        using DuckDBCommand command = connection.CreateCommand();
        command.CommandText = sql;
        using DuckDBDataReader rows = command.ExecuteReader();
        List<T> read = [];
        while (rows.Read())
        {
            read.Add(convert(rows));
        }

        return read;
    }
}
