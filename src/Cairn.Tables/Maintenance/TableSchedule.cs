using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Maintenance;

/// <summary>Runs at most one maintenance step for each table, and starts one early for a table that grows quickly.</summary>
/// <remarks>Concurrency: any caller. Flushes have their own turns, and never wait for these.</remarks>
internal sealed class TableSchedule(TableCore core)
{
    /// <summary>Late rows and updates add a file to each day that they touch, and every query opens these files.</summary>
    private const int FilesBeforeCompaction = 1_000;

    private const int CacheBytes = 1 << 20;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _noticed = [];

    // Evicting an entry only lets two steps race, or delays a compaction until the next round.
    private readonly LruCache<Turns> _tables = new(CacheBytes);

    /// <summary>Runs a step once no other step of the table is running on this node.</summary>
    public async Task<T> InTurnAsync<T>(string tableId, Func<Task<T>> step, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder turn = await TurnsOf(tableId).Lock.AcquireAsync(cancellationToken);
        return await step();
    }

    /// <summary>Notes that a round of maintenance begins to compact a table.</summary>
    public void NoteCompaction(string tableId) => Interlocked.Exchange(ref TurnsOf(tableId).FlushedFiles, 0);

    /// <summary>Notes a commit, and starts the work that should not wait for the next round.</summary>
    /// <param name="commit">The commit.</param>
    /// <param name="background">Runs the work.</param>
    /// <param name="keepUp">Indexes the table, and compacts it first if its second argument is true.</param>
    public void Notice(FileCommit commit, BackgroundWork background, Func<TableState, bool, CancellationToken, Task> keepUp)
    {
        (TableState state, FileChange change) = (commit.State, commit.Change);
        bool compacts = change.IsFlush && Interlocked.Add(ref TurnsOf(state.Id).FlushedFiles, change.Added.Count) >= FilesBeforeCompaction;
        bool mayIndex = change.Removed.Count == 0 && state.Settings.HasUniqueIds && core.Keys.NeedsIndex(commit.Rows, commit.Files);
        lock (_gate)
        {
            if (!(compacts || mayIndex) || !core.Nodes.Owns(state.Id) || !_noticed.Add(state.Id))
            {
                return;
            }
        }

        background.Start(async stopping =>
        {
            try
            {
                await keepUp(state, compacts, stopping);
            }
            finally
            {
                lock (_gate)
                {
                    _noticed.Remove(state.Id);
                }
            }
        });
    }

    private Turns TurnsOf(string tableId) => _tables.GetOrAdd(tableId, () => new Turns());

    private sealed class Turns
    {
        public int FlushedFiles;

        public AsyncLock Lock { get; } = new();
    }
}
