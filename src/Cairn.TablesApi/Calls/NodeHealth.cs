using Cairn.Tables;
using Cairn.Tables.Nodes;
using Cairn.TablesApi.Access;

namespace Cairn.TablesApi.Calls;

/// <summary>Whether this node wants requests for tables.</summary>
/// <remarks>Anybody may ask, so one look at the store answers all who ask within a second.</remarks>
internal sealed class NodeHealth(TableService service)
{
    private static readonly TimeSpan Reuse = TimeSpan.FromSeconds(1);

    /// <summary>Less than the two seconds that HAProxy gives a check.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1.5);

    private readonly Lock _lock = new();
    private volatile bool _isStarted;
    private volatile bool _isLeaving;
    private Task<bool>? _look;
    private long _lookedAt;

    public bool IsLeaving => _isLeaving;

    public void NoteStarted() => _isStarted = true;

    public void Leave() => _isLeaving = true;

    /// <summary>No operation may use a store that has not passed its test.</summary>
    /// <exception cref="TableException">The operation has to wait for that.</exception>
    public void DemandStarted(Operation operation)
    {
        if (!_isStarted && operation is not (Operation.HealthCheck or Operation.GetOpenApi))
        {
            throw new TableException(TableError.Unavailable, "This node waits for its store. Try again; its log tells why.");
        }
    }

    /// <returns>starting, leaving or unreachable; null if the node is healthy.</returns>
    public async Task<string?> FindProblemAsync()
    {
        if (_isLeaving || !_isStarted)
        {
            return _isLeaving ? "leaving" : "starting";
        }

        Task<bool> look;
        lock (_lock)
        {
            if (_look is null || (_look.IsCompleted && TimeProvider.System.GetElapsedTime(_lookedAt) > Reuse))
            {
                (_lookedAt, _look) = (TimeProvider.System.GetTimestamp(), TryAsync(service.PingAsync));
            }

            look = _look;
        }

        return await look ? null : "unreachable";
    }

    /// <returns>Null if the store does not answer.</returns>
    public async Task<(int All, int Running)?> CountNodesAsync()
    {
        IReadOnlyList<TableNode> nodes = [];
        return await TryAsync(async token => nodes = await service.ListNodesAsync(token))
            ? (nodes.Count, nodes.Count(node => node.IsRunning))
            : null;
    }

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
