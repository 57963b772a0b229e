using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Drives.Retention;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Scrub;

/// <summary>Finds the versions of damaged shards whose rows no longer name them, such as those in a zeroed part of a pack.</summary>
/// <remarks>
/// Steps: (1) Read all entries of the drive, and queue the repair of those that refer to such a shard. (2) Drop the other
/// shards. A deletion leaves an unreadable row behind, because it cannot tell whether the row has further referrers.
/// Failure: the next scrub finds whatever is left.
/// Concurrency: one caller.
/// </remarks>
internal sealed class ReferrerSearch(StoreEngine engine, LocalDrive drive)
{
    // The queue of repairs takes no more.
    private const int MaxShards = 10_000;

    // Searches take about a tenth of a scrub's time, unless there are very many shards to look for.
    private const int RestFactor = 10;

    // A version that moves between the families of the index can escape one pass.
    private const int Passes = 2;

    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly HashSet<DataId> _shards = [];
    private TimeSpan _rest;
    private long _ended;

    public void Add(DataId shard) => _shards.Add(shard);

    /// <summary>Searches for the added shards. Unless this is the last call, it may wait for more of them.</summary>
    public async ValueTask RunAsync(bool isLast, CancellationToken stopping)
    {
        if (_shards.Count == 0 || (!isLast && _shards.Count < MaxShards && _ended != 0 && _time.GetElapsedTime(_ended) < _rest))
        {
            return;
        }

        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Routine);
        long began = _time.GetTimestamp();
        bool mayDrop = await HasAllEntriesAsync(stopping);
        for (int pass = 0; pass < Passes && _shards.Count > 0; pass++)
        {
            mayDrop &= await TryQueueAsync(stopping); // (1)
        }

        if (mayDrop && await HasAllEntriesAsync(stopping))
        {
            await DropAsync(stopping); // (2)
        }

        _shards.Clear();
        _rest = _time.GetElapsedTime(began) * RestFactor;
        _ended = _time.GetTimestamp();
    }

    // An entry that the drive has lost may need what is left of a shard.
    private async ValueTask<bool> HasAllEntriesAsync(CancellationToken stopping) =>
        drive is { State: DriveState.Online, IsRetaining: false, Damage.IsEmpty: true }
        && await drive.ListMissedAsync(drive.Id, after: null, limit: 1, stopping) is { IsOk: true, Value.Count: 0 };

    /// <returns>False if the entries could not be read to their end.</returns>
    private async ValueTask<bool> TryQueueAsync(CancellationToken stopping)
    {
        HashSet<DataId> found = [];
        EntryPage? page = null;
        while (page?.IsLast != true)
        {
            if (await drive.ReadEntriesAsync(page, stopping) is not { IsOk: true } read)
            {
                return false;
            }

            page = read.Value;
            foreach ((RegisterKey key, RegisterEntry entry) in page.Entries.Where(held => held.Entry.Data.Any(_shards.Contains)))
            {
                found.UnionWith(entry.Data.Where(_shards.Contains));
                engine.Repairs.Add(new RepairTicket(key, entry.Slot));
            }

            await engine.Pace.RestAsync(0, stopping);
        }

        _shards.ExceptWith(found);
        return true;
    }

    private async ValueTask DropAsync(CancellationToken stopping)
    {
        foreach (DataId shard in _shards)
        {
            // The drive keeps a shard that has been repaired meanwhile.
            _ = await drive.DropShardAsync(shard, stopping);

            // The response arrives on a thread for which the others of its batch still wait.
            await Task.Yield();
        }
    }
}
