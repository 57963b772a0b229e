namespace Cairn.Sql.Execution;

/// <summary>What one worker may use.</summary>
/// <param name="ProcessBytes">The memory of the whole process, which is reserved in the budget.</param>
/// <param name="StatementBytes">DuckDB's memory limit. Larger sorts and joins spill to files.</param>
/// <param name="SpillBytes">The total size of those files.</param>
/// <param name="Threads">DuckDB's threads. Each has buffers of its own.</param>
internal sealed record WorkerLimits(long ProcessBytes, long StatementBytes, long SpillBytes, int Threads)
{
    /// <summary>The runtime and an empty database, and the margin of <see cref="MemoryWatch"/>.</summary>
    private const long BaseBytes = 40 << 20;

    /// <summary>The allowance beside a statement when memory is plentiful.</summary>
    private const long AmpleBaseBytes = 512 << 20;

    /// <summary>A share is divided among workers only if each of them gets this much.</summary>
    private const long MinPartBytes = 256 << 20;

    /// <summary>Two queries and one flush.</summary>
    private const int WantedParts = 3;

    /// <summary>A thread that reads JSON takes 32 MiB for that alone.</summary>
    private const long BytesPerThread = 96 << 20;

    private const int SpillPerMemory = 8;

    /// <summary>A statement with lowered memory spills more, so it keeps the disk space of a statement of the default size.</summary>
    private const long MinLoweredSpillBytes = 8L << 30;

    /// <summary>Whether the kernel may write a core file if the worker crashes.</summary>
    public bool AllowsCoreFile { get; init; }

    /// <summary>Fits a worker into the share. A statement gets less than it wants only if too few workers would fit otherwise.</summary>
    /// <param name="wantedBytes">The most memory that a statement may get.</param>
    /// <param name="shareBytes">The memory of all workers together.</param>
    /// <param name="maxWorkers">How many workers run at once if memory is plentiful.</param>
    /// <param name="processors">The number of processors; null for those of this machine.</param>
    public static WorkerLimits Plan(long wantedBytes, long shareBytes, int maxWorkers, int? processors = null)
    {
        // DuckDB does not count all of its memory, so a process needs at least a quarter more than its statement.
        long needed = BaseBytes + (wantedBytes / 4 * 5), ample = AmpleBaseBytes + (wantedBytes / 2 * 3);
        long part = Math.Min(shareBytes, Math.Max(MinPartBytes, shareBytes / WantedParts));
        if (needed <= Math.Max(part, shareBytes / 2))
        {
            long process = Math.Clamp(shareBytes / maxWorkers, needed, ample);
            return new(process, wantedBytes, wantedBytes * SpillPerMemory, CountThreads(wantedBytes, processors));
        }

        // Nothing here depends on what was wanted, so queries and flushes can use the same processes.
        long statement = Math.Max(0, part - BaseBytes) / 5 * 4;
        long spill = Math.Max(MinLoweredSpillBytes, statement * SpillPerMemory);
        return new(part, statement, spill, CountThreads(statement, processors));
    }

    private static int CountThreads(long statementBytes, int? processors) =>
        (int)Math.Clamp(statementBytes / BytesPerThread, 1, processors ?? Environment.ProcessorCount);
}
