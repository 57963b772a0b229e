namespace Cairn.Tables.Rows;

/// <param name="Index">The row's place in the request, from 0.</param>
/// <param name="Message">Cause and way out.</param>
public sealed record RowProblem(long Index, string Message);
