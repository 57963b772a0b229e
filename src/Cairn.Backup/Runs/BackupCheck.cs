using Cairn.Backup.Format;

namespace Cairn.Backup.Runs;

/// <summary>Reads everything that a run can restore, and names each version that is damaged or was never saved.</summary>
public static class BackupCheck
{
    public static Task RunAsync(BucketArchive archive, BackupRun run, BackupProgress progress, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            new Catalogue(archive, run.Layers).ReadAsync("", cancellationToken),
            BackupWorkers.InParallel(archive.MaxWorkers, cancellationToken),
            async (history, token) =>
            {
                // In a whole-store backup, an earlier run's failure is recorded in its restore point and is not damage to the backup.
                foreach (SavedVersion version in history.Versions
                    .Where(version => run.Store is null || version.Problem is null || version.Until is null)
                    .DistinctBy(version => (version.Id, version.Modified, version.ETag, version.Blocks.FirstOrDefault())))
                {
                    try
                    {
                        _ = await ReadAsync(archive, version, progress, token).CountAsync(token);
                        progress.AddVersion();
                    }
                    catch (BackupException damage)
                    {
                        progress.Fail($"{history.Key} from {BackupTime.Format(version.Modified)}", damage.Message);
                    }
                }

                progress.AddKey();
            });

    /// <summary>The content of a version, block by block.</summary>
    public static IAsyncEnumerable<byte[]> ReadAsync(
        BucketArchive archive, SavedVersion version, BackupProgress progress, CancellationToken cancellationToken) =>
        version.Problem is not null
            ? throw new BackupException($"This version was never saved: {version.Problem}") { IsContentLost = true }
            : version.Blocks.ToAsyncEnumerable().Select(async (BlockAddress block, CancellationToken _) =>
            {
                byte[] content = await archive.ReadBlockAsync(block, cancellationToken);
                progress.AddBytes(content.Length);
                return content;
            });
}
