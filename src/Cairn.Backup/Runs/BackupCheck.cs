using System.Collections.Concurrent;
using Cairn.Backup.Format;

namespace Cairn.Backup.Runs;

/// <summary>Reads everything that a run can restore, and names each version or copy that is damaged or was never saved.</summary>
/// <remarks>It leaves a note for each damaged pack, which <see cref="BackupRepair"/> follows. Earlier run files are not checked.</remarks>
public sealed class BackupCheck
{
    private readonly BucketArchive _archive;
    private readonly BackupRun _run;
    private readonly BackupProgress _progress;
    private readonly ConcurrentDictionary<string, bool> _damagedPacks = [];

    private BackupCheck(BucketArchive archive, BackupRun run, BackupProgress progress) =>
        (_archive, _run, _progress) = (archive, run, progress);

    public static async Task RunAsync(BucketArchive archive, BackupRun run, BackupProgress progress, CancellationToken cancellationToken)
    {
        BackupCheck check = new(archive, run, progress);
        ParallelOptions workers = BackupWorkers.InParallel(archive.MaxWorkers, cancellationToken);
        await Parallel.ForEachAsync(new Catalogue(archive, run.Layers).ReadAsync("", cancellationToken), workers, check.CheckKeyAsync);
        if (run.Copied is not null)
        {
            foreach (string problem in await archive.FindDamagedRunFilesAsync(run, cancellationToken))
            {
                progress.FailCopy($"run {run.Number}", problem);
            }

            List<BlockAddress> catalog = await Catalogue.ListBlocksAsync(archive, run.Layers, cancellationToken);
            await Parallel.ForEachAsync(
                catalog.GroupBy(block => block.Pack), workers, (pack, token) => check.CheckCopiesAsync("the catalog", pack, token));
        }

        await new DamageNotes(archive, progress).AddAsync(check._damagedPacks.Keys, cancellationToken);
    }

    /// <summary>The content of a version, block by block.</summary>
    public static IAsyncEnumerable<byte[]> ReadAsync(
        BucketArchive archive, SavedVersion version, BackupProgress progress, CancellationToken cancellationToken)
    {
        if (version.Problem is not null)
        {
            throw new BackupException($"This version was never saved: {version.Problem}") { IsContentLost = true };
        }

        return version.Blocks.ToAsyncEnumerable().Select(async (BlockAddress block, CancellationToken _) =>
        {
            byte[] content = await archive.ReadBlockAsync(block, cancellationToken);
            progress.AddBytes(content.Length);
            return content;
        });
    }

    private async ValueTask CheckKeyAsync(KeyHistory history, CancellationToken cancellationToken)
    {
        // In a whole-store backup, an earlier run's failure is recorded in its restore point and is not damage to the backup.
        foreach (SavedVersion version in history.Versions
            .Where(version => _run.Store is null || version.Problem is null || version.Until is null)
            .OrderByDescending(version => version.Until ?? DateTimeOffset.MaxValue)
            .DistinctBy(version => (version.Id, version.Modified, version.ETag, version.Blocks.FirstOrDefault())))
        {
            string subject = $"{history.Key} from {BackupTime.Format(version.Modified)}";
            int intactCount = 0;
            try
            {
                await foreach (byte[] _ in ReadAsync(_archive, version, _progress, cancellationToken))
                {
                    intactCount++;
                }
            }
            catch (BackupException damage)
            {
                _progress.Fail(subject, damage.Message + DescribeCost(history.Key, version));
                if (damage.IsContentLost && version.Problem is null)
                {
                    _damagedPacks[version.Blocks[intactCount].Pack] = true;
                }

                continue;
            }

            _progress.AddVersion();
            if (_run.IsCopied(history.Key))
            {
                await CheckCopiesAsync(subject, version.Blocks, cancellationToken);
            }
        }

        _progress.AddKey();
    }

    /// <summary>Reports the first block that one of its two files lacks. The caller has read every block from one of them.</summary>
    private async ValueTask CheckCopiesAsync(string subject, IEnumerable<BlockAddress> blocks, CancellationToken cancellationToken)
    {
        foreach (BlockAddress block in blocks)
        {
            try
            {
                _ = await _archive.ReadBlockAsync(block, isCopy: false, cancellationToken);
                _ = await _archive.ReadBlockAsync(block, isCopy: true, cancellationToken);
            }
            catch (Exception damage) when (BucketArchive.IsReadFailure(damage))
            {
                _progress.FailCopy(subject, damage.Message);
                _damagedPacks[block.Pack] = true;
                return;
            }
        }
    }

    private string DescribeCost(string key, SavedVersion version)
    {
        string cost = "";
        if (_run.Store is not null && key.StartsWith(CatalogKeys.Buckets, StringComparison.Ordinal))
        {
            cost = " The bucket and all of its objects cannot be restored without it.";
        }
        else if (_run.Store is not null && key == CatalogKeys.Manifest)
        {
            cost = " It holds the store's keys, so nothing can be restored without it.";
        }

        return version.Until is null ? cost : $"{cost} Only restores to a time before {BackupTime.Format(version.Until)} need it.";
    }
}
