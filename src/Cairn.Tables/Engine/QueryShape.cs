namespace Cairn.Tables.Engine;

/// <param name="Columns">The columns of the result.</param>
/// <param name="ParameterTypes">The SQL types of $1, $2 and so on. A type is null if the query does not determine it.</param>
public sealed record QueryShape(IReadOnlyList<ResultColumn> Columns, IReadOnlyList<string?> ParameterTypes);
