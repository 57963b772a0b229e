using System.Runtime.CompilerServices;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Keys;

/// <summary>Finds the rows that have some keys, in those files of a table that the key index covers.</summary>
/// <remarks>
/// Invariant: every answer is complete for a file, or says nothing about it. The engine searches the other files itself, so a missing
/// or damaged run costs time and never correctness.
/// </remarks>
internal sealed class KeyLocator(TableEnvironment parts, ISqlEngine engine, Action<string> warn)
{
    private const long CacheBytes = 32 << 20;
    private const int HashBytes = 16;
    private const int HashesAtOnce = 1 << 16;

    /// <summary>Each file with a span is a branch of the engine's plan.</summary>
    private const int MaxSpans = 8;

    private readonly LruCache<LogKeys> _logs = new(parts.Memory.ScaleCache(CacheBytes));

    public RunCatalog Runs { get; } = new(parts, engine, warn);

    /// <summary>Whether these files are too many or too large to be searched for each flush and query.</summary>
    public bool NeedsIndex(long rows, int files) => rows > parts.Options.UnindexedRows || files > parts.Options.UnindexedFiles;

    /// <summary>Narrows a search for one key to the rows that have it, and finds the stored rows that the log hides.</summary>
    public async Task<TableScan> PlanAsync(TableScan scan, CancellationToken cancellationToken)
    {
        if (scan.HasUniqueIds && KeyHash.Find(scan.Columns, scan.Conditions) is { } key
            && await FindRunsAsync(scan, cancellationToken) is { } runs
            && await TryFindAsync(scan.TableId, runs, [key], cancellationToken) is { } places)
        {
            ScanFile[] files = [.. Mark(scan.Files, runs, places).Where(rows => rows.KeyRows is not [])];
            bool hasSpans = files.Count(rows => rows.KeyRows is not null) <= MaxSpans;
            scan = scan with
            {
                Files = Array.ConvertAll(files, rows => rows with
                {
                    Span = hasSpans && rows.KeyRows is { } found ? new RowSpan(found.Min(), found.Max()) : null,
                    KeyRows = null,
                }),
            };
        }

        return scan is { HasUniqueIds: true, Log.Count: > 0 } && await FindRunsAsync(scan, cancellationToken) is { } covering
            && await FindHiddenAsync(scan, covering, cancellationToken) is { } hidden
                ? scan with { Files = [.. Mark(scan.Files, covering, hidden)] }
                : scan;
    }

    /// <summary>Writes the deletes for those live rows of a scan whose keys the new data files or log objects have.</summary>
    public async Task<IReadOnlyList<DataFile>> DeleteReplacedAsync(DeleteJob job, CancellationToken cancellationToken)
    {
        TableScan stored = job.From, keys = job.Keys!;
        bool hasKeys = keys.Files.Count + keys.Log.Count > 0;
        if (hasKeys && await FindSearchAsync(stored, cancellationToken) is { } search)
        {
            await using Stream entries = await engine.ListKeysAsync(keys, cancellationToken);
            stored = stored with { Files = [.. (await search(entries, cancellationToken)).Where(rows => rows.KeyRows is not [])] };
        }

        return !hasKeys || stored.Files.Count == 0
            ? []
            : await engine.DeleteAsync(job with { From = stored }, cancellationToken);
    }

    /// <summary>Returns the search for <see cref="ChangeJob.FindHolders"/>, or null if the scan has no index.</summary>
    public async Task<Func<Stream, CancellationToken, Task<IReadOnlyList<ScanFile>>>?> FindSearchAsync(
        TableScan stored, CancellationToken cancellationToken)
    {
        return await FindRunsAsync(stored, cancellationToken) is { } found ? (entries, stop) => SearchAsync(found, entries, stop) : null;

        async Task<IReadOnlyList<ScanFile>> SearchAsync(RunSet runs, Stream entries, CancellationToken stop)
        {
            List<Place> places = [];
            await foreach (KeyEntry[][] some in ChunkAsync(entries, stop))
            {
                KeyHash[] hashes = [.. some.SelectMany(part => part).Select(entry => entry.Hash).Distinct()];
                if (await TryFindAsync(stored.TableId, runs, hashes, stop) is not { } more)
                {
                    return stored.Files;
                }

                places.AddRange(more);
            }

            return [.. Mark(stored.Files, runs, places)];
        }
    }

    private static async IAsyncEnumerable<KeyEntry[][]> ChunkAsync(
        Stream entries, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<KeyEntry[]> parts = [];
        await foreach (KeyEntry[] part in KeyEntry.ReadAllAsync(entries, cancellationToken))
        {
            parts.Add(part);
            if (parts.Sum(one => one.Length) >= HashesAtOnce)
            {
                yield return [.. parts];
                parts.Clear();
            }
        }

        yield return [.. parts];
    }

    private static IEnumerable<ScanFile> Mark(IEnumerable<ScanFile> files, RunSet runs, IEnumerable<Place> places)
    {
        ILookup<string, int> positions = places.ToLookup(place => place.File, place => place.Position);
        return files.Select(rows => rows.File.Identity is var identity && runs.FindOwner(identity) is not null
            ? rows with { KeyRows = [.. positions[identity]] }
            : rows);
    }

    /// <returns>Null if the scan is small, or has no runs.</returns>
    private async Task<RunSet?> FindRunsAsync(TableScan scan, CancellationToken cancellationToken) =>
        NeedsIndex(scan.Files.Sum(rows => rows.File.Rows), scan.Files.Count) && KeyHash.FindScheme(scan.Columns) is { } scheme
        && await Runs.FindAsync(scan.TableId, scheme, cancellationToken) is { Runs.Count: > 0 } runs
            ? runs
            : null;

    /// <returns>Null if a run has failed.</returns>
    private async Task<List<Place>?> TryFindAsync(string tableId, RunSet runs, KeyHash[] hashes, CancellationToken cancellationToken)
    {
        List<Place> places = [];
        foreach (KeyRun run in hashes.Length == 0 ? [] : runs.Runs)
        {
            try
            {
                places.AddRange((await run.FindAsync(hashes, cancellationToken))
                    .Select(entry => new Place(entry.Hash, run.Header.Files[entry.File], entry.Position))
                    .Where(place => runs.FindOwner(place.File) == run));
            }
            catch (Exception failure) when (RunCatalog.IsAboutRun(failure))
            {
                Runs.NoteFailure(tableId, run.Key, failure);
                return null;
            }
        }

        return places;
    }

    /// <summary>Each log object is hashed once, and searched for once in each set of runs.</summary>
    private async Task<IEnumerable<Place>?> FindHiddenAsync(TableScan scan, RunSet runs, CancellationToken cancellationToken)
    {
        string KeyOf(LogObject rows) => $"{scan.TableId} {runs.Scheme} {rows.Identity} {rows.Rows}";
        LogKeys?[] keys = [.. scan.Log.Select(rows => _logs.Find(KeyOf(rows)))];
        int[] unhashed = [.. Enumerable.Range(0, keys.Length).Where(index => keys[index] is null)];
        if (unhashed.Length > 0)
        {
            List<KeyHash>[] hashes = Array.ConvertAll(unhashed, _ => new List<KeyHash>());
            await using Stream entries = await engine.ListKeysAsync(
                scan with { Files = [], Log = [.. unhashed.Select(index => scan.Log[index])] }, cancellationToken);
            await foreach (KeyEntry[] some in KeyEntry.ReadAllAsync(entries, cancellationToken))
            {
                Array.ForEach(some, entry => hashes[entry.File].Add(entry.Hash));
            }

            foreach ((int index, List<KeyHash> own) in unhashed.Zip(hashes))
            {
                keys[index] = new LogKeys([.. own], new WeakReference<RunSet?>(null), []);
            }
        }

        int[] outdated = [.. Enumerable.Range(0, keys.Length).Where(index => !keys[index]!.IsFor(runs))];
        KeyHash[] wanted = [.. outdated.SelectMany(index => keys[index]!.Hashes).Distinct().Order()];
        if (await TryFindAsync(scan.TableId, runs, wanted, cancellationToken) is not { } places)
        {
            return null;
        }

        // A key that is updated often has many places and many rows in the log, so those rows share one array.
        var found = places.GroupBy(place => place.Hash).ToDictionary(key => key.Key, key => key.ToArray());
        foreach (int index in outdated)
        {
            KeyHash[] own = keys[index]!.Hashes;
            Place[][] held = [.. own.Distinct().Where(found.ContainsKey).Select(hash => found[hash])];
            long bytes = HashBytes * (own.Length + held.Sum(some => 2L * (some.Length + 1)));
            keys[index] = _logs.Put(KeyOf(scan.Log[index]), new LogKeys(own, new WeakReference<RunSet?>(runs), held), bytes);
        }

        return keys.SelectMany(known => known!.Places).DistinctBy(some => some[0].Hash).SelectMany(some => some);
    }

    private readonly record struct Place(KeyHash Hash, string File, int Position);

    private sealed record LogKeys(KeyHash[] Hashes, WeakReference<RunSet?> Runs, Place[][] Places)
    {
        public bool IsFor(RunSet runs) => Runs.TryGetTarget(out RunSet? searched) && searched == runs;
    }
}
