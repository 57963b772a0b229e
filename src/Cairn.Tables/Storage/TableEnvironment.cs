using Cairn.Primitives;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Tables.Storage;

/// <summary>The store, the clock and the limits that all parts of the table service use.</summary>
public record TableEnvironment(ITableStore Store, TableOptions Options, TimeProvider Time, IEntropy Entropy, IWorkScheduler Work)
{
    private static readonly TimeSpan MemoryWait = TimeSpan.FromSeconds(5);

    /// <summary>The memory budget of the process.</summary>
    public MemoryBudget Memory { get; init; } = MemoryBudget.CreateAmple(Time);

    /// <summary>The list in which the background jobs run. On a node of a store, this is the store's list.</summary>
    public JobList Jobs { get; init; } = new(Time, NullLogger.Instance);

    /// <summary>Returns the IDs of the store's nodes that serve tables now. Null in a process that is not a node of the store.</summary>
    public Func<CancellationToken, Task<IEnumerable<string>>>? AskNodesAsync { get; init; }

    /// <summary>Returns an ID that no copy of the bucket has. It is empty if the store reports none.</summary>
    public Func<CancellationToken, Task<string>> IdentifyBucketAsync { get; init; } = static _ => Task.FromResult("bucket");

    /// <summary>Returns a secret that is not in the bucket. Only nodes with equal secrets share results.</summary>
    public Func<byte[]> GetCacheSecret { get; init; } = static () => [];

    /// <summary>The memory that the engine has for a flush or a compaction.</summary>
    public long WriterBytes { get; init; } = TableLimits.WriterBytes;

    /// <summary>Takes the description of a feature that earlier releases lack. Says why it cannot be used yet; null if it can.</summary>
    public Func<string, CancellationToken, ValueTask<string?>> AllowWiderTablesAsync { get; init; } = static (_, _) => default;

    /// <summary>The same check for views, NOT NULL columns and IDs that are not text.</summary>
    public Func<string, CancellationToken, ValueTask<string?>> AllowSqlDefinitionsAsync { get; init; } = static (_, _) => default;

    /// <summary>The same check for the entries of the catalog that need wire version 19.</summary>
    public Func<string, CancellationToken, ValueTask<string?>> AllowFullCatalogAsync { get; init; } = static (_, _) => default;

    /// <summary>The same check for the tables and views that need wire version 22.</summary>
    public Func<string, CancellationToken, ValueTask<string?>> AllowPostgresTablesAsync { get; init; } = static (_, _) => default;

    /// <summary>The same check for the defaults, the log and the retention of exact tables.</summary>
    public Func<string, CancellationToken, ValueTask<string?>> AllowFullExactTablesAsync { get; init; } =
        static (_, _) => default;

    /// <summary>The same check for the fences of purges and of stalled writes, which every node must respect.</summary>
    public Func<string, CancellationToken, ValueTask<string?>> AllowFencesAsync { get; init; } = static (_, _) => default;

    /// <summary>The same check for the mappings of Kafka sources.</summary>
    public Func<string, CancellationToken, ValueTask<string?>> AllowMappingsAsync { get; init; } = static (_, _) => default;

    /// <summary>Null where tables are only read.</summary>
    internal TableHome? Home { get; init; }

    /// <summary>Reserves memory for a large body or result, and waits briefly for it.</summary>
    /// <exception cref="TableException">Unavailable: other requests have it.</exception>
    public async ValueTask<MemoryLease> ReserveAsync(long bytes, CancellationToken cancellationToken) =>
        await Memory.LargeRequests.TryReserveAsync(bytes, MemoryWait, cancellationToken) ?? throw new TableException(
            TableError.Unavailable, "The node has too little free memory for this request. Nothing was changed; try again in a moment.");

    /// <exception cref="TableException">Invalid: a node does not know the feature yet.</exception>
    internal Task RequireFullCatalogAsync(string feature, CancellationToken cancellationToken) =>
        RequireAsync(AllowFullCatalogAsync(feature, cancellationToken));

    /// <inheritdoc cref="RequireFullCatalogAsync"/>
    internal Task RequirePostgresTablesAsync(string feature, CancellationToken cancellationToken) =>
        RequireAsync(AllowPostgresTablesAsync(feature, cancellationToken));

    /// <inheritdoc cref="RequireFullCatalogAsync"/>
    internal Task RequireFullExactTablesAsync(string feature, CancellationToken cancellationToken) =>
        RequireAsync(AllowFullExactTablesAsync(feature, cancellationToken));

    /// <inheritdoc cref="RequireFullCatalogAsync"/>
    internal Task RequirePurgeAsync(CancellationToken cancellationToken) => RequireAsync(AllowFencesAsync("PURGE", cancellationToken));

    /// <inheritdoc cref="RequireFullCatalogAsync"/>
    internal Task RequireMappingsAsync(CancellationToken cancellationToken) =>
        RequireAsync(AllowMappingsAsync("the mapping of a source", cancellationToken));

    /// <summary>The size of a job whose rows pass through both the heap and a worker.</summary>
    /// <param name="full">Its bytes or cells when memory is plentiful.</param>
    internal long ScaleJob(long full) => Math.Min(Memory.ScaleCache(full), (long)(full * ((double)WriterBytes / TableLimits.WriterBytes)));

    private static async Task RequireAsync(ValueTask<string?> check)
    {
        if (await check is { } obstacle)
        {
            throw TableException.Invalid(SqlCondition.NotInPrerequisiteState, obstacle);
        }
    }
}
