namespace Cairn.Tables.Inventory;

/// <param name="Key">The key in the tables bucket.</param>
/// <param name="Rows">The number of rows.</param>
/// <param name="SizeBytes">The size of a Parquet file, or the uncompressed size of a log object.</param>
public sealed record RunFile(string Key, long Rows, long SizeBytes);
