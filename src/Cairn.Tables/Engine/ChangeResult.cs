using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Engine;

/// <param name="Files">The data files and delete files to commit.</param>
/// <param name="Rows">The number of rows that are inserted, updated or deleted.</param>
public sealed record ChangeResult(IReadOnlyList<DataFile> Files, long Rows)
{
    /// <summary>The state whose columns the files use, if those were added after the change was planned.</summary>
    internal TableState? Extended { get; init; }
}
