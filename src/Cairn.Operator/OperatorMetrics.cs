using System.Collections.Concurrent;
using Cairn.Operator.Resources;
using Cairn.Telemetry.Metrics;

namespace Cairn.Operator;

/// <summary>The metrics of one operator process, in the text format of Prometheus.</summary>
/// <remarks>Invariants: no label names a resource, because the metrics are served without authentication.</remarks>
internal sealed class OperatorMetrics(IReadOnlyList<ResourceKind> kinds)
{
    public const string Passes = "passes_total";
    public const string PassFailures = "pass_failures_total";
    public const string PassSeconds = "pass_seconds_total";
    public const string WatchFailures = "watch_failures_total";
    public const string SweepFailures = "sweep_failures_total";

    private static readonly (string Name, string Help)[] Counters =
    [
        (Passes, "Passes over resources."),
        (PassFailures, "Passes that failed and will be repeated."),
        (PassSeconds, "The time spent in passes."),
        (WatchFailures, "Watches of the API server that failed."),
        (SweepFailures, "Failed checks of a store for the keys and roles of deleted resources."),
    ];

    private readonly ConcurrentDictionary<(string Name, ResourceKind Kind), double> _counts = [];
    private readonly ConcurrentDictionary<ResourceKey, bool> _isReady = [];
    private volatile bool _isLeader;

    public void SetLeader(bool isLeader)
    {
        _isLeader = isLeader;
        _isReady.Clear();
    }

    public void Add(string counter, ResourceKind kind, double amount = 1) =>
        _counts.AddOrUpdate((counter, kind), amount, (_, sum) => sum + amount);

    public void Observe(Resource resource) => _isReady[resource.Key] = resource.IsReady;

    public void Forget(ResourceKey key) => _isReady.TryRemove(key, out _);

    public string Render()
    {
        MetricText text = new();
        Describe("leader", MetricKind.Gauge, "Whether this process is the leader.");
        text.Add(_isLeader ? 1 : 0);
        Describe("resources", MetricKind.Gauge, "Resources by their Ready condition. Only the leader counts them.");
        foreach (ResourceKind kind in kinds)
        {
            bool[] states = [.. _isReady.Where(entry => entry.Key.Kind == kind).Select(entry => entry.Value)];
            text.Add(states.Count(isReady => isReady), ("kind", kind.Name), ("ready", "true"));
            text.Add(states.Count(isReady => !isReady), ("kind", kind.Name), ("ready", "false"));
        }

        foreach ((string name, string help) in Counters)
        {
            Describe(name, MetricKind.Counter, help);
            foreach (ResourceKind kind in name == SweepFailures ? kinds.Except(ResourceKind.Dependents) : kinds)
            {
                text.Add(_counts.GetValueOrDefault((name, kind)), ("kind", kind.Name));
            }
        }

        return text.ToString();

        void Describe(string name, MetricKind kind, string help) =>
            text.Begin(new MetricFamily($"cairn_operator_{name}", kind, help));
    }
}
