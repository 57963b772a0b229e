namespace Cairn.Tables.Iceberg;

/// <summary>Statistics of a file by field id. Cairn keeps them only for other engines.</summary>
public sealed record ColumnCounts
{
    public static ColumnCounts None { get; } = new();

    public IReadOnlyList<(long Id, long Count)> Sizes { get; init; } = [];

    public IReadOnlyList<(long Id, long Count)> Values { get; init; } = [];

    /// <summary>If a column has bounds but no count here, some engines assume that it has no nulls, and delete too many rows.</summary>
    public IReadOnlyList<(long Id, long Count)> Nulls { get; init; } = [];

    public IReadOnlyList<(long Id, long Count)> NaNs { get; init; } = [];
}
