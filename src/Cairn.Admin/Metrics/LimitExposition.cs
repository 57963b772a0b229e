using Cairn.Security.Limits;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>Writes the metrics of rate limits. They name no access key, because metrics can be public.</summary>
internal static class LimitExposition
{
    public static void Write(MetricWriter writer, IReadOnlyList<Allowance> allowances)
    {
        WriteSums(CairnMetrics.LimitRefused, allowance => allowance.Refused);
        WriteSums(CairnMetrics.LimitDelay, allowance => allowance.Delay.TotalSeconds);

        void WriteSums(MetricFamily family, Func<Allowance, double> value)
        {
            writer.Begin(family);
            foreach (var group in allowances.GroupBy(allowance => (allowance.Rule.Account, allowance.Rule.Scope)))
            {
                writer.Add(group.Sum(value), ("account", group.Key.Account), ("scope", group.Key.Scope.ToString().ToLowerInvariant()));
            }
        }
    }
}
