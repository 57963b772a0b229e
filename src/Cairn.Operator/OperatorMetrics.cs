using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Cairn.Operator.Resources;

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
        StringBuilder text = new();
        Describe("leader", "gauge", "Whether this process is the leader.");
        Write("leader", _isLeader ? 1 : 0);
        Describe("resources", "gauge", "Resources by their Ready condition. Only the leader counts them.");
        foreach (ResourceKind kind in kinds)
        {
            bool[] states = [.. _isReady.Where(entry => entry.Key.Kind == kind).Select(entry => entry.Value)];
            Write($"resources{{kind=\"{kind.Name}\",ready=\"true\"}}", states.Count(isReady => isReady));
            Write($"resources{{kind=\"{kind.Name}\",ready=\"false\"}}", states.Count(isReady => !isReady));
        }

        foreach ((string name, string help) in Counters)
        {
            Describe(name, "counter", help);
            foreach (ResourceKind kind in name == SweepFailures ? kinds.Except(ResourceKind.Dependents) : kinds)
            {
                Write($"{name}{{kind=\"{kind.Name}\"}}", _counts.GetValueOrDefault((name, kind)));
            }
        }

        return text.ToString();

        void Describe(string name, string type, string help) => text
            .Append(CultureInfo.InvariantCulture, $"# HELP cairn_operator_{name} {help}\n")
            .Append(CultureInfo.InvariantCulture, $"# TYPE cairn_operator_{name} {type}\n");

        void Write(string series, double value) =>
            text.Append(CultureInfo.InvariantCulture, $"cairn_operator_{series} {value}\n");
    }
}
