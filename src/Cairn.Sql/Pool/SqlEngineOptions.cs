using Cairn.Primitives.Memory;
using Cairn.Sql.Execution;

namespace Cairn.Sql.Pool;

public sealed record SqlEngineOptions
{
    /// <summary>The program and arguments that start a worker.</summary>
    public IReadOnlyList<string> WorkerCommand { get; init; } = Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, Environment.GetCommandLineArgs()[0], WorkerProgram.CommandName]
        : [Environment.ProcessPath!, WorkerProgram.CommandName];

    /// <summary>Where cached and temporary files go; null for the system's temporary folder. Nothing there needs to last.</summary>
    public string? Folder { get; init; }

    /// <summary>Where the core files of crashed workers are kept; null if workers must not write any.</summary>
    public string? DumpFolder { get; init; }

    /// <summary>Returns the free and the total bytes of the folder's file system; null to ask the operating system.</summary>
    public Func<(long FreeBytes, long TotalBytes)>? ReadSpace { get; init; }

    /// <summary>The pod's limit, or zero for none. Null unless the folder is in a pod's ephemeral storage.</summary>
    public long? EphemeralLimitBytes { get; init; }

    public long CacheBytes { get; init; } = 4L << 30;

    /// <summary>If this is false, workers get whole files, as they do on a system where they cannot read on demand.</summary>
    public bool ReadsOnDemand { get; init; } = true;

    /// <summary>Receives a sentence for the operator.</summary>
    public Action<string> Warn { get; init; } = static _ => { };

    /// <summary>All workers together stay within its share for queries.</summary>
    public MemoryBudget Budget { get; init; } = MemoryBudget.CreateAmple(TimeProvider.System);

    /// <summary>How long a query waits for memory. Flushes wait longer, because nobody repeats a load or a compaction at once.</summary>
    public TimeSpan MemoryWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The most for one statement; a small budget lowers it. Larger sorts and joins spill to the folder.</summary>
    public long MemoryBytes { get; init; } = 1L << 30;

    public TimeSpan QueryTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Queries that run at once if memory allows. Two more workers write Parquet.</summary>
    public int Workers { get; init; } = Math.Clamp(Environment.ProcessorCount / 2, 2, 8);
}
