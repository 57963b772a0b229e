namespace Cairn.Sql.Parquet;

/// <summary>A top-level column of a Parquet file.</summary>
/// <param name="Name">Its name in this file.</param>
/// <param name="Id">Its field id, if the file has them.</param>
/// <param name="Ranges">The bytes that a reader of it needs.</param>
internal sealed record ParquetColumn(string Name, int? Id, IReadOnlyList<(long Offset, long Length)> Ranges);
