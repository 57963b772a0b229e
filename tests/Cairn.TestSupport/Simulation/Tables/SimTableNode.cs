using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>A node that serves tables. Each start is a new process with empty caches.</summary>
internal sealed class SimTableNode
{
    private readonly World _world;
    private readonly ITableStore _store;
    private readonly TableOptions _options;
    private readonly IEnumerable<string>? _responding;
    private readonly Func<TableServiceParts, TableServiceParts>? _adjust;
    private TableService _service;
    private int _starts;

    /// <summary>Starts the node. If it is given the IDs of the responding nodes, it acts as a node of the store.</summary>
    public SimTableNode(
        World world, ITableStore store, TableOptions options, IEnumerable<string>? responding = null,
        Func<TableServiceParts, TableServiceParts>? adjust = null)
    {
        _adjust = adjust;
        (_world, _store, _options, _responding) = (world, store, options, responding);
        (Process, _service) = Start();
    }

    public SimProcess Process { get; private set; }

    /// <summary>If set, it collects the failures of background work that would otherwise fail the run.</summary>
    public List<string>? Failures { get; set; }

    public void Restart()
    {
        Process.Kill();
        (Process, _service) = Start();
    }

    public Task<T> RunAsync<T>(Func<TableService, Task<T>> call)
    {
        TableService service = _service;
        return Process.RunAsync(() => call(service));
    }

    public Task RunAsync(Func<TableService, Task> call)
    {
        TableService service = _service;
        return Process.RunAsync(() => call(service));
    }

    /// <summary>The ids and values of all rows of table t.</summary>
    public async Task<List<(string Id, int Value)>> ReadAllAsync() =>
        (await ReadAsync("t")).ConvertAll(row => ((string)row["id"]!, (int)row["value"]!));

    public Task<List<JsonNode>> ReadAsync(string table) => RunAsync(async tables =>
    {
        QueryPage page = await tables.Queries.QueryAsync(
            new($"SELECT * FROM {table}", TableAccess.Full) { Limit = TableLimits.PageRows }, CancellationToken.None);
        return page.Rows.Select(row => JsonNode.Parse(row.Span)!).ToList();
    });

    private (SimProcess, TableService) Start()
    {
        SimProcess process = new(_world, $"{_options.NodeId} start {++_starts}");
        ModelEngine engine = new(_store, process.Entropy)
        {
            ChooseTable = sql => sql.EndsWith("t_rejected", StringComparison.Ordinal) ? "t_rejected" : "t",
        };
        TableServiceParts parts = new(_store, engine, _options, process.Time, process.Entropy, process.Work)
        {
            AskNodesAsync = _responding is { } ids ? _ => Task.FromResult(ids) : null,
        };
        TableService service = new(_adjust?.Invoke(parts) ?? parts);
        service.Events.Failed += (step, failure) =>
        {
            if (Failures is not null && failure is TableException)
            {
                Failures.Add(failure.Message);
            }
            else if (failure is not (TableException { Error: TableError.Unavailable or TableError.Busy or TableError.NotFound }
                or FileGoneException))
            {
                _world.Fail($"{step} failed: {failure.Message}", failure);
            }
        };
        service.Events.Warned += text =>
        {
            if (Failures is null)
            {
                _world.Fail(text);
            }

            Failures?.Add(text);
        };
        service.Start();
        return (process, service);
    }
}
