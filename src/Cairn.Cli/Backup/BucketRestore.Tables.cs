using System.Runtime.CompilerServices;
using System.Security.Cryptography;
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
/// Steps: (1) restore the logs; (2) restore the roots; (3) if a flush has deleted restored log objects meanwhile, because the newer root
/// counted them as flushed, repeat both steps for that table; (4) restore the files; (5) write again what the last deletes under a
/// newer root have hit. An object that was rightly deleted under the restored root does no harm then, and is deleted again.
/// Concurrency: a flush reads the root, checks that the log is as it has listed it, and commits unless the root's ETag has changed.
/// Step (2) gives a root an ETag that it has never had, so the flush either fails or is undone. Whatever deletes objects stops once
/// it finds the restored root.
/// </remarks>
internal sealed partial class BucketRestore
{
    /// <summary>Logs are checked for late deletes this soon, because after an hour a table forgets which objects it has flushed.</summary>
    private static readonly TimeSpan MaxLogDelay = TimeSpan.FromMinutes(1);

    /// <summary>The roots of the tables whose logs the restore has changed. They are written even if they match the backup.</summary>
    private readonly HashSet<string> _fencedRoots = [];

    private readonly Dictionary<string, KeyPair> _savedRoots = [];
    private readonly List<KeyPair> _savedLog = [];

    private static ReadOnlySpan<byte> JsonSpaces => " \t\r\n"u8;

    private static string RootOf(KeyPair logObject) => StoreKeys.Roots + logObject.Key[StoreKeys.Log.Length..].Split('/')[0];

    private async Task RestoreInOrderAsync(IAsyncEnumerable<KeyPair> pairs, CancellationToken cancellationToken)
    {
        ParallelOptions workers = BackupWorkers.InParallel(cancellationToken);
        await using IAsyncEnumerator<KeyPair> cursor = pairs.GetAsyncEnumerator(cancellationToken);
        bool hasNext = await cursor.MoveNextAsync();
        await Parallel.ForEachAsync(TakeAsync(key => string.CompareOrdinal(key, StoreKeys.Roots) < 0), workers, RestoreAsync); // (1)
        await Parallel.ForEachAsync(TakeAsync(key => key.StartsWith(StoreKeys.Roots, StringComparison.Ordinal)), workers, RestoreAsync);
        await CompleteLogsAsync(workers); // (3)
        Task files = Parallel.ForEachAsync(TakeAsync(_ => true), workers, RestoreAsync); // (4)
        await Task.WhenAny(files, Task.Delay(MaxLogDelay, cancellationToken));
        await Task.WhenAll(files, RestoreLateLogsAsync()); // (5)

        async Task RestoreLateLogsAsync() =>
            await Parallel.ForEachAsync(await FindDeletedLogsAsync(cancellationToken), workers, RestoreAsync);

        async IAsyncEnumerable<KeyPair> TakeAsync(Predicate<string> belongs)
        {
            for (; hasNext && belongs(cursor.Current.Key); hasNext = await cursor.MoveNextAsync())
            {
                NoteTableObject(cursor.Current);
                yield return cursor.Current;
            }
        }
    }

    /// <summary>A flush under the restored root may have passed over the gap, so the table has no root until its log is whole.</summary>
    private async Task CompleteLogsAsync(ParallelOptions workers)
    {
        CancellationToken cancellationToken = workers.CancellationToken;
        HashSet<string> roots = [.. (await FindDeletedLogsAsync(cancellationToken)).Select(RootOf).Where(_savedRoots.ContainsKey)];
        _fencedRoots.UnionWith(roots);
        await Parallel.ForEachAsync(roots, workers, async (root, stop) => await target.DeleteAsync(root, stop));

        // Only the deletes that are under way can cause another round.
        while (roots.Count > 0
            && Array.FindAll(await FindDeletedLogsAsync(cancellationToken), pair => roots.Contains(RootOf(pair))) is [_, ..] deleted)
        {
            await Parallel.ForEachAsync(deleted, workers, RestoreAsync);
        }

        await Parallel.ForEachAsync(roots.Select(root => _savedRoots[root]), workers, RestoreAsync);
    }

    /// <summary>After a failure it finds nothing, because the missing objects may be those that cannot be restored.</summary>
    private async Task<KeyPair[]> FindDeletedLogsAsync(CancellationToken cancellationToken)
    {
        if (_savedLog.Count == 0 || progress.FailureCount > 0)
        {
            return [];
        }

        HashSet<string> present = [.. await target.ListCurrentKeysAsync(StoreKeys.Log, cancellationToken)];
        return [.. _savedLog.Where(pair => !present.Contains(pair.Key)).Select(pair => pair with { Listed = [] })];
    }

    // (5) A table that has been dropped since its root was restored stays dropped.
    private async Task RestoreDeletedFilesAsync(IAsyncEnumerable<KeyPair> pairs, CancellationToken cancellationToken)
    {
        if (_savedRoots.Count > 0 && progress.FailureCount == 0)
        {
            HashSet<string> dropped = [.. _savedRoots.Keys.Except(await target.ListCurrentKeysAsync(StoreKeys.Roots, cancellationToken))];
            IAsyncEnumerable<KeyPair> deleted = pairs.Where(pair => pair.Listed is not [.., { IsDeleteMarker: false }]
                && pair.Key.StartsWith(StoreKeys.Tables, StringComparison.Ordinal)
                && !dropped.Contains(StoreKeys.Roots + pair.Key.Split('/')[1])
                && FindWanted(pair.Saved) is not null);
            await Parallel.ForEachAsync(deleted, BackupWorkers.InParallel(cancellationToken), RestoreAsync);
        }
    }

    private void NoteTableObject(KeyPair pair)
    {
        bool isLog = pair.Key.StartsWith(StoreKeys.Log, StringComparison.Ordinal);
        if (!options.IsApplied || options.WithVersions || !(isLog || ConsistentCopy.IsRoot(pair.Key)))
        {
            return;
        }

        bool isSaved = FindWanted(pair.Saved) is not null;
        if (isSaved && isLog)
        {
            _savedLog.Add(pair);
        }
        else if (isSaved)
        {
            _savedRoots.Add(pair.Key, pair);
        }
        else if (isLog && options.MayRemove && pair.Listed is [.., { IsDeleteMarker: false }])
        {
            _fencedRoots.Add(RootOf(pair));
        }
    }

    /// <summary>A root is JSON, so random spaces at its end give it a new ETag and the same meaning.</summary>
    /// <returns>Whether the root already matches the backup.</returns>
    private async Task<bool> RestoreRootAsync(KeyPair pair, SavedVersion version, CancellationToken cancellationToken)
    {
        const int Spaces = 24;
        byte[][] blocks = await BackupCheck.ReadAsync(archive, version, progress, cancellationToken).ToArrayAsync(cancellationToken);
        byte[] saved = [.. blocks.SelectMany(block => block).ToArray().AsSpan().TrimEnd(JsonSpaces)];
        byte[]? present = await ReadTableFileAsync(pair.Key, cancellationToken);
        bool isFenced = _fencedRoots.Contains(pair.Key);
        if (!isFenced && present is not null && present.AsSpan().TrimEnd(JsonSpaces).SequenceEqual(saved)
            && pair.Listed is [.., { IsDeleteMarker: false } listed] && await HasHeadersAsync(listed, version, cancellationToken))
        {
            return true;
        }

        if (!options.IsApplied || (present is null && !isFenced))
        {
            await WriteAsync(pair, version, cancellationToken);
            return false;
        }

        byte[][] content = [saved, RandomNumberGenerator.GetItems(JsonSpaces, Spaces)];
        await target.PutAsync(
            pair.Key, HeadersOf(version with { Checksum = null }), saved.Length + Spaces, content.ToAsyncEnumerable(), cancellationToken);
        progress.AddVersion();
        return false;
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
            if (FindWanted(pair.Saved) is { } saved)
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
