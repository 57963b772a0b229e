using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Core;

/// <summary>A change of files that this node has committed.</summary>
/// <param name="State">The table after it.</param>
/// <param name="Change">The change.</param>
/// <param name="Rows">The number of rows in the table's data files, counting those that it has removed.</param>
/// <param name="Files">The number of these files.</param>
internal sealed record FileCommit(TableState State, FileChange Change, long Rows, int Files);
