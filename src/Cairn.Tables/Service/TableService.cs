using Cairn.Primitives.Jobs;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Definitions;
using Cairn.Tables.Flushing;
using Cairn.Tables.IcebergRest;
using Cairn.Tables.Inventory;
using Cairn.Tables.Log;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Nodes;
using Cairn.Tables.Queries;
using Cairn.Tables.Statements;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;
using Cairn.Tables.Transactions;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Service;

/// <summary>Serves the tables of one bucket on one node. All protocols reach tables through this class.</summary>
/// <remarks>
/// Concurrency: any caller, and any number of nodes on the same bucket. Nodes share nothing but the store.
/// Failure: methods throw TableException. After Unavailable or a cancellation, a change may or may not have taken effect.
/// See: docs/design/tables.md.
/// </remarks>
public sealed class TableService : IAsyncDisposable
{
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BackupPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);

    private readonly TableCore _core;
    private readonly Flusher _flusher;
    private readonly RowIds _ids;
    private readonly NodeRegistry _nodes;
    private readonly LogWatch _watch;
    private readonly TableMaintenance _maintenance;
    private readonly BackgroundWork _background;
    private readonly SourceSupervisor _sources;

    public TableService(TableServiceParts parts)
    {
        _core = new TableCore(parts);
        _flusher = new Flusher(_core);
        _nodes = _core.Nodes;
        _background = new BackgroundWork(parts.Work, failure => Events.OnFailed("Background work", failure));
        _watch = new LogWatch(_core, _flusher, _nodes, _background);
        _ids = new RowIds(parts);
        QueryPlanner planner = new(_core);
        Definitions = new TableDefinitions(_core, _flusher);
        Writes = new TableWrites(_core, _watch, _ids);
        Loads = new TableLoads(_core, _flusher, _ids);
        Changes = new TableChanges(_core, planner, _flusher, _ids);
        Queries = CreateQueries(_core, _flusher);
        Backups = new TableBackups(_core, _flusher);
        Restores = new TableRestores(_core, _flusher, Backups);
        Iceberg = new IcebergCatalog(_core, _flusher, planner);
        _maintenance = new TableMaintenance(_core, _nodes, Backups, _flusher);
        SourceParts sourceParts = new(_core, _flusher, _watch, Writes);
        _sources = new SourceSupervisor(sourceParts, _background);
        Sources = new TableSources(sourceParts, _sources);
    }

    public TableDefinitions Definitions { get; }

    public TableWrites Writes { get; }

    public TableLoads Loads { get; }

    public TableSources Sources { get; }

    public TableQueries Queries { get; }

    public TableChanges Changes { get; }

    public TableBackups Backups { get; }

    public TableRestores Restores { get; }

    public IcebergCatalog Iceberg { get; }

    public TableEvents Events => _core.Events;

    public LogBacklog Backlog => _watch.Backlog;

    /// <summary>The tables whose flush or maintenance keeps failing on this node.</summary>
    public IReadOnlyList<StuckTable> Stuck => _core.Stuck.List();

    public InventoryFiles Inventories => _core.Inventories;

    /// <summary>Creates a writer for the inventory and the journal of one bucket. Its merges end with this service.</summary>
    public InventoryWriter CreateInventoryWriter(string id) => new(_core.Parts, _core.Parts.Engine, Inventories, _background, id);

    /// <summary>
    /// Creates the state of a connection that has transactions and temporary tables. It writes nothing yet.
    /// </summary>
    public TableSession OpenSession()
    {
        TableDrafts drafts = new(_core, _flusher.FlushAllAsync);
        TableCore own = new(_core, drafts);
        DraftCommit commit = new(_core, _flusher, drafts.Copied);
        return new TableSession(own, CreateQueries(own, new Flusher(own)), Queries, commit);
    }

    /// <summary>Starts the background jobs. They write nothing until a table exists, and nothing into a copy.</summary>
    public void Start()
    {
        TableOptions options = _core.Parts.Options;
        TimeSpan backupPause = options.BackupInterval < BackupPause ? options.BackupInterval.Value : BackupPause;
        _maintenance.WatchCommits(_background);
        StartPeriodic(TableJobs.Announce, "Announcing this node", NodeRegistry.Interval, _nodes.AnnounceAsync);
        StartJob(TableJobs.Flush, PolicyOf("Listing the log", FailurePause) with { WaitAsync = _watch.WaitAsync }, _watch.StepAsync);
        StartPeriodic(TableJobs.Maintenance, "Maintenance", options.MaintenanceInterval, MaintainAsync);
        StartPeriodic(TableJobs.Backup, "The backup", backupPause, BackUpAsync);
        if (_core.Parts.Sources is not null)
        {
            StartJob(TableJobs.Sources, PolicyOf("Reading the Kafka sources", FailurePause), _sources.StepAsync);
        }
    }

    /// <inheritdoc cref="TableEnvironment.ReserveAsync"/>
    public ValueTask<MemoryLease> ReserveAsync(long bytes, CancellationToken cancellationToken) =>
        _core.Parts.ReserveAsync(bytes, cancellationToken);

    /// <summary>Checks that a third-party store honors conditional writes, and fails with Invalid if it does not.</summary>
    public Task CheckStoreAsync(CancellationToken cancellationToken) => StoreCheck.RunAsync(_core.Parts, cancellationToken);

    /// <summary>Checks that the store responds, with one cheap read.</summary>
    public Task PingAsync(CancellationToken cancellationToken) => _core.Store.ReadAsync(StoreKeys.Roots + "ping", cancellationToken);

    /// <summary>Returns whether the bucket is a copy, whose tables rest until a client writes to one of them.</summary>
    public Task<bool> IsCopyAsync(CancellationToken cancellationToken) => _core.Home.IsCopyAsync(cancellationToken);

    public Task<IReadOnlyList<TableNode>> ListNodesAsync(CancellationToken cancellationToken) => _nodes.ListAsync(cancellationToken);

    /// <summary>Returns once every row that was acknowledged before the call is in Parquet, where other engines see it.</summary>
    public Task FlushAsync(string table, CancellationToken cancellationToken) =>
        _flusher.FlushAllAsync(TableName.Parse(table), cancellationToken);

    /// <summary>Compacts immediately. In Cairn's own tables, it merges all small files of each day.</summary>
    /// <returns>The number of files that were replaced.</returns>
    public Task<int> CompactAsync(string table, CancellationToken cancellationToken) =>
        TableCore.PlanAsync(() => _maintenance.CompactAsync(TableName.Parse(table), cancellationToken));

    /// <summary>Stops the background jobs. Rows that are still in the log stay there, and any node can flush them.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await _background.DisposeAsync().AsTask().EndsWithinAsync(StopLimit, _core.Time);
            await _nodes.LeaveAsync().EndsWithinAsync(StopLimit, _core.Time);
        }
        catch (TableException)
        {
            // The other nodes will notice that this node no longer announces itself.
        }
    }

    private TableQueries CreateQueries(TableCore core, Flusher flusher)
    {
        QueryPlanner planner = new(core);
        TableChanges changes = new(core, planner, flusher, _ids);
        CommandRunner commands = new(core, planner, changes, new(core, flusher), new(core, flusher), new(core, flusher));
        return new TableQueries(core, planner, commands);
    }

    private async Task MaintainAsync(CancellationToken cancellationToken)
    {
        await _core.Staged.RenewAsync(cancellationToken);
        bool isCopy = await _core.Home.IsCopyAsync(cancellationToken);
        if (!isCopy && _nodes.MayMaintain())
        {
            await _maintenance.RunAsync(cancellationToken);
        }
        else if (!isCopy || _core.Home.HasStoredResults)
        {
            await ResultPages.SweepAsync(_core.Parts, cancellationToken);
        }
    }

    private async Task BackUpAsync(CancellationToken cancellationToken)
    {
        if (_nodes.Owns(StoreKeys.Backups) && _nodes.MayMaintain() && !await _core.Home.IsCopyAsync(cancellationToken))
        {
            await Backups.KeepAsync(_nodes.CanAskAll, cancellationToken);
        }
    }

    private void StartPeriodic(string name, string activity, TimeSpan period, Func<CancellationToken, Task> step) =>
        StartJob(name, PolicyOf(activity, period > FailurePause ? period : FailurePause), async stopping =>
        {
            await step(stopping);
            return period;
        });

    private void StartJob(string name, JobPolicy policy, Func<CancellationToken, ValueTask<TimeSpan?>> step) =>
        _background.Start(stopping => _core.Parts.Jobs.RunAsync(name, policy, step, stopping));

    /// <summary>Failures go to Events, because tables have their own log messages, metrics and health check.</summary>
    private JobPolicy PolicyOf(string activity, TimeSpan retryDelay) => new()
    {
        RetryDelay = _ => retryDelay,
        Report = failure =>
        {
            if (failure is not null)
            {
                Events.OnFailed(activity, failure);
            }
        },
    };
}
