using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Definitions;
using Cairn.Tables.Folding;
using Cairn.Tables.IcebergRest;
using Cairn.Tables.Log;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Nodes;
using Cairn.Tables.Queries;
using Cairn.Tables.Storage;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Service;

/// <summary>The tables of one bucket, as one node serves them. The only way from protocols to tables.</summary>
/// <remarks>
/// Concurrency: any caller, and any number of nodes on the same bucket. Nodes share nothing but the store.
/// Failure: a TableException. After Unavailable or a cancellation, a change may or may not have taken effect.
/// See: docs/design/tables.md.
/// </remarks>
public sealed class TableService : IAsyncDisposable
{
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BackupPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);

    private readonly TableCore _core;
    private readonly Folder _folder;
    private readonly NodeRegistry _nodes;
    private readonly LogWatch _watch;
    private readonly TableMaintenance _maintenance;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _loops = [];

    public TableService(TableServiceParts parts)
    {
        _core = new TableCore(parts);
        _folder = new Folder(_core);
        _nodes = new NodeRegistry(parts);
        _watch = new LogWatch(_core, _folder, _nodes);
        RowIds ids = new(parts);
        QueryPlanner planner = new(_core);
        Definitions = new TableDefinitions(_core, _folder);
        Writes = new TableWrites(_core, _watch, ids);
        Loads = new TableLoads(_core, _folder, ids);
        Changes = new TableChanges(_core, planner, _folder, ids);
        Queries = new TableQueries(_core, planner, Changes);
        Backups = new TableBackups(_core, _folder);
        Restores = new TableRestores(_core, _folder, Backups);
        Iceberg = new IcebergCatalog(_core, _folder);
        _maintenance = new TableMaintenance(_core, _nodes, Backups);
    }

    public TableDefinitions Definitions { get; }

    public TableWrites Writes { get; }

    public TableLoads Loads { get; }

    public TableQueries Queries { get; }

    public TableChanges Changes { get; }

    public TableBackups Backups { get; }

    public TableRestores Restores { get; }

    public IcebergCatalog Iceberg { get; }

    public TableEvents Events => _core.Events;

    public LogBacklog Backlog => _watch.Backlog;

    /// <summary>Begins the background work. It writes nothing while there is no table.</summary>
    public void Start()
    {
        TableOptions options = _core.Parts.Options;
        Repeat("Announcing this node", NodeRegistry.Interval, _nodes.AnnounceAsync);
        Repeat("Listing the log", TimeSpan.Zero, _watch.StepAsync);
        Repeat("Maintenance", options.MaintenanceInterval, stop => _nodes.MayMaintain() ? _maintenance.RunAsync(stop) : Task.CompletedTask);
        Repeat("The backup", options.BackupInterval < BackupPause ? options.BackupInterval.Value : BackupPause, stop =>
            _nodes.Owns(StoreKeys.Backups) && _nodes.MayMaintain() ? Backups.KeepAsync(stop) : Task.CompletedTask);
    }

    /// <inheritdoc cref="TableEnvironment.ReserveAsync"/>
    public ValueTask<MemoryLease> ReserveAsync(long bytes, CancellationToken cancellationToken) =>
        _core.Parts.ReserveAsync(bytes, cancellationToken);

    /// <summary>Tests that a foreign store honours conditions: Invalid if it does not.</summary>
    public Task CheckStoreAsync(CancellationToken cancellationToken) => StoreCheck.RunAsync(_core.Parts, cancellationToken);

    /// <summary>One cheap read of the store.</summary>
    public Task PingAsync(CancellationToken cancellationToken) => _core.Store.ReadAsync(StoreKeys.Roots + "ping", cancellationToken);

    public Task<IReadOnlyList<TableNode>> ListNodesAsync(CancellationToken cancellationToken) => _nodes.ListAsync(cancellationToken);

    /// <summary>Returns once every row that was acknowledged before the call is in Parquet, where other engines see it.</summary>
    public Task FoldAsync(string table, CancellationToken cancellationToken) =>
        _folder.FoldAllAsync(TableName.Parse(table), cancellationToken);

    /// <summary>Does now what maintenance would compact next.</summary>
    /// <returns>The number of files that were replaced.</returns>
    public Task<int> CompactAsync(string table, CancellationToken cancellationToken) => TableCore.PlanAsync(async () =>
        await _maintenance.CompactAsync(
            (await _core.Names.ReadAsync(TableName.Parse(table), cancellationToken)).RequireManaged(), cancellationToken));

    /// <summary>Ends the background work. Rows in the log stay there, for any node to fold.</summary>
    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        try
        {
            await Task.WhenAll(_loops).EndsWithinAsync(StopLimit, _core.Time);
            await _nodes.LeaveAsync().EndsWithinAsync(StopLimit, _core.Time);
        }
        catch (TableException)
        {
            // The other nodes notice the silence.
        }
    }

    private void Repeat(string name, TimeSpan pause, Func<CancellationToken, Task> step)
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _loops.Add(ended.Task);
        _core.Parts.Work.Start(async () =>
        {
            for (TimeSpan wait = TimeSpan.Zero; !_stop.IsCancellationRequested;)
            {
                try
                {
                    await Task.Delay(wait, _core.Time, _stop.Token);
                    await step(_stop.Token);
                    wait = pause;
                }
                catch (Exception failure)
                {
                    wait = pause > FailurePause ? pause : FailurePause;
                    if (!_stop.IsCancellationRequested)
                    {
                        Events.OnFailed(name, failure);
                    }
                }
            }

            ended.SetResult();
        });
    }
}
