using Cairn.Tables.Engine;

namespace Cairn.Tables.Queries;

/// <summary>The complete outcome of a statement. The caller disposes of it.</summary>
/// <param name="Kind">For example "select", "insert" or "create table".</param>
/// <param name="Count">The number of rows that were written or deleted, if the statement changes rows.</param>
/// <param name="Output">The rows as JSON lines, if the statement is a query.</param>
public sealed record StatementResult(string Kind, long? Count, QueryOutput? Output) : IDisposable
{
    public void Dispose() => Output?.Dispose();
}
