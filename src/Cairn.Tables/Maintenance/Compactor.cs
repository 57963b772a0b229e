using System.Runtime.ExceptionServices;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Maintenance;

/// <summary>Carries out the steps of a compaction, and commits them in batches.</summary>
/// <remarks>
/// Concurrency: other commits may change the files meanwhile. In a table with unique IDs, the rows that they have deleted are deleted
/// from the new file too. Any other conflict discards only its own step.
/// Failure: a step that fails holds up no other. The first failure is thrown at the end.
/// </remarks>
internal sealed class Compactor(TableCore core, TableState state)
{
    /// <summary>Every commit rewrites manifests, and takes the place of a user's snapshot in the table's history.</summary>
    private static readonly TimeSpan CommitInterval = TimeSpan.FromSeconds(10);

    /// <returns>The number of files that were replaced.</returns>
    public async Task<int> RunAsync(IEnumerable<CompactionStep> steps, CancellationToken cancellationToken)
    {
        ExceptionDispatchInfo? skipped = null;
        List<Done> batch = [];
        (int replaced, long began) = (0, core.Time.GetTimestamp());
        foreach (CompactionStep step in steps)
        {
            try
            {
                batch.Add(new Done(step, await WriteAsync(step, cancellationToken)));
            }
            catch (Exception failure) when (failure is FileGoneException or TableException)
            {
                skipped ??= ExceptionDispatchInfo.Capture(failure);
            }

            if (core.Time.GetElapsedTime(began) >= CommitInterval)
            {
                replaced += await CommitAsync(batch, cancellationToken);
                (batch, began) = ([], core.Time.GetTimestamp());
            }
        }

        replaced += await CommitAsync(batch, cancellationToken);
        skipped?.Throw();
        return replaced;
    }

    private static FileChange ChangeOf(List<Done> batch) =>
        new("replace", [.. batch.SelectMany(done => done.Written)], [.. batch.Where(IsRewrite).SelectMany(done => done.Step.Files)])
        {
            RemovedDeletes = [.. batch.Where(done => !IsRewrite(done)).SelectMany(done => done.Step.Replaced)],
        };

    private static bool IsRewrite(Done done) => !done.Step.MergesOnlyDeletes;

    private Task<IReadOnlyList<DataFile>> WriteAsync(CompactionStep step, CancellationToken cancellationToken)
    {
        FileTarget target = state.Target with { Partition = state.IsManaged ? null : step.Files[0].File.Partition, MovesRows = true };

        // Rows that are too large to be sorted keep this order.
        ScanFile[] files =
        [
            .. step.Files.OrderBy(scan =>
                state.IsManaged ? FileFilter.ReadWhole(scan.File.LowerBounds.GetValueOrDefault(FixedColumns.Timestamp.Id)) : null),
        ];
        TableScan rows = new(state.Id, state.Metadata.Columns, files, [], HasUniqueIds: false);
        return step.MergesOnlyDeletes
            ? core.Parts.Engine.DeleteAsync(new DeleteJob(rows, target, Keys: null), cancellationToken)
            : core.Parts.Engine.WriteAsync(new WriteJob(rows, target) { IsRewrite = true }, cancellationToken);
    }

    private async Task<int> CommitAsync(List<Done> batch, CancellationToken cancellationToken)
    {
        List<Done> kept = batch;
        if (batch.Count == 0 || await core.CommitFilesAsync(state, ChangeOf(batch), Begin, RebaseAsync, cancellationToken) is null)
        {
            return 0;
        }

        int replaced = kept.Sum(done => done.Step.Replaced.Count());
        core.Events.OnNoted($"Compacted {replaced} files of the table {state.Name} into {kept.Sum(done => done.Written.Count)}.");
        return replaced;

        MetadataEdit? Begin(TableState newest) =>
            newest.IsMaintained && !CompactionPlan.HasRestoredColumn(state.Metadata, newest.Metadata) ? core.Roots.Edit(newest) : null;

        async Task<FileChange?> RebaseAsync(
            FileChange change, SnapshotFiles planned, SnapshotFiles now, TableState newest, CancellationToken token)
        {
            Dictionary<string, ScanFile> present =
                now.Scans.DistinctBy(scan => scan.File.Identity).ToDictionary(scan => scan.File.Identity);
            kept = [];
            foreach (Done done in batch)
            {
                ScanFile[] files = [.. done.Step.Files.Select(scan => present.GetValueOrDefault(scan.File.Identity)).OfType<ScanFile>()];
                bool isIntact = files.Length == done.Step.Files.Count
                    && !done.Step.Files.Zip(files).Any(pair => pair.First.HasDeletesBeyond(pair.Second));
                kept.AddRange(!isIntact ? [] : !IsRewrite(done) ? [done] : await FollowDeletesAsync(done, files, newest, token));
            }

            return kept.Count == 0 ? null : ChangeOf(kept);
        }
    }

    /// <summary>Applies to the new file of a step the deletes that its old files have gained.</summary>
    /// <returns>The step as it can be committed now, or nothing if it has to be discarded.</returns>
    private async Task<Done[]> FollowDeletesAsync(Done done, ScanFile[] now, TableState newest, CancellationToken cancellationToken)
    {
        DataFile[] gained = [.. now.Zip(done.Step.Files).SelectMany(pair =>
            pair.First.Deletes.ExceptBy(pair.Second.Deletes.Select(file => file.Identity), file => file.Identity))];
        if (gained.Length == 0)
        {
            return [done];
        }

        if (!state.Settings.HasUniqueIds || gained.Any(file => !file.IsPositionDeletes || file.ReferencedPath is null))
        {
            return [];
        }

        TableScan survivors = new(state.Id, newest.Metadata.Columns, now, [], HasUniqueIds: false);
        TableScan written = survivors with { Files = [.. done.Written.Select(file => new ScanFile(file, []))] };
        IReadOnlyList<DataFile> deletes = written.Files.Count == 0
            ? []
            : await core.Parts.Engine.DeleteAsync(
                new DeleteJob(written, newest.Target, survivors) { IsInverted = true }, cancellationToken);

        // The counts differ if a key is in several rows, which happens when a table gets unique IDs late.
        if (deletes.Sum(file => file.Rows) != gained.Sum(file => file.Rows))
        {
            await core.Roots.TidyAsync(deletes.Select(file => file.Key), cancellationToken);
            return [];
        }

        return [new Done(new CompactionStep(now), [.. done.Written, .. deletes])];
    }

    private sealed record Done(CompactionStep Step, IReadOnlyList<DataFile> Written);
}
