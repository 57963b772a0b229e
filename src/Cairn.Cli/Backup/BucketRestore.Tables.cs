using System.Runtime.CompilerServices;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.S3;
using Cairn.Tables.Backups;
using Cairn.Tables.Storage;

namespace Cairn.Cli.Backup;

/// <summary>The precautions for a tables bucket whose tables are flushed during the restore. They do not affect other buckets.</summary>
/// <remarks>
/// Steps: (1) restore the logs; (2) restore the roots; (3) write those log objects again that a flush has deleted meanwhile, because
/// the newer root counted them as flushed; (4) restore the files.
/// Concurrency: a flush reads the root, checks that its log objects exist, and commits unless the root's ETag has changed. If (1)
/// removes a log object, (2) changes that ETag, so the flush either fails or is undone.
/// </remarks>
internal sealed partial class BucketRestore
{
    /// <summary>The roots of the tables from whose logs the restore removes an object.</summary>
    private readonly HashSet<string> _fencedRoots = [];

    private readonly List<KeyPair> _savedLog = [];

    private async Task RestoreInOrderAsync(IAsyncEnumerable<KeyPair> pairs, CancellationToken cancellationToken)
    {
        ParallelOptions workers = BackupWorkers.InParallel(cancellationToken);
        await using IAsyncEnumerator<KeyPair> cursor = pairs.GetAsyncEnumerator(cancellationToken);
        bool hasNext = await cursor.MoveNextAsync();
        await Parallel.ForEachAsync(TakeAsync(key => string.CompareOrdinal(key, StoreKeys.Roots) < 0), workers, RestoreAsync); // (1)
        await Parallel.ForEachAsync(TakeAsync(key => key.StartsWith(StoreKeys.Roots, StringComparison.Ordinal)), workers, RestoreAsync);
        if (_savedLog.Count > 0 && progress.FailureCount == 0)
        {
            HashSet<string> present = [.. await target.ListCurrentKeysAsync(StoreKeys.Log, cancellationToken)]; // (3)
            IEnumerable<KeyPair> deleted = _savedLog.Where(pair => !present.Contains(pair.Key));
            await Parallel.ForEachAsync(deleted.Select(pair => pair with { Listed = [] }), workers, RestoreAsync);
        }

        await Parallel.ForEachAsync(TakeAsync(_ => true), workers, RestoreAsync); // (4)

        async IAsyncEnumerable<KeyPair> TakeAsync(Predicate<string> belongs)
        {
            for (; hasNext && belongs(cursor.Current.Key); hasNext = await cursor.MoveNextAsync())
            {
                NoteLogObject(cursor.Current);
                yield return cursor.Current;
            }
        }
    }

    private void NoteLogObject(KeyPair pair)
    {
        if (!options.IsApplied || options.WithVersions || !pair.Key.StartsWith(StoreKeys.Log, StringComparison.Ordinal))
        {
            return;
        }

        if (FindWanted(pair) is not null)
        {
            _savedLog.Add(pair);
        }
        else if (options.MayRemove && pair.Listed is [.., { IsDeleteMarker: false }])
        {
            _fencedRoots.Add(StoreKeys.Roots + pair.Key[StoreKeys.Log.Length..].Split('/')[0]);
        }
    }

    private SavedVersion? FindWanted(KeyPair pair) =>
        pair.Saved.LastOrDefault(version => version.IsThereAt(options.Time)) is { IsDeleteMarker: false } saved ? saved : null;

    /// <summary>Gives a root that matches the backup another ETag. It is JSON, so a line break does not change its meaning.</summary>
    private async Task FenceAsync(string key, SavedVersion version, CancellationToken cancellationToken)
    {
        if (ConsistentCopy.IsRoot(key) && _fencedRoots.Contains(key))
        {
            IAsyncEnumerable<byte[]> blocks = BackupCheck.ReadAsync(archive, version, progress, cancellationToken).Append([(byte)'\n']);
            await target.PutAsync(key, HeadersOf(version with { Checksum = null }), version.Size + 1, blocks, cancellationToken);
        }
    }

    /// <summary>Leaves out the files that a writer of a table may be about to commit.</summary>
    private async IAsyncEnumerable<KeyPair> SkipLeftoversAsync(
        IAsyncEnumerable<KeyPair> pairs, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        RestoreLeftovers leftovers = new(target.ListCurrentKeysAsync, ReadTableFileAsync);
        long keptCount = 0;
        await foreach (KeyPair pair in pairs.WithCancellation(cancellationToken))
        {
            S3ListedVersion? present = pair.Listed is [.., { IsDeleteMarker: false } listed] ? listed : null;
            if (FindWanted(pair) is { } saved)
            {
                await leftovers.NoteSavedAsync(pair.Key, present is not null && present.ETag != saved.ETag, cancellationToken);
            }
            else if (present is not null && await leftovers.MustKeepAsync(pair.Key, cancellationToken))
            {
                keptCount++;
                continue;
            }

            yield return pair;
        }

        if (keptCount > 0)
        {
            progress.Tell($"note     {keptCount} newer files of tables are kept, because a running write may need them. "
                + "The tables' maintenance deletes the unused ones after three days.");
        }
    }

    /// <summary>An object that cannot be read counts as empty, because the restore must go on to repair it.</summary>
    private async Task<byte[]?> ReadTableFileAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            return await target.FindContentAsync(key, cancellationToken);
        }
        catch (RefusedException)
        {
            return [];
        }
    }
}
