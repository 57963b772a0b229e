using Cairn.Primitives.Scheduling;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core.Turns;

/// <summary>
/// Runs the writers that could conflict on a table in the order of their arrival, so that none starves.
/// </summary>
/// <remarks>
/// Purpose: the writers of one node share a lock. Nodes use tickets only while they contend, because each costs two
/// writes.
/// Invariant: a turn only avoids conflicts. Every commit still checks for them, so evicting a lock is harmless.
/// </remarks>
internal sealed class TableTurns(TableEnvironment parts)
{
    private const int CacheBytes = 1 << 20;

    /// <summary>This is the default time limit of a statement that changes rows.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(5);

    /// <summary>A client repeats a failed transaction well within this time.</summary>
    private static readonly TimeSpan ContentionLife = TimeSpan.FromSeconds(30);

    private readonly LruCache<AsyncLock> _locks = new(CacheBytes);
    private readonly LruCache<Tuple<long>> _contended = new(CacheBytes);

    /// <summary>Makes this node's next writers of the table take tickets.</summary>
    public void NoteContention(TableName table) =>
        _contended.Put(table.Key, Tuple.Create(parts.Time.GetTimestamp()), 0);

    public async Task<WriterTurn> TakeAsync(TableName table, CancellationToken cancellationToken)
    {
        WriterTurn turn = new(
            table, await LockAsync(table, cancellationToken), new(parts, $"writers/{table.Namespace}/{table.Table}"));
        try
        {
            bool isContended = _contended.Find(table.Key) is { } noted
                && parts.Time.GetElapsedTime(noted.Item1) < ContentionLife;
            if (await turn.Queue.WaitAsync(isContended, MaxWait, cancellationToken))
            {
                NoteContention(table);
            }

            return turn;
        }
        catch
        {
            await turn.DisposeAsync();
            throw;
        }
    }

    /// <summary>Puts a writer that has lost a race ahead of the later writers of all nodes.</summary>
    public Task InsistAsync(WriterTurn turn, CancellationToken cancellationToken)
    {
        NoteContention(turn.Table);
        return turn.Queue.WaitAsync(needsTicket: true, MaxWait, cancellationToken);
    }

    private async Task<AsyncLock.Holder?> LockAsync(TableName table, CancellationToken cancellationToken)
    {
        AsyncLock local = _locks.GetOrAdd(table.Key, () => new());
        using CancellationTokenSource timeout = new(MaxWait, parts.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await local.AcquireAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // One long transaction must not stop all other writers of its table.
            return null;
        }
    }
}
