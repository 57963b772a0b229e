using Cairn.Tables.Rows;

namespace Cairn.Tables.Writing;

/// <param name="Rows">Rows that were loaded.</param>
/// <param name="MisfitRows">Those of them that have a value in the column _rest.</param>
/// <param name="Misfits">The first few of these.</param>
public sealed record LoadReceipt(long Rows, long MisfitRows, IReadOnlyList<RowProblem> Misfits)
{
    /// <summary>The first few keys that were given numbered columns.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
