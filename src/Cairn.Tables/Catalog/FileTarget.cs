using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Catalog;

/// <summary>Where and how new files of a table are written.</summary>
/// <param name="Location">The table's location, as an s3 address.</param>
/// <param name="SortBy">Columns that order the rows of a file.</param>
public sealed record FileTarget(string Location, IReadOnlyList<string> SortBy)
{
    /// <summary>The partition of all rows, which then become one file. If it is null, the rows are split by day.</summary>
    public Partition? Partition { get; init; }

    /// <summary>The files take rows that the bucket already has, so its quota does not refuse them.</summary>
    public bool MovesRows { get; init; }
}
