using Cairn.Backup.Format;

namespace Cairn.Backup.Runs;

/// <summary>Reads a saved version from the store again, and passes its content to a function block by block.</summary>
/// <returns>False if the store does not have exactly this content.</returns>
public delegate Task<bool> VersionSource(
    string key, SavedVersion version, Func<ReadOnlyMemory<byte>, Task> takeBlock, CancellationToken cancellationToken);

/// <summary>Repairs a backup before a run builds on it.</summary>
/// <remarks>
/// Purpose: reading the whole backup is too much for every run. A repair therefore starts only if a verification has noted damage, if
/// the backup has no copies yet, or if its catalog is so small that checking it costs little.
/// Steps: (1) make both files of each copied pack complete; (2) save lost content again if the store still has it, and commit the new
/// addresses as a run of their own. Earlier restore points share the content, so they are repaired too.
/// Invariant: a repair deletes nothing but the notes, and overwrites no intact block.
/// </remarks>
public sealed class BackupRepair(BucketArchive archive, BackupProgress progress, VersionSource source)
{
    // A run every minute can afford to read this much. The number of keys is known without a request.
    private const int SmallCatalogKeys = 10_000;
    private const int SmallCatalogBytes = 256 << 10;

    /// <summary>Far above any pack: a foreign file of that name is not read whole.</summary>
    private const int MaxPackBytes = 256 << 20;

    private readonly Dictionary<string, long> _sizes = [];
    private readonly HashSet<string> _suspects = [];

    /// <param name="run">The newest run.</param>
    /// <param name="copied">The prefixes of the keys whose content must be stored twice.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <returns>The run to build on.</returns>
    public async Task<BackupRun> RunAsync(BackupRun run, string[] copied, CancellationToken cancellationToken)
    {
        DamageNotes notes = new(archive, progress);
        HashSet<string> noted = await notes.ListAsync(cancellationToken);
        bool hasCopies = run.Copied?.SequenceEqual(copied) == true;
        bool isNeeded = noted.Count > 0 || !hasCopies;
        run = run with { Copied = copied };
        if (run.Layers.Length == 0 || (!isNeeded && run.Layers.Sum(layer => layer.KeyCount) > SmallCatalogKeys))
        {
            return run;
        }

        List<BlockAddress> blocks = await Catalogue.ListBlocksAsync(archive, run.Layers, cancellationToken);
        if (!isNeeded && blocks.Sum(block => (long)block.Length) > SmallCatalogBytes)
        {
            return run;
        }

        _suspects.UnionWith(noted);
        await foreach ((string name, long size) in archive.Files.ListAsync(archive.PackFolder, cancellationToken))
        {
            _sizes[name] = size;
        }

        foreach (string prefix in copied)
        {
            blocks.AddRange(await new Catalogue(archive, run.Layers).ReadAsync(prefix, cancellationToken)
                .SelectMany(history => history.Versions).SelectMany(version => version.Blocks).ToListAsync(cancellationToken));
        }

        foreach (IGrouping<string, BlockAddress> pack in blocks.Distinct().GroupBy(block => block.Pack))
        {
            await RepairCopiesAsync(pack.Key, [.. pack], hasCopies, cancellationToken); // (1)
        }

        long failures = progress.FailureCount;
        run = await SaveLostContentAsync(run, cancellationToken); // (2)
        if (progress.FailureCount == failures)
        {
            await notes.RemoveAsync(noted, cancellationToken);
        }

        return run;
    }

    private async Task RepairCopiesAsync(string pack, BlockAddress[] blocks, bool isCopyExpected, CancellationToken cancellationToken)
    {
        string original = archive.PackFolder + pack;
        string copy = original + BucketArchive.CopySuffix;
        byte[] originalBytes = await ReadFileAsync(original, cancellationToken);
        byte[] copyBytes = await ReadFileAsync(copy, cancellationToken);
        HashSet<BlockAddress> inOriginal = FindIntact(originalBytes);
        HashSet<BlockAddress> inCopy = FindIntact(copyBytes);
        bool isComplete = inOriginal.Union(inCopy).Count() == blocks.Length;
        if (!isComplete)
        {
            _suspects.Add(pack);
        }

        await PatchAsync(original, originalBytes, copyBytes, [.. inCopy.Except(inOriginal)]);
        await PatchAsync(copy, copyBytes, originalBytes, [.. inOriginal.Except(inCopy)]);

        HashSet<BlockAddress> FindIntact(byte[] file) =>
        [
            .. blocks.Where(block => block.Offset + block.Length <= file.Length
                && archive.Key.TryOpen(original, block.Offset, file.AsSpan(block.Offset, block.Length)) is not null),
        ];

        async Task PatchAsync(string name, byte[] own, byte[] other, BlockAddress[] lacking)
        {
            // A file that cannot be read at the moment may still hold a block that the other file has lost.
            if (lacking.Length == 0 || (!isComplete && own.Length < _sizes.GetValueOrDefault(name)))
            {
                return;
            }

            byte[] patched = [.. own, .. other.AsSpan(Math.Min(own.Length, other.Length))];
            foreach (BlockAddress block in lacking)
            {
                other.AsSpan(block.Offset, block.Length).CopyTo(patched.AsSpan(block.Offset));
            }

            await archive.Files.PutAsync(name, patched, cancellationToken);
            await archive.ReadBackAsync(name, patched, cancellationToken);
            if (isCopyExpected)
            {
                progress.Tell($"repaired {name} from its other copy");
            }
        }
    }

    /// <summary>Returns no bytes if the file is missing or cannot be read.</summary>
    private async Task<byte[]> ReadFileAsync(string name, CancellationToken cancellationToken)
    {
        int length = (int)Math.Min(_sizes.GetValueOrDefault(name), MaxPackBytes);
        try
        {
            return length == 0 ? [] : await archive.Files.ReadAsync(name, 0, length, cancellationToken) ?? [];
        }
        catch (Exception failure) when (BucketArchive.IsReadFailure(failure))
        {
            progress.Tell($"{name} cannot be read: {failure.Message}");
            return [];
        }
    }

    private async Task<BackupRun> SaveLostContentAsync(BackupRun run, CancellationToken cancellationToken)
    {
        RunDraft draft = new(archive, run.Number + 1) { ChecksAll = true };
        int savedCount = 0;
        await foreach (KeyHistory history in new Catalogue(archive, run.Layers).ReadAsync("", cancellationToken))
        {
            SavedVersion[] versions = history.Versions;
            foreach (SavedVersion version in history.Versions.Where(version => version.Until is null))
            {
                if (await IsLostAsync(version, cancellationToken)
                    && await TrySaveAsync(history.Key, version, draft.GetPacks(run, history.Key), cancellationToken) is { } blocks)
                {
                    versions = Array.ConvertAll(
                        versions, entry => entry.Blocks.SequenceEqual(version.Blocks) ? entry with { Blocks = blocks } : entry);
                    savedCount++;
                }
            }

            if (versions != history.Versions)
            {
                await draft.AddAsync(history with { Versions = versions }, cancellationToken);
            }
        }

        if (savedCount == 0)
        {
            return run;
        }

        string summary = $"repaired {savedCount} damaged versions by saving them again";
        run = await draft.CommitAsync(run with { Summary = summary }, cancellationToken);
        progress.Tell(summary);
        return run;
    }

    private async Task<bool> IsLostAsync(SavedVersion version, CancellationToken cancellationToken)
    {
        try
        {
            foreach (BlockAddress block in version.Blocks.Where(block =>
                _suspects.Contains(block.Pack) || block.Offset + block.Length > _sizes.GetValueOrDefault(archive.PackFolder + block.Pack)))
            {
                _ = await archive.ReadBlockAsync(block, cancellationToken);
            }

            return false;
        }
        catch (BackupException lost) when (lost.IsContentLost)
        {
            return true;
        }
    }

    private async Task<BlockAddress[]?> TrySaveAsync(
        string key, SavedVersion version, PackWriter packs, CancellationToken cancellationToken)
    {
        List<BlockAddress> blocks = [];
        bool isSame = await source(
            key, version, async block => blocks.Add(await packs.AddAsync(block, cancellationToken)), cancellationToken);
        return isSame ? [.. blocks] : null;
    }
}
