using Cairn.Tables.Engine;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Keys;

/// <summary>Knows the runs of each table.</summary>
/// <remarks>Invariant: a run states only facts about files that never change, so an outdated listing costs time and nothing else.</remarks>
internal sealed class RunCatalog(TableEnvironment parts, ISqlEngine engine, Action<string> warn)
{
    private const long CacheBytes = 32 << 20;
    private const long DamageCacheBytes = 1 << 20;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private readonly LruCache<Tuple<RunSet, long>> _sets = new(parts.Memory.ScaleCache(CacheBytes));
    private readonly LruCache<string> _damaged = new(DamageCacheBytes);

    /// <summary>Returns a recent listing.</summary>
    public async Task<RunSet> FindAsync(string tableId, string scheme, CancellationToken cancellationToken) =>
        _sets.Find(tableId) is var (known, listed) && known.Scheme == scheme && parts.Time.GetElapsedTime(listed) < MaxAge
            ? known
            : await ListAsync(tableId, scheme, cancellationToken);

    /// <summary>Lists the runs now. While they are the same, it returns the same set.</summary>
    public async Task<RunSet> ListAsync(string tableId, string scheme, CancellationToken cancellationToken)
    {
        RunSet? known = _sets.Find(tableId)?.Item1;
        (List<KeyRun> runs, List<string> useless) = ([], []);
        foreach (ListedObject stored in await parts.Store.ListAllAsync(StoreKeys.KeysOf(tableId), cancellationToken))
        {
            KeyRun? run = null;
            try
            {
                run = _damaged.Find(stored.Key) is not null ? null
                    : known?.Runs.FirstOrDefault(one => one.Key == stored.Key) ?? await KeyRun.OpenAsync(stored, engine, cancellationToken);
            }
            catch (Exception failure) when (IsAboutRun(failure))
            {
                NoteFailure(tableId, stored.Key, failure);
            }

            runs.AddRange(run?.Header.Scheme == scheme ? [run] : []);
            useless.AddRange(_damaged.Find(stored.Key) is not null || (run is not null && run.Header.Scheme != scheme) ? [stored.Key] : []);
        }

        RunSet set = known?.Scheme == scheme && known.Runs.ToHashSet().SetEquals(runs) && known.Useless.SequenceEqual(useless)
            ? known
            : new RunSet(scheme, runs, useless);
        return _sets.Put(tableId, Tuple.Create(set, parts.Time.GetTimestamp()), set.SizeBytes).Item1;
    }

    /// <summary>Whether a failure only means that a run cannot be used, so that its files have to be searched.</summary>
    public static bool IsAboutRun(Exception failure) =>
        failure is InvalidDataException or FileGoneException or TableException { Error: TableError.Damaged or TableError.Unavailable };

    /// <summary>Makes the next listing leave out a run that is gone or damaged.</summary>
    public void NoteFailure(string tableId, string key, Exception failure)
    {
        _sets.Remove(tableId);
        if (failure is InvalidDataException or TableException { Error: TableError.Damaged })
        {
            _damaged.Put(key, "", 0);
            warn($"The key index {key} is damaged. {failure.Message} Its table is slower until maintenance has rebuilt the index.");
        }
    }
}
