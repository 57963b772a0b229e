namespace Cairn.Import;

/// <param name="Rows">Rows that were loaded.</param>
/// <param name="Notes">What was assumed or left out, as sentences.</param>
public sealed record ImportReport(long Rows, IReadOnlyList<string> Notes);
