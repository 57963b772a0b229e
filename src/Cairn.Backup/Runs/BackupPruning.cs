using Cairn.Backup.Format;
using Cairn.Primitives.Clocks;

namespace Cairn.Backup.Runs;

/// <summary>Drops from a bucket's backup what only earlier times need.</summary>
/// <remarks>
/// Steps: (1) count what stays in each pack; (2) commit a run without the old versions, with the rest of thin packs moved;
/// (3) delete the earlier runs; (4) delete the packs that the new run does not name.
/// Concurrency: a writer that builds on an earlier run cannot commit after (2). Packs for later runs are left alone.
/// Failure: nothing is deleted unless the whole catalogue was read.
/// </remarks>
public sealed class BackupPruning(BucketArchive archive, BackupProgress progress)
{
    /// <summary>The present time. A restore point whose catalog time is still ahead of it is as old as its end.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.MaxValue;

    /// <returns>The bytes of the deleted packs.</returns>
    public async Task<long> RunAsync(BackupRun run, DateTimeOffset until, CancellationToken cancellationToken)
    {
        // The last run stays restorable, however old it is.
        until = new[] { until, run.Time ?? DateTimeOffset.MinValue }.Min();
        if (run.Store is not null)
        {
            // An unfinished run can end versions between two restore points. The earlier point needs them for as long as it is listed.
            RestorePoint? oldestKept = await RestorePoint.ListAsync(archive, run, cancellationToken)
                .LastOrDefaultAsync(point => (point.Time.IsAheadOf(Now) ? point.Ended : point.Time) <= until, cancellationToken);
            until = oldestKept?.Time ?? until;
        }

        until = new[] { until, run.PrunedUntil ?? until }.Max();
        Dictionary<string, long> used = await CountAsync(run, until, cancellationToken); // (1)
        HashSet<string> thin = await archive.Files.ListAsync(archive.PackFolder, cancellationToken)
            .Select(file => (Pack: file.Name[archive.PackFolder.Length..], file.Size))
            .Where(file => used.TryGetValue(file.Pack, out long bytes) && bytes < file.Size / 2)
            .Select(file => file.Pack).ToHashSetAsync(cancellationToken: cancellationToken);

        // The originals of moved blocks are about to go.
        RunDraft draft = new(archive, run.Number + 1) { ChecksAll = true };
        await foreach (KeyHistory history in ReadKeptAsync(run, until, cancellationToken))
        {
            Dictionary<BlockAddress, BlockAddress> places = [];
            foreach (BlockAddress block in BlocksOf(history).Where(block => thin.Contains(block.Pack)))
            {
                byte[] content = await archive.ReadBlockAsync(block, cancellationToken);
                places[block] = await draft.GetPacks(run, history.Key).AddAsync(content, cancellationToken);
                progress.AddBytes(block.Length);
            }

            SavedVersion[] versions = Array.ConvertAll(history.Versions, version =>
                version with { Blocks = Array.ConvertAll(version.Blocks, block => places.GetValueOrDefault(block, block)) });
            await draft.AddAsync(history with { Versions = versions }, cancellationToken);
            progress.AddKey();
        }

        int firstSettings = Math.Max(0, Array.FindLastIndex(run.Settings, settings => settings.From <= until));
        run = await draft.CommitAsync( // (2)
            run with { Layers = [], Settings = run.Settings[firstSettings..], PrunedUntil = until, Summary = "pruned" }, cancellationToken);

        HashSet<string> kept = await FindPacksAsync(run, cancellationToken);
        _ = await DeleteAsync(archive.RunFolder, name => BucketArchive.FindNumber(name) < run.Number, cancellationToken); // (3)
        return await DeleteAsync( // (4)
            archive.PackFolder,
            name => BucketArchive.FindNumber(name) <= run.Number && !kept.Contains(archive.PackOf(name)),
            cancellationToken);
    }

    /// <summary>The entries of an amended version share their blocks.</summary>
    private static IEnumerable<BlockAddress> BlocksOf(KeyHistory history) =>
        history.Versions.SelectMany(version => version.Blocks).Distinct();

    private IAsyncEnumerable<KeyHistory> ReadKeptAsync(BackupRun run, DateTimeOffset until, CancellationToken cancellationToken) =>
        new Catalogue(archive, run.Layers).ReadAsync("", cancellationToken)
            .Select(history => history with { Versions = [.. history.Versions.Where(version => !(version.Until <= until))] })
            .Where(history => history.Versions.Length > 0);

    private async Task<Dictionary<string, long>> CountAsync(BackupRun run, DateTimeOffset until, CancellationToken cancellationToken)
    {
        Dictionary<string, long> used = [];
        await foreach (BlockAddress block in ReadKeptAsync(run, until, cancellationToken).SelectMany(BlocksOf))
        {
            used[block.Pack] = used.GetValueOrDefault(block.Pack) + block.Length;
        }

        return used;
    }

    /// <summary>The packs that a run names.</summary>
    private async Task<HashSet<string>> FindPacksAsync(BackupRun run, CancellationToken cancellationToken)
    {
        HashSet<string> packs = [];
        await foreach (BlockAddress block in new Catalogue(archive, run.Layers).ReadAsync("", cancellationToken).SelectMany(BlocksOf))
        {
            packs.Add(block.Pack);
        }

        packs.UnionWith((await Catalogue.ListBlocksAsync(archive, run.Layers, cancellationToken)).Select(block => block.Pack));
        return packs;
    }

    private async Task<long> DeleteAsync(string folder, Func<string, bool> isFree, CancellationToken cancellationToken)
    {
        long bytes = 0;
        await foreach ((string name, long size) in archive.Files.ListAsync(folder, cancellationToken).Where(file => isFree(file.Name)))
        {
            await archive.Files.DeleteAsync(name, cancellationToken);
            bytes += size;
        }

        return bytes;
    }
}
