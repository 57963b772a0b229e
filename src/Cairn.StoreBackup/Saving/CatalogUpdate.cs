using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Codecs;

namespace Cairn.StoreBackup.Saving;

/// <summary>Brings the catalog up to date, one range of keys at a time.</summary>
/// <remarks>
/// Invariants: all changes of a run carry the same time, which is later than any time in the catalog. A checkpoint therefore changes
/// no earlier restore point, even if the clock was set back.
/// </remarks>
internal sealed class CatalogUpdate
{
    /// <summary>This many keys are saved concurrently before their histories are written in order.</summary>
    private const int BatchKeys = 256;

    private readonly RecoveryNode _node;
    private readonly BucketArchive _archive;
    private readonly BackupProgress _progress;
    private BackupRun _run;
    private RunDraft _draft;
    private Catalogue _saved;
    private string _position = "";
    private long _committedBytes;

    public CatalogUpdate(RecoveryNode node, BucketArchive archive, BackupRun previous, BackupProgress progress)
    {
        (_node, _archive, _progress) = (node, archive, progress);
        DateTimeOffset now = node.CatalogTime;
        Time = previous.LatestChange >= now ? previous.LatestChange.Value.AddTicks(1) : now;
        _run = previous with { Store = node.Deployment, LatestChange = Time };
        _draft = new RunDraft(archive, previous.Number + 1);
        _saved = new Catalogue(archive, previous.Layers);
    }

    public DateTimeOffset Time { get; }

    /// <summary>A long run commits a checkpoint after this many bytes, so that little work is lost if its node fails.</summary>
    public long CheckpointBytes { get; init; } = 1L << 30;

    public Task<BlockAddress> AddBlockAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        _progress.AddBytes(content.Length);
        return _draft.GetPacks(_run, key).AddAsync(content, cancellationToken);
    }

    /// <summary>Makes the keys from a first one (inclusive) to an end (exclusive) equal to a sorted listing.</summary>
    public async Task SyncAsync(string first, string end, IAsyncEnumerable<LiveKey> listing, CancellationToken cancellationToken)
    {
        // A layer is sorted, so returning to an earlier key needs a new layer.
        if (Utf8Order.Compare(first, _position) < 0)
        {
            await CheckpointAsync(cancellationToken);
            _saved = new Catalogue(_archive, _run.Layers);
        }

        _position = end;
        IAsyncEnumerable<(KeyHistory? Saved, LiveKey? Live)> pairs = ListingMerge.PairAsync(
            _saved.ReadFromAsync(first, cancellationToken).TakeWhile(history => Utf8Order.Compare(history.Key, end) < 0),
            history => history.Key,
            listing.TakeWhile(live => Utf8Order.Compare(live.Key, end) < 0),
            live => live.Key,
            cancellationToken);
        await foreach ((KeyHistory? Saved, LiveKey? Live)[] batch in pairs.Chunk(BatchKeys))
        {
            // A checkpoint never includes the restore point of its own run, because that point is in the last batch.
            if (_progress.Bytes - _committedBytes >= CheckpointBytes)
            {
                await CheckpointAsync(cancellationToken);
            }

            var changed = new KeyHistory?[batch.Length];
            await Parallel.ForAsync(0, batch.Length, _node.InParallel(cancellationToken), async (index, token) =>
                changed[index] = await UpdateAsync(batch[index].Saved, batch[index].Live, token));
            foreach (KeyHistory history in changed.OfType<KeyHistory>())
            {
                await _draft.AddAsync(history, cancellationToken);
            }
        }
    }

    /// <summary>Adds the restore point and commits the run.</summary>
    public async Task<BackupRun> CommitAsync(CancellationToken cancellationToken)
    {
        // After a clock was ahead, Time only orders the runs. The end names the point, so it shows the true time.
        DateTimeOffset now = _node.CatalogTime;
        RestorePoint point = new(Time, now > Time ? now : Time.LimitTo(now), _progress.FailureCount);
        LiveKey[] points = [new(point.Key, (_, _) => Task.FromResult<SavedVersion[]>([point.ToEntry()]))];
        await SyncAsync(RestorePoint.Prefix, CatalogKeys.EndOf(RestorePoint.Prefix), points.ToAsyncEnumerable(), cancellationToken);
        return await _draft.CommitAsync(
            _run with { Time = Time, FirstTime = _run.FirstTime ?? Time, IsCheckpoint = false, Summary = "saved the whole store" },
            cancellationToken);
    }

    /// <summary>Returns the new history of a key, or null if nothing has changed.</summary>
    private async Task<KeyHistory?> UpdateAsync(KeyHistory? history, LiveKey? live, CancellationToken cancellationToken)
    {
        history ??= new KeyHistory(live!.Key, []);
        SavedVersion[] before = Array.FindAll(history.Versions, entry => entry.Until is null);
        SavedVersion[] after = live is null ? [] : await live.SaveAsync(before, cancellationToken);
        _progress.AddKey();
        if (after.SequenceEqual(before))
        {
            return null;
        }

        IEnumerable<SavedVersion> ended =
            before.Except(after).Where(entry => entry.From < Time).Select(entry => entry with { Until = Time });
        return history with { Versions = [.. history.Versions.Where(entry => entry.Until is not null), .. ended, .. after] };
    }

    private async Task CheckpointAsync(CancellationToken cancellationToken)
    {
        _run = await _draft.CommitAsync(_run with { IsCheckpoint = true, Summary = "checkpoint" }, cancellationToken);
        (_draft, _committedBytes) = (new RunDraft(_archive, _run.Number + 1), _progress.Bytes);
    }
}
