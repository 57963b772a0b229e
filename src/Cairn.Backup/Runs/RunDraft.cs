using Cairn.Backup.Format;

namespace Cairn.Backup.Runs;

/// <summary>What has been written for a run that is not committed yet.</summary>
/// <remarks>Failure: until the commit no run names these files. They stay until the next pruning.</remarks>
public sealed class RunDraft(BucketArchive archive, long number)
{
    /// <summary>If the target spoils one block in ten, this many samples show it in 29 runs of 30.</summary>
    private const int SampleCount = 32;

    private readonly LayerWriter _layer = new(archive, number);
    private readonly List<BlockAddress> _samples = [];
    private readonly string _ownPacks = BucketArchive.FormatNumber(number);
    private readonly PackWriter _copiedPacks = new(archive, number) { WritesCopies = true };
    private long _blockCount;

    public PackWriter Packs { get; } = new(archive, number);

    /// <summary>All new blocks are read back before the commit, and not only samples.</summary>
    public bool ChecksAll { get; init; }

    /// <summary>Chooses the packs for the content of a key.</summary>
    public PackWriter GetPacks(BackupRun run, string key) => run.IsCopied(key) ? _copiedPacks : Packs;

    /// <summary>Adds a history, in the order of the keys.</summary>
    public Task AddAsync(KeyHistory history, CancellationToken cancellationToken)
    {
        // Reservoir sampling (Vitter's algorithm R) gives each new block the same chance.
        foreach (BlockAddress block in history.Versions.SelectMany(version => version.Blocks)
            .Where(block => block.Pack.StartsWith(_ownPacks, StringComparison.Ordinal)))
        {
            if (_blockCount++ < SampleCount || ChecksAll)
            {
                _samples.Add(block);
            }
            else if (Random.Shared.NextInt64(_blockCount) is < SampleCount and var slot)
            {
                _samples[(int)slot] = block;
            }
        }

        return _layer.AddAsync(history, cancellationToken);
    }

    /// <summary>Restores the samples, puts the new layer on top of the run's layers, and commits the run.</summary>
    public async Task<BackupRun> CommitAsync(BackupRun run, CancellationToken cancellationToken)
    {
        await Packs.FinishAsync(cancellationToken);
        await _copiedPacks.FinishAsync(cancellationToken);
        await Parallel.ForEachAsync(
            _samples,
            BackupWorkers.InParallel(archive.MaxWorkers, cancellationToken),
            async (block, token) => await archive.ReadBlockAsync(block, token));
        CatalogueLayer[] layers = [.. run.Layers, .. await _layer.FinishAsync(cancellationToken)];
        run = run with { Number = number, Layers = await Catalogue.CompactAsync(archive, layers, number, cancellationToken) };
        await archive.CommitAsync(run, cancellationToken);
        return run with { SourceCopy = null };
    }
}
