using System.Text.Json.Nodes;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>The questions that the translator asks DuckDB. None of them runs the statement.</summary>
internal interface ISyntaxEngine
{
    /// <summary>Returns the syntax tree of one SELECT.</summary>
    JsonNode Parse(string select);

    /// <summary>Returns DuckDB's text of an expression in a syntax tree.</summary>
    string Print(JsonNode expression);

    /// <summary>Returns the columns of a SELECT, or null if DuckDB cannot bind it.</summary>
    IReadOnlyList<ResultColumn>? Describe(string select);
}
