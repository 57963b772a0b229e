namespace Cairn.Tables;

/// <param name="Table">The table's name.</param>
/// <param name="Trigger">One of rows, time, size and request.</param>
/// <param name="Rows">Rows that the flush moved into Parquet.</param>
/// <param name="SizeBytes">The size of the new files.</param>
/// <param name="Duration">From the listing to the commit.</param>
/// <param name="IsSuccess">False: the rows are still in the log.</param>
public sealed record FlushReport(string Table, string Trigger, long Rows, long SizeBytes, TimeSpan Duration, bool IsSuccess);
