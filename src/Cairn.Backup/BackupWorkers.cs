namespace Cairn.Backup;

/// <summary>The concurrency limit for work on a backup.</summary>
public static class BackupWorkers
{
    /// <summary>The number of keys that are processed at once. Each holds a block and perhaps a pack in memory.</summary>
    public const int MaxCount = 8;

    public static ParallelOptions InParallel(CancellationToken cancellationToken) => InParallel(MaxCount, cancellationToken);

    public static ParallelOptions InParallel(int count, CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = count, CancellationToken = cancellationToken };
}
