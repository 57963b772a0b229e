using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Sql.Parquet;

/// <summary>A top-level column of a Parquet file.</summary>
/// <param name="Field">Its name, id and nested fields in this file.</param>
/// <param name="BoundTypes">The Iceberg types whose binary form the bounds of its chunks have. The first is its own type.</param>
/// <param name="Chunks">One for each row group; several for a nested column.</param>
internal sealed record ParquetColumn(ParquetField Field, IReadOnlyList<string> BoundTypes, IReadOnlyList<ParquetChunk> Chunks)
{
    /// <summary>It may hold times with nanoseconds that DuckDB drops while it reads them.</summary>
    public bool LosesNanoseconds { get; init; }

    public bool HasNanoseconds => LosesNanoseconds || Field.Contains(ParquetKind.LocalNanoseconds);

    /// <summary>DuckDB could skip rows that match.</summary>
    /// <remarks>
    /// The order of deprecated bounds is undefined. In a bloom filter, DuckDB looks up only one of the bit patterns of
    /// zero or NaN, and the escaped text of a BLOB instead of its bytes.
    /// </remarks>
    public bool HasMisleadingStatistics { get; } = Chunks.Any(chunk => chunk.HasDeprecatedBounds
        || (chunk.BloomFilter is not null && Field.Kind is ParquetKind.Floating or ParquetKind.Bytes));

    /// <summary>The bytes that a reader of these rows needs. DuckDB also asks the bloom filters of row groups that it leaves out.</summary>
    /// <param name="span">Null: all rows.</param>
    public IEnumerable<ByteRange> GetRanges(RowSpan? span) =>
        Chunks.Where(chunk => chunk.Rows.Overlaps(span)).Select(chunk => chunk.Pages).Concat(Chunks.Select(chunk => chunk.BloomFilter))
            .OfType<ByteRange>();
}
