using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Import;

/// <summary>The rows of a file, to be read once.</summary>
/// <param name="Columns">Types for new columns, where the file says more than its values do.</param>
/// <param name="Rows">Each with its line. A row's payload is valid until the next row is read.</param>
internal sealed record ImportedRows(IReadOnlyList<ColumnDeclaration> Columns, IAsyncEnumerable<(long Line, RowInput Row)> Rows);
