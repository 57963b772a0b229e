namespace Cairn.Objects.Changes;

/// <summary>Spreads the tasks for one target over the nodes.</summary>
/// <remarks>
/// Rule: a task goes to the node with the fewest tasks in flight. This node wins a tie, so a single task needs no call.
/// Failure: this node repeats every task that fails on another node, so only its own failures are reported. If the task succeeds here,
/// the other node may lack a setting or a route to the target, and it is skipped for a while.
/// Concurrency: any caller.
/// </remarks>
public sealed class DeliveryDispatcher<TRequest, TResponse>(DeliveryPeers peers, DeliveryTopic<TRequest, TResponse> topic)
    where TResponse : class
{
    /// <summary>Limits the requests that a large cluster has in flight to one target.</summary>
    private const int MaxNodes = 16;

    /// <summary>Longer than the timeout of a request, so that a node without a route to the target is idle most of the time.</summary>
    private static readonly TimeSpan SkipTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly NodeLoad _own = new(null);
    private readonly Dictionary<string, NodeLoad> _others = new(StringComparer.Ordinal);

    /// <summary>Returns how many tasks may be in flight on all nodes together.</summary>
    public int GetCapacity(int tasksPerNode)
    {
        lock (_gate)
        {
            return tasksPerNode * Math.Min(MaxNodes, GetUsable().Count());
        }
    }

    /// <summary>Runs a task on some node.</summary>
    /// <param name="describe">Builds the request for another node.</param>
    /// <param name="runHere">Runs the task on this node. It receives the response of a failed attempt on another node, if any.</param>
    /// <param name="stopping">Cancels the task on the other node.</param>
    public async Task<TResponse> RunAsync(Func<TRequest> describe, Func<TResponse?, Task<TResponse>> runHere, CancellationToken stopping)
    {
        NodeLoad chosen;
        lock (_gate)
        {
            chosen = GetUsable().MinBy(static node => node.InFlight)!;
            chosen.InFlight++;
        }

        try
        {
            if (chosen.Name is null)
            {
                return await runHere(null);
            }

            TResponse? response = await peers.TryCallAsync(chosen.Name, topic, describe(), stopping);
            if (response is not null && !topic.HasFailed(response))
            {
                return response;
            }

            response = await runHere(response);
            if (!topic.HasFailed(response))
            {
                lock (_gate)
                {
                    chosen.FailedAt = peers.Time.GetTimestamp();
                }
            }

            return response;
        }
        finally
        {
            lock (_gate)
            {
                chosen.InFlight--;
            }
        }
    }

    private IEnumerable<NodeLoad> GetUsable()
    {
        yield return _own;
        foreach (string name in peers.GetAvailable())
        {
            if (!_others.TryGetValue(name, out NodeLoad? node))
            {
                _others[name] = node = new NodeLoad(name);
            }

            if (node.FailedAt is not { } failedAt || peers.Time.GetElapsedTime(failedAt) >= SkipTime)
            {
                yield return node;
            }
        }
    }

    /// <param name="Name">Null for this node.</param>
    private sealed record NodeLoad(string? Name)
    {
        public int InFlight { get; set; }

        public long? FailedAt { get; set; }
    }
}
