using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;
using Cairn.Tables;
using Cairn.Tables.Nodes;
using Cairn.Tables.Service;
using Cairn.TablesApi.Access;

namespace Cairn.TablesApi.Calls;

/// <summary>Whether this node wants requests for tables.</summary>
/// <remarks>Anybody may ask, so one look at the store answers all who ask within a second.</remarks>
internal sealed class NodeHealth(TableService service, NodeResources resources)
{
    private static readonly TimeSpan Reuse = TimeSpan.FromSeconds(1);

    /// <summary>Then a check gets the last verdict: HAProxy waits two seconds, and a busy store must not take all nodes out.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(0.5);

    /// <summary>A store that is silent for this long counts as unreachable.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    private readonly Lock _lock = new();
    private volatile bool _isStarted;
    private volatile bool _isLeaving;
    private volatile bool _isReachable = true;
    private Task? _look;
    private long _lookedAt;

    public bool IsLeaving => _isLeaving;

    /// <summary>Why this node never serves tables; null if it does.</summary>
    public string? Obstacle { get; init; }

    public void NoteStarted() => _isStarted = true;

    public void Leave() => _isLeaving = true;

    public IReadOnlyList<ResourceShortage> FindShortages() => resources.FindShortages();

    /// <summary>No operation may use a store that has not passed its test.</summary>
    /// <exception cref="TableException">The operation has to wait for that.</exception>
    public void DemandStarted(Operation operation)
    {
        if (!_isStarted && operation is not (Operation.HealthCheck or Operation.GetOpenApi))
        {
            throw new TableException(
                TableError.Unavailable,
                Obstacle ?? "This node is waiting for its store to become available. Try again, or see the node's log.");
        }
    }

    /// <returns>starting, leaving or unreachable; null if the node is healthy.</returns>
    public async Task<string?> FindProblemAsync()
    {
        if (_isLeaving || !_isStarted)
        {
            return _isLeaving ? "leaving" : "starting";
        }

        Task look;
        lock (_lock)
        {
            if (_look is null || (_look.IsCompleted && TimeProvider.System.GetElapsedTime(_lookedAt) > Reuse))
            {
                (_lookedAt, _look) = (TimeProvider.System.GetTimestamp(), LookAsync());
            }

            look = _look;
        }

        await Task.WhenAny(look).EndsWithinAsync(AnswerTime, TimeProvider.System);
        return _isReachable ? null : "unreachable";
    }

    /// <returns>Null if the store does not answer.</returns>
    public async Task<(int All, int Running)?> CountNodesAsync()
    {
        IReadOnlyList<TableNode> nodes = [];
        return await TryAsync(async token => nodes = await service.ListNodesAsync(token))
            ? (nodes.Count, nodes.Count(node => node.IsRunning))
            : null;
    }

    private async Task LookAsync() => _isReachable = await TryAsync(service.PingAsync);

    private static async Task<bool> TryAsync(Func<CancellationToken, Task> call)
    {
        using CancellationTokenSource limit = new(Patience);
        try
        {
            await call(limit.Token);
            return true;
        }
        catch (Exception failure) when (failure is TableException or OperationCanceledException)
        {
            return false;
        }
    }
}
