using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Sql.Parquet;

/// <summary>The part of a column that lies in one row group.</summary>
/// <param name="Rows">The rows of the group.</param>
/// <param name="Pages">Its values.</param>
/// <param name="BloomFilter">Null if it has none.</param>
/// <param name="Least">No value is less; null if that is not known.</param>
/// <param name="Greatest">No value is greater; null if that is not known.</param>
internal sealed record ParquetChunk(
    RowSpan Rows, ByteRange? Pages, ByteRange? BloomFilter, byte[]? Least, byte[]? Greatest)
{
    /// <summary>It has only the deprecated bounds, about whose order writers disagree.</summary>
    public bool HasDeprecatedBounds { get; init; }
}
