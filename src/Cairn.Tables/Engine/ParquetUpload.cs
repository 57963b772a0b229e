using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Engine;

/// <summary>A user's Parquet file that is about to be loaded.</summary>
/// <param name="Path">A temporary file of the engine.</param>
/// <param name="Columns">Its names and SQL types.</param>
/// <param name="Pieces">All its rows in order, divided so that a worker has enough memory for each piece.</param>
public sealed record ParquetUpload(string Path, IReadOnlyList<ResultColumn> Columns, IReadOnlyList<RowSpan> Pieces)
{
    /// <summary>The positions of the columns whose times the engine reads without their nanoseconds.</summary>
    public IReadOnlyList<int> CutColumns { get; init; } = [];

    /// <summary>The names as the file has them. In Columns, the engine has numbered those that differ only in case.</summary>
    public IReadOnlyList<string> Titles { get; init; } = [.. Columns.Select(column => column.Name)];

    public long Rows => Pieces is [.., var last] ? last.Last + 1 : 0;
}
