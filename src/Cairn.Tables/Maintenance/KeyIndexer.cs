using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Keys;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Keeps the key index of a table up to date with its files, whoever has written them.</summary>
/// <remarks>
/// Steps: (1) delete the runs that answer for no file; (2) index the uncovered files, if they are too many to be searched; (3) merge runs
/// of similar size. Failure: a run needs no commit, so every step can be interrupted, and any two nodes may take it at once.
/// </remarks>
internal sealed class KeyIndexer(TableCore core)
{
    private const long RowsPerJob = 8_000_000;
    private const int FilesPerJob = 2_000;
    private const int RunsPerMerge = 4;

    /// <summary>A merged run takes about 25 bytes for each row, first in the cache directory.</summary>
    private const long MaxMergedRows = 32_000_000;

    private const int MaxMergedFiles = 20_000;

    private RunCatalog Catalog => core.Keys.Runs;

    /// <summary>Says from what this node already knows whether a table has files to index.</summary>
    public async Task<bool> IsDueAsync(TableState state, CancellationToken cancellationToken) =>
        FindScheme(state) is { } scheme
        && await ListFilesAsync(state, cancellationToken) is var files
        && NeedsIndex(files)
        && await Catalog.FindAsync(state.Id, scheme, cancellationToken) is var runs
        && (runs.Useless.Count > 0 || NeedsIndex([.. files.Where(file => runs.FindOwner(file) is null)]));

    /// <param name="table">The table.</param>
    /// <param name="isPurging">No run may keep the hash of a row that the table no longer has.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    public async Task RunAsync(TableState table, bool isPurging, CancellationToken cancellationToken)
    {
        if (!table.Settings.HasUniqueIds && !isPurging)
        {
            return;
        }

        // The runs are listed first, because a run that covers files of a later state would look unused.
        string scheme = FindScheme(table) ?? "";
        RunSet runs = await Catalog.ListAsync(table.Id, scheme, cancellationToken);
        if (await core.Roots.ReadAsync(table.Id, cancellationToken) is not { Dropped: null } state || (FindScheme(state) ?? "") != scheme)
        {
            return;
        }

        DataFile[] files = await ListFilesAsync(state, cancellationToken);
        ILookup<KeyRun?, DataFile> owned = files.ToLookup(runs.FindOwner);
        KeyRun[] unused = [.. runs.Runs.Where(run => !owned.Contains(run) || (isPurging && owned[run].Count() < run.Header.Files.Count))];

        // A run that cannot be opened now may hold any hash.
        IEnumerable<string> useless = !isPurging ? runs.Useless
            : (await core.Store.ListAllAsync(StoreKeys.KeysOf(state.Id), cancellationToken))
                .Select(stored => stored.Key).Except(runs.Runs.Select(run => run.Key));
        await core.Store.DeleteAllAsync([.. useless, .. unused.Select(run => run.Key)], cancellationToken); // (1)
        DataFile[] uncovered = [.. owned[null], .. unused.SelectMany(run => owned[run])];
        bool indexes = scheme.Length > 0 && NeedsIndex(uncovered);
        foreach (DataFile[] batch in indexes ? Divide(uncovered) : [])
        {
            await IndexAsync(state, scheme, batch, cancellationToken); // (2)
        }

        runs = indexes || unused.Length + runs.Useless.Count > 0 ? await Catalog.ListAsync(state.Id, scheme, cancellationToken) : runs;
        ILookup<KeyRun?, DataFile> owners = files.ToLookup(runs.FindOwner);
        foreach (KeyRun[] merged in ChooseMerges(runs, owners))
        {
            await MergeAsync(state.Id, scheme, merged, owners, cancellationToken); // (3)
            await Catalog.ListAsync(state.Id, scheme, cancellationToken);
        }
    }

    private static string? FindScheme(TableState state) => state.Settings.HasUniqueIds ? KeyHash.FindScheme(state.Metadata.Columns) : null;

    private bool NeedsIndex(DataFile[] files) => core.Keys.NeedsIndex(files.Sum(file => file.Rows), files.Length);

    /// <summary>An entry has 31 bits for its position.</summary>
    private async Task<DataFile[]> ListFilesAsync(TableState state, CancellationToken cancellationToken) =>
        [.. (await core.ReadFilesAsync(state, cancellationToken)).Scans.Select(scan => scan.File).Where(file => file.Rows < int.MaxValue)];

    private IEnumerable<DataFile[]> Divide(DataFile[] files)
    {
        long maxRows = core.Parts.ScaleJob(RowsPerJob);
        for (int first = 0, end; first < files.Length; first = end)
        {
            long rows = files[first].Rows;
            for (end = first + 1; end < files.Length && end - first < FilesPerJob && (rows += files[end].Rows) <= maxRows;)
            {
                end++;
            }

            yield return files[first..end];
        }
    }

    /// <summary>Chooses groups of runs whose live rows are about equally many, and single runs that have mostly dead rows.</summary>
    private IEnumerable<KeyRun[]> ChooseMerges(RunSet runs, ILookup<KeyRun?, DataFile> owned)
    {
        const int BytesPerRow = 25;
        long RowsOf(KeyRun run) => owned[run].Sum(file => file.Rows);
        long unit = Math.Max(1, core.Parts.Options.UnindexedRows);
        foreach (IGrouping<int, KeyRun> similar in runs.Runs.Where(owned.Contains)
            .GroupBy(run => (int)Math.Log(Math.Max(1, RowsOf(run) / unit), RunsPerMerge)))
        {
            (long rows, int files) = (0, 0);
            KeyRun[] group =
            [
                .. similar.OrderBy(RowsOf)
                    .TakeWhile(run => (rows += RowsOf(run)) <= MaxMergedRows && (files += owned[run].Count()) <= MaxMergedFiles),
            ];
            IEnumerable<KeyRun[]> sparse =
                similar.Where(run => run.SizeBytes > (1 << 20) + (3 * BytesPerRow * RowsOf(run))).Select(run => new[] { run });
            foreach (KeyRun[] chosen in group.Length >= RunsPerMerge ? [group] : sparse)
            {
                yield return chosen;
            }
        }
    }

    private async Task IndexAsync(TableState state, string scheme, DataFile[] files, CancellationToken cancellationToken)
    {
        TableScan rows = new(state.Id, state.Metadata.Columns, [.. files.Select(file => new ScanFile(file, []))], [], HasUniqueIds: false);
        await using Stream entries = await core.Parts.Engine.ListKeysAsync(rows, cancellationToken);
        await WriteAsync(state.Id, scheme, files, [KeyEntry.ReadAllAsync(entries, cancellationToken)], cancellationToken);
    }

    private async Task MergeAsync(
        string tableId, string scheme, KeyRun[] runs, ILookup<KeyRun?, DataFile> owned, CancellationToken cancellationToken)
    {
        DataFile[] files = [.. runs.SelectMany(run => owned[run])];
        int unread = runs.Length;
        try
        {
            await WriteAsync(tableId, scheme, files, [.. runs.Select(Renumber)], cancellationToken);
        }
        catch (Exception failure) when (failure is InvalidDataException
            || (unread > 0 && failure is TableException { Error: TableError.Damaged or TableError.Unavailable }))
        {
            // Which of them is damaged or lost is unknown. The next round indexes their files again.
            Array.ForEach(runs, run => Catalog.NoteFailure(tableId, run.Key, failure));
        }

        await core.Store.DeleteAllAsync(runs.Select(run => run.Key), cancellationToken);

        async IAsyncEnumerable<KeyEntry[]> Renumber(KeyRun run)
        {
            HashSet<DataFile> own = new(owned[run], ReferenceEqualityComparer.Instance);
            Dictionary<string, int> kept = files.Index().Where(file => own.Contains(file.Item))
                .DistinctBy(file => file.Item.Identity).ToDictionary(file => file.Item.Identity, file => file.Index);
            int[] numbers = [.. run.Header.Files.Select(identity => kept.GetValueOrDefault(identity, -1))];
            await foreach (KeyEntry[] some in run.ReadAllAsync(core.Store, cancellationToken))
            {
                yield return [.. some.Where(entry => numbers[entry.File] >= 0).Select(entry => entry with { File = numbers[entry.File] })];
            }

            unread--;
        }
    }

    private async Task WriteAsync(
        string tableId, string scheme, DataFile[] files, IAsyncEnumerable<KeyEntry[]>[] sorted, CancellationToken cancellationToken)
    {
        string key = StoreKeys.KeysOf(tableId) + core.Parts.NewId();
        await using Stream output = await core.Parts.Engine.CreateScratchAsync();
        RunWriter writer = new(output, key, scheme, [.. files.Select(file => file.Identity)], files.Sum(file => file.Rows));
        await SortedEntries.MergeAsync(sorted, writer.Add, cancellationToken);
        writer.Finish();
        output.Position = 0;
        await core.Store.UploadBeyondQuotaAsync(key, output, cancellationToken);
    }
}
