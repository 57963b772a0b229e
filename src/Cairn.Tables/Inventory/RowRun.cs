namespace Cairn.Tables.Inventory;

/// <summary>The rows of consecutive batches. In an inventory, a run has at most one row for each version.</summary>
/// <param name="Files">One log object, or at least one Parquet file.</param>
/// <param name="IsLog">The run has not been converted to Parquet.</param>
/// <param name="LastBatch">No row has a higher batch.</param>
/// <param name="Oldest">No row has an earlier timestamp.</param>
public sealed record RowRun(IReadOnlyList<RunFile> Files, bool IsLog, long LastBatch, long Oldest)
{
    internal string Id => Files[0].Key;

    internal long Rows => Files.Sum(file => file.Rows);

    internal long SizeBytes => Files.Sum(file => file.SizeBytes);
}
