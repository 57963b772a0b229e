using Cairn.Primitives.Jobs;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Inventory;

/// <summary>Runs one merge at a time beside the feed. The feed's next commit includes the result, so the two never conflict.</summary>
/// <remarks>Concurrency: one caller. Failure: a failed merge is planned again later, and a sweep deletes its files.</remarks>
internal sealed class BackgroundMerge(TableEnvironment parts, ISqlEngine engine, InventoryFiles files, BackgroundWork background, string id)
{
    /// <summary>Limits the rows that a worker joins and sorts at once, given its full memory.</summary>
    private const long FileRows = 2_000_000;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private (MergePlan Plan, Task<List<RunFile>> Work)? _running;
    private long _failed;

    public bool IsIdle => _running is null;

    public bool HasResult => _running?.Work.IsCompleted == true;

    /// <summary>Why the last merge failed; null if it succeeded.</summary>
    public string? Error { get; private set; }

    public void StartIfIdle(MergePlan? plan)
    {
        if (plan is null)
        {
            Error = null;
        }
        else if (IsIdle && (Error is null || parts.Time.GetElapsedTime(_failed) > RetryDelay) && background.TryBegin())
        {
            _running = (plan, WriteAsync(plan, background.Stopping));
        }
    }

    /// <summary>Puts the result of a finished merge into a root. It does not wait for a running merge.</summary>
    public async Task<InventoryRoot> CollectAsync(InventoryRoot root)
    {
        if (_running is not ({ } plan, { IsCompleted: true } work))
        {
            return root;
        }

        (_running, Error) = (null, null);
        try
        {
            List<RunFile> written = await work;
            return plan.AppliesTo(root) ? plan.Apply(root, written) : root;
        }
        catch (Exception failure) when (failure is TableException or FileGoneException or OperationCanceledException)
        {
            Error = plan.AppliesTo(root) && failure is not OperationCanceledException ? $"Compaction failed: {failure.Message}" : null;
            _failed = parts.Time.GetTimestamp();
            return root;
        }
    }

    private async Task<List<RunFile>> WriteAsync(MergePlan plan, CancellationToken stopping)
    {
        try
        {
            TableScan rows = await files.OpenAsync(id, plan.IsJournal, plan.Runs, stopping);
            FileTarget target = new($"s3://{parts.Store.Bucket}/{InventoryFiles.FolderOf(id)}", ["key"]);
            long fileRows = Math.Max(1, FileRows * parts.WriterBytes / TableLimits.WriterBytes);
            int count = (int)(plan.Runs.Sum(run => run.Rows) / fileRows) + 1;
            List<RunFile> written = [];
            foreach (int part in Enumerable.Range(0, count))
            {
                WriteJob job = new(rows with { SelectWritten = source => plan.Select(source, part, count) }, target);
                IReadOnlyList<DataFile> output = await engine.WriteAsync(job, stopping);
                written.AddRange(output.Select(file => new RunFile(file.Key, file.Rows, file.SizeBytes)));
            }

            return written;
        }
        finally
        {
            background.End();
        }
    }
}
