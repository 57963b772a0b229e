namespace Cairn.Tables.Iceberg;

/// <summary>The positions of consecutive rows in a file. They count from 0, and both ends belong to the span.</summary>
public sealed record RowSpan(long First, long Last)
{
    /// <param name="other">Null: all rows.</param>
    public bool Overlaps(RowSpan? other) => other is null || (First <= other.Last && Last >= other.First);
}
