using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Engine;

/// <summary>Rows of a user's Parquet file that a worker copies into a table column by column.</summary>
/// <param name="File">The file, with its columns named as in the table.</param>
/// <param name="Rows">One of its pieces.</param>
/// <param name="Settings">The table's rules for ids.</param>
/// <param name="Now">The timestamp of rows that have none.</param>
public sealed record UploadPiece(ParquetUpload File, RowSpan Rows, TableSettings Settings, DateTimeOffset Now);
