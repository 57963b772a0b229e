namespace Cairn.Tables.Inventory;

/// <summary>Consecutive runs of one table that are to be rewritten as one run of Parquet files.</summary>
/// <remarks>
/// Cost: a run is merged only with newer runs that together have at least as many rows. The number of runs, and the number of times
/// that a row is rewritten, therefore grow with the logarithm of the table's size.
/// </remarks>
/// <param name="Root">The state in which the merge was planned.</param>
/// <param name="IsJournal">Which of the two tables is merged.</param>
/// <param name="Runs">The runs to replace.</param>
/// <param name="Cutoff">Journal records with an earlier timestamp are dropped.</param>
internal sealed record MergePlan(InventoryRoot Root, bool IsJournal, IReadOnlyList<RowRun> Runs, long Cutoff)
{
    /// <summary>Every query loads all log objects, so they are flushed at this count or size.</summary>
    private const int FlushObjects = 32;
    private const long FlushBytes = 8 << 20;

    /// <summary>The feed waits while a table's log is this many times as large as a flush requires.</summary>
    private const int BacklogFactor = 8;

    private const int MinRuns = 4;

    /// <summary>The journal has no outdated rows to remove, so a run of this size is left alone until it expires.</summary>
    private const long JournalRunRows = 500_000;

    public static bool IsBacklogFull(InventoryRoot root) => Math.Max(MeasureLog(root.Inventory), MeasureLog(root.Journal)) >= BacklogFactor;

    public static MergePlan? PlanFlush(InventoryRoot root, long cutoff)
    {
        bool hasExpired = root.Journal.Any(run => run.IsLog && IsOverdue(run, cutoff));
        bool isJournal = hasExpired || MeasureLog(root.Journal) > MeasureLog(root.Inventory);
        IReadOnlyList<RowRun> runs = root.RunsOf(isJournal);
        return hasExpired || MeasureLog(runs) >= 1 ? new(root, isJournal, [.. runs.Where(run => run.IsLog)], cutoff) : null;
    }

    public static MergePlan? PlanCompaction(InventoryRoot root, long cutoff)
    {
        RowRun[] journal = [.. root.Journal.Where(run => !run.IsLog)];
        if (journal.FirstOrDefault(run => IsOverdue(run, cutoff)) is { } expired)
        {
            return new(root, IsJournal: true, [expired], cutoff);
        }

        RowRun[] records = Choose(journal[(Array.FindLastIndex(journal, run => run.Rows >= JournalRunRows) + 1)..]);
        RowRun[] versions = Choose([.. root.Inventory.Where(run => !run.IsLog)]);
        if (records.Length > versions.Length)
        {
            return new(root, IsJournal: true, records, cutoff);
        }

        return versions.Length > 0 ? new(root, IsJournal: false, versions, cutoff) : null;
    }

    /// <summary>Returns the SELECT for one of several files of the new run.</summary>
    public string Select(string rows, int part, int parts)
    {
        string share = parts == 1 ? rows : $"(FROM {rows} WHERE hash(key) % {parts} = {part})";
        if (IsJournal)
        {
            return $"({InventorySql.SelectUnexpired(share, Cutoff)})";
        }

        // A tombstone is needed as long as an older run may have a row for its version.
        return $"({InventorySql.SelectNewest(share, Runs[0].LastBatch, keepsTombstones: Runs[0].Id != Root.Inventory[0].Id)})";
    }

    /// <summary>False if another worker has replaced one of the runs, or may have swept the new files away.</summary>
    public bool AppliesTo(InventoryRoot root) =>
        root.Epoch == Root.Epoch && !Runs.ExceptBy(root.RunsOf(IsJournal).Select(run => run.Id), run => run.Id).Any();

    public InventoryRoot Apply(InventoryRoot root, IReadOnlyList<RunFile> files)
    {
        List<RowRun> runs = [.. root.RunsOf(IsJournal)];
        int index = runs.FindIndex(run => run.Id == Runs[0].Id);
        runs.RemoveRange(index, Runs.Count);
        if (files.Count > 0)
        {
            long oldest = Math.Max(Runs.Min(run => run.Oldest), IsJournal ? Cutoff : 0);
            runs.Insert(index, new RowRun(files, IsLog: false, Runs[^1].LastBatch, oldest));
        }

        return IsJournal ? root with { Journal = runs, Expired = Math.Max(root.Expired, Cutoff) } : root with { Inventory = runs };
    }

    /// <summary>Expired records stay in their files for a day, so that a run is not rewritten all the time.</summary>
    private static bool IsOverdue(RowRun run, long cutoff) => run.Oldest < cutoff - TimeSpan.MicrosecondsPerDay;

    /// <summary>The size of a table's log, where 1 is enough for a flush.</summary>
    private static double MeasureLog(IReadOnlyList<RowRun> runs) => Math.Max(
        (double)runs.Count(run => run.IsLog) / FlushObjects, (double)runs.Where(run => run.IsLog).Sum(run => run.SizeBytes) / FlushBytes);

    private static RowRun[] Choose(RowRun[] runs)
    {
        for (int first = 0; first + MinRuns <= runs.Length; first++)
        {
            if (runs[first].Rows <= runs.Skip(first + 1).Sum(run => run.Rows))
            {
                return runs[first..];
            }
        }

        return [];
    }
}
