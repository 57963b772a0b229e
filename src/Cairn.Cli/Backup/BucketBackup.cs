using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup.Buckets;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Codecs;

namespace Cairn.Cli.Backup;

/// <summary>One run of a backup for one bucket. See docs/design/backup.md.</summary>
/// <remarks>
/// Steps: (1) save the keys that the change log names; or, if the log cannot tell everything, (2) take a new follower and then
/// (3) compare a listing; (4) commit; (5) confirm the position. A tables bucket is always listed, because the log lags.
/// Failure: the position moves only with a commit, and the store hears of it afterwards. So a killed run is simply done again.
/// </remarks>
/// <param name="bucket">What is saved.</param>
/// <param name="archive">Where it goes.</param>
/// <param name="owner">Tells this backup's followers from those of other backups.</param>
/// <param name="start">When the run began.</param>
/// <param name="progress">Hears of the work.</param>
internal sealed partial class BucketBackup(
    IBucket bucket, BucketArchive archive, string owner, DateTimeOffset start, BackupProgress progress)
{
    /// <summary>With this many unread keys a run stops naming them, and the next one lists.</summary>
    private const int MostUnread = 1000;

    /// <summary>An ordinary key that changes faster than it can be read should not delay the run.</summary>
    private const int MostKeyAttempts = 4;

    private readonly HashSet<string> _unread = [];
    private BackupRun _run = BackupRun.None;

    /// <summary>Changes that are held in memory at once: some tens of megabytes.</summary>
    public int MostChanges { get; init; } = 100_000;

    /// <summary>Keys that are saved side by side before their histories are written in order.</summary>
    public int BatchKeys { get; init; } = 256;

    /// <summary>A long run commits what it has after this much, so that a failure costs minutes and not days.</summary>
    public long CheckpointBytes { get; init; } = 4L << 30;

    public async Task<BackupRun> RunAsync(bool mustList, CancellationToken cancellationToken)
    {
        _run = await archive.FindNewestRunAsync(cancellationToken) ?? BackupRun.None;
        DateTimeOffset created = await bucket.ReadCreationAsync(cancellationToken);
        if (!mustList && (_run.BucketCreated ?? created) != created)
        {
            throw new BackupException("The bucket was recreated since the last run, so missing objects would be recorded as deleted. "
                + "If you are restoring the bucket, finish the restore first. Then run the backup once with --list.");
        }

        Dictionary<string, string> settings = await bucket.ReadSettingsAsync(cancellationToken);
        _run = await new BackupRepair(archive, progress, ReadAgainAsync).RunAsync(_run, copied: [], cancellationToken);
        string? follower = !mustList && _run.Unread.Length < MostUnread ? _run.Follower : null;
        _holdsTables = await HoldsTablesAsync(cancellationToken);
        _datesByRun = _holdsTables && !RestoredSettings.HasVersioning(settings);
        if (follower is not null && !_holdsTables)
        {
            if (await TryFollowLogAsync(follower, settings, cancellationToken)) // (1)
            {
                return _run;
            }

            progress.Tell("The change log does not go back to the last run. Listing the bucket instead.");
        }

        // A new name for each listing: an old name that the store has taken in anew would hide the gap before it.
        string? before = _run.Follower;
        string next = $"backup-{owner}-{_run.ListingCount + 1}/{bucket.Name}";
        long? position = await bucket.TryFollowAsync(next, cancellationToken); // (2)
        _unread.Clear();
        RunDraft draft = _holdsTables // (3)
            ? await SaveTablesAsync(follower, cancellationToken)
            : await SaveAsync(NewDraft(), PairAsync(KeyRange.All, cancellationToken), changes: null, _ => true, cancellationToken);
        BackupRun listed = Finish(settings, "listing") with
        {
            BucketCreated = created,
            ListingCount = _run.ListingCount + 1,
            Follower = position is null ? null : next,
            Position = position ?? 0,
        };
        _run = await draft.CommitAsync(listed, cancellationToken); // (4)
        await (before is null ? Task.CompletedTask : bucket.EndFollowingAsync(before, cancellationToken));
        return _run;
    }

    private RunDraft NewDraft() => new(archive, _run.Number + 1);

    private IAsyncEnumerable<KeyPair> PairAsync(KeyRange range, CancellationToken cancellationToken) => KeyPair.JoinAsync(
        range.Cut(new Catalogue(archive, _run.Layers).ReadFromAsync(range.First, cancellationToken), history => history.Key),
        range.Cut(bucket.ListAsync(range.Prefix, isFewWanted: false, cancellationToken), version => version.Key),
        cancellationToken);

    private async Task<bool> ReadAgainAsync(
        string key, SavedVersion version, Func<ReadOnlyMemory<byte>, Task> takeBlock, CancellationToken cancellationToken)
    {
        try
        {
            S3ListedVersion listed = new(key, version.Id, version.Modified, false, version.Size, version.ETag);
            return await bucket.ReadAsync(listed, takeBlock, cancellationToken) is not null;
        }
        catch (RefusedException refused)
        {
            progress.Fail(key, $"The backup of this version is damaged, and the store cannot read it: {refused.Message}");
            return false;
        }
    }

    private async Task<bool> TryFollowLogAsync(string follower, Dictionary<string, string> settings, CancellationToken cancellationToken)
    {
        HashSet<string> retried = [.. _run.Unread];
        for (bool isEnd = false; !isEnd; retried = [])
        {
            List<ChangeReport> changes = [];
            long position = _run.Position;
            while (!isEnd && changes.Count < MostChanges)
            {
                if (await bucket.TryReadChangesAsync(follower, position, cancellationToken) is not { } page)
                {
                    return false;
                }

                changes.AddRange(page.Changes);
                (position, isEnd) = (page.Position, page.IsEnd);
            }

            ILookup<string, ChangeReport> byKey = changes.ToLookup(change => change.Key);
            Catalogue catalogue = new(archive, _run.Layers);
            IAsyncEnumerable<KeyPair> pairs = retried.Union(byKey.Select(key => key.Key))
                .Order(Comparer<string>.Create(Utf8Order.Compare))
                .ToAsyncEnumerable()
                .Select(async (string key, CancellationToken token) =>
                    new KeyPair(key, (await catalogue.FindAsync(key, token))?.Versions ?? [], []));
            RunDraft draft = await SaveAsync(NewDraft(), pairs, byKey, retried.Contains, cancellationToken);
            BackupRun run = isEnd ? Finish(settings, "change log") : Checkpoint() with { Unread = [.. _unread] };
            _run = await draft.CommitAsync(run with { Position = position }, cancellationToken); // (4)
            await bucket.ConfirmAsync(follower, position, cancellationToken); // (5)
        }

        return true;
    }

    /// <summary>Saves keys. Those that come with changes are not listed yet.</summary>
    /// <returns>The draft that has the last keys. It is a new one if a checkpoint was committed.</returns>
    private async Task<RunDraft> SaveAsync(
        RunDraft draft,
        IAsyncEnumerable<KeyPair> pairs,
        ILookup<string, ChangeReport>? changes,
        Func<string, bool> mayBeAmended,
        CancellationToken cancellationToken)
    {
        long committedBytes = progress.Bytes;
        await foreach (KeyPair[] batch in pairs.Chunk(BatchKeys).WithCancellation(cancellationToken))
        {
            if (progress.Bytes - committedBytes >= CheckpointBytes)
            {
                _run = await draft.CommitAsync(Checkpoint(), cancellationToken);
                (draft, committedBytes) = (NewDraft(), progress.Bytes);
            }

            KeyCapture capture = new(bucket, draft.Packs, start, progress)
            {
                MostAttempts = _holdsTables ? MostTableKeyAttempts : MostKeyAttempts,
                DatesByRun = _datesByRun,
                PreviousRun = _run.Time,
            };
            var results = new (SavedVersion[] Versions, bool IsWhole)[batch.Length];
            await Parallel.ForAsync(0, batch.Length, BackupWorkers.InParallel(cancellationToken), async (index, token) =>
            {
                KeyPair pair = batch[index];
                pair = changes is null ? pair : pair with { Listed = await KeyCapture.ListAsync(bucket, pair.Key, token) };
                pair = _datesByRun ? pair with { Saved = [.. pair.Saved.Select(AdoptUnfinished)] } : pair;
                results[index] = await capture.UpdateAsync(pair, [.. changes?[pair.Key] ?? []], mayBeAmended(pair.Key), token);
                progress.AddKey();
            });
            foreach ((KeyPair pair, (SavedVersion[] versions, bool isWhole)) in batch.Zip(results))
            {
                if (!isWhole && _unread.Count < MostUnread)
                {
                    _unread.Add(pair.Key);
                }

                if (!versions.SequenceEqual(pair.Saved))
                {
                    await draft.AddAsync(new KeyHistory(pair.Key, versions), cancellationToken);
                }
            }
        }

        return draft;
    }

    private BackupRun Checkpoint() => _run with { IsCheckpoint = true, Summary = $"checkpoint after {progress.Describe()}" };

    private BackupRun Finish(Dictionary<string, string> settings, string method) => _run with
    {
        Time = start,
        IsCheckpoint = false,
        FirstTime = _run.FirstTime ?? start,
        Settings = _run.Settings is [.., var last] && last.Documents.Count == settings.Count && !last.Documents.Except(settings).Any()
            ? _run.Settings
            : [.. _run.Settings, new(start, settings)],
        Unread = [.. _unread],
        Summary = $"saved {progress.Describe()} by {method}"
            + (progress.FailureCount > 0 ? $"; {Counts.Of(progress.FailureCount, "key")} NOT saved" : ""),
    };
}
