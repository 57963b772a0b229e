using Cairn.Tables.Engine;

namespace Cairn.Tables.Queries;

/// <param name="Kind">For example "select", "insert" or "create table".</param>
/// <param name="Columns">The columns of a query or a RETURNING clause. Other statements have none.</param>
/// <param name="ParameterTypes">The SQL types of $1, $2 and so on. A type is null if the statement does not determine it.</param>
public sealed record StatementDescription(string Kind, IReadOnlyList<ResultColumn> Columns, IReadOnlyList<string?> ParameterTypes);
