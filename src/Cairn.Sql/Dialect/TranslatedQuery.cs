using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>The outcome of a translation.</summary>
/// <param name="Sql">DuckDB's SQL. Null means that the statement is not PostgreSQL's SQL, and runs as it is.</param>
/// <param name="Warnings">The warnings for the caller.</param>
/// <param name="Columns">What DuckDB does not know about the columns of the result.</param>
internal sealed record TranslatedQuery(
    string? Sql, IReadOnlyList<string> Warnings, IReadOnlyList<TranslatedColumn> Columns);
