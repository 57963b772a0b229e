using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Snapshots;

/// <summary>Keeps the marks of this node's drives current, and has a restored drive rebuilt once nothing depends on it.</summary>
/// <remarks>
/// Purpose: a restored drive may hold deleted objects, so it must be emptied. It may also hold the last shards of an object, so it
/// is emptied only if (1) every partition of the drive has enough other drives online, (2) no journal says that one of those lacks
/// a write, and (3) no object needs more data shards than those drives have.
/// Failure: until then the drive stays offline and unchanged, and the log says what an operator can do.
/// Not checked: damage on the other drives that nobody has found yet.
/// </remarks>
internal sealed class SnapshotWatch(StoreEngine engine, MarkExchange marks, Healer healer)
{
    // The search for objects with more data shards reads whole drives.
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));

    private readonly Dictionary<DriveBay, string> _logged = [];
    private volatile bool _isEmptying;

    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            await engine.Jobs.Add("marks").RunAsync(StepAsync, stopping);
        }
        finally
        {
            // After a clean shutdown, the other drives remember a mark that covers every acknowledged write.
            if (marks.HasNews)
            {
                await marks.RunAsync(engine.Layout);
            }
        }
    }

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        await marks.UpdateAsync(engine.Layout, stopping);
        if (!_isEmptying && FindRestored().Length > 0)
        {
            _isEmptying = true;
            engine.Background.Start(EmptyRestoredAsync);
        }

        return engine.Environment.Time.GetAlignedDelay(marks.Period);
    }

    private DriveBay[] FindRestored() =>
    [
        .. marks.Bays.Where(bay => bay.Drive is { Marks.IsRestored: true }
            && engine.Layout.Drives.Any(drive => drive.Id == bay.Id && drive.Duty != LayoutDuty.Left)),
    ];

    private async Task EmptyRestoredAsync(CancellationToken stopping)
    {
        try
        {
            for (int attempt = 1; FindRestored() is { Length: > 0 } restored; attempt++)
            {
                // The first delay lets the other nodes report the states of their drives.
                await Task.Delay(Retries.After(attempt), engine.Environment.Time, stopping);
                foreach (DriveBay bay in restored)
                {
                    await TryEmptyAsync(bay, stopping);
                }
            }
        }
        finally
        {
            _logged.Clear();
            _isEmptying = false;
        }
    }

    private async ValueTask TryEmptyAsync(DriveBay bay, CancellationToken stopping)
    {
        // A rebuild that began on the old contents would let the emptied drive vote.
        DriveHandle target = engine.HandleOf(bay.Id);
        if (bay.Drive is not { Marks.IsRestored: true } drive || healer.IsBusy(target))
        {
            return;
        }

        string? obstacle = await FindObstacleAsync(target, stopping);
        if (obstacle is null)
        {
            Log.Emptied(engine.Jobs.Logger, bay.Name);
            bay.Empty(drive);
        }
        else if (obstacle != _logged.GetValueOrDefault(bay))
        {
            _logged[bay] = obstacle;
            Log.RebuildWaits(engine.Jobs.Logger, bay.Name, obstacle);
        }
    }

    private async ValueTask<string?> FindObstacleAsync(DriveHandle target, CancellationToken stopping)
    {
        // (1)
        StoreLayout layout = engine.Layout;
        HashSet<DriveHandle> online = [.. engine.Drives.Where(drive => drive != target && drive.State == DriveState.Online)];
        Dictionary<int, PositionSet> sources = engine.Partitions
            .Where(partition => partition.PositionOf(target) >= 0)
            .ToDictionary(
                partition => partition.Index,
                partition => partition.Find(replica => online.Contains(replica.Members[0].Drive)));
        MarginNeed[] needs = MarginNeeds.ToRead(layout, StorageClasses.Standard);
        if (sources.Values.Any(positions => QuorumCount.CountSpare(positions, needs) < 0))
        {
            return "too few other drives are online and up to date to rebuild it";
        }

        // (2)
        foreach (DriveHandle journal in online)
        {
            foreach (DriveHandle other in online)
            {
                if (await journal.ListMissedAsync(other.Id, null, 1) is not { IsOk: true, Value.Count: 0 })
                {
                    return "other drives have missed writes and are not healed yet";
                }
            }
        }

        // (3) If the code has ever changed, the layout does not show every code that a piece may have.
        MarginNeed[] reduced = MarginNeeds.ToRead(layout, StorageClasses.ReducedRedundancy);
        RegisterWalk walk = new(engine) { AreValuesKept = true };
        int[] narrow =
        [
            .. sources.Keys.Where(partition =>
                layout.Progress.CodeEpoch > 0 || QuorumCount.CountSpare(sources[partition], reduced) < 0),
        ];
        try
        {
            foreach (DriveHandle source in narrow.Length > 0 ? online : [])
            {
                await foreach (WalkPage page in walk.ReadAsync(source, PartitionFilter.Of(narrow), stopping))
                {
                    if (page.Rows.Any(row => NeedsMoreShards(layout, page, row, sources)))
                    {
                        return "objects of the class REDUCED_REDUNDANCY or of an older code "
                            + "cannot be restored from the other drives";
                    }
                }
            }
        }
        catch (HealInterruptedException interruption)
        {
            return interruption.Message;
        }

        return null;
    }

    private bool NeedsMoreShards(StoreLayout layout, WalkPage page, ListRow row, Dictionary<int, PositionSet> sources)
    {
        RegisterKey key = RegisterKey.Of(page.Space, page.Bucket, row.Name.Span);
        return sources.TryGetValue(StoreLayout.PartitionOf(key), out PositionSet positions)
            && row.Entries.SelectMany(entry => engine.PiecesOf(key, entry.Body, entry.Data))
                .Any(piece => piece.Code.DataShards > (positions & GetHolders(piece.Code)).Count);

        // Added positions have their shards of an older piece only when the change is complete.
        PositionSet GetHolders(ErasureCode code) =>
            PositionSet.First(layout.CodeChange is null ? layout.Width : code.Total);
    }
}
