using Cairn.Tables.Rows;

namespace Cairn.Tables.Writing;

/// <param name="Ids">One for each row of the request; null where the row was refused.</param>
/// <param name="Refused">Rows that were not written. All others are durable.</param>
/// <param name="Misfits">Rows that were written with a value in the column _rest.</param>
/// <param name="IsRepeat">The producer's batch had been written before, so this request added nothing.</param>
public sealed record WriteReceipt(
    IReadOnlyList<string?> Ids, IReadOnlyList<RowProblem> Refused, IReadOnlyList<RowProblem> Misfits, bool IsRepeat = false)
{
    /// <summary>What the rows have done to the table's columns that the writer may not expect.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
