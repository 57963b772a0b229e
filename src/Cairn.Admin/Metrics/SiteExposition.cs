using Cairn.Admin.Sites;
using Cairn.Federation.Reporting;
using Cairn.Federation.Rules;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>Writes the metrics of a site: for each other site under Cairn's names, and summed up under those of rs3gw.</summary>
internal static class SiteExposition
{
    public static void Write(MetricWriter writer, SiteStatus status)
    {
        writer.Write(CairnMetrics.SiteQuorum, status.HasQuorum ? 1 : 0);
        writer.Write(CairnMetrics.SiteProblems, status.Problems.Count);
        WriteEach(CairnMetrics.SiteUp, other => other.State == SiteState.Failed ? 0 : 1);
        WriteEach(CairnMetrics.SitePending, other => other.Pending);
        WriteEach(CairnMetrics.SiteBehind, other => other.Pending is null ? null : other.Behind.TotalSeconds);
        WriteEach(CairnMetrics.SiteLag, other => other.Lag.P95.TotalSeconds);
        WriteEach(CairnMetrics.SiteClock, other => other.ClockLead?.TotalSeconds);
        WriteEach(CairnMetrics.SiteEventsSent, other => other.Counts.EventsSent);
        WriteEach(CairnMetrics.SiteEventsReceived, other => other.Counts.EventsReceived);
        WriteEach(CairnMetrics.SiteBytes, other => other.Counts.BytesSent);
        WriteEach(CairnMetrics.SiteBytesSaved, other => other.Counts.BytesSaved);

        writer.Begin(CairnMetrics.GatewayNodes);
        foreach (SiteState state in Enum.GetValues<SiteState>())
        {
            writer.Add(status.Others.Append(status.Own).Count(site => site.State == state), ("state", SiteReports.NameOf(state)));
        }

        // A site that takes nothing in has no lag to measure, and must not look as if it had none.
        TimeSpan lag = status.Others.Select(other => other.Behind).Append(status.Lag.Average).Max();
        writer.Write(CairnMetrics.GatewayEvents, status.Others.Sum(other => other.Counts.EventsSent));
        writer.Write(CairnMetrics.GatewayLag, lag.TotalSeconds);
        writer.Write(CairnMetrics.GatewayBandwidth, status.Bandwidth.Current);
        writer.Begin(CairnMetrics.GatewayConflicts);
        foreach (ConflictStrategy strategy in Enum.GetValues<ConflictStrategy>())
        {
            writer.Add(status.Conflicts.GetValueOrDefault(strategy), ("strategy", SiteReports.LabelOf(strategy)));
        }

        writer.Write(CairnMetrics.GatewayResolved, status.Conflicts.Values.Sum());

        void WriteEach(MetricFamily family, Func<MemberStatus, double?> read)
        {
            writer.Begin(family);
            foreach (MemberStatus other in status.Others.DistinctBy(other => other.Member.Name).Where(other => read(other) is not null))
            {
                writer.Add(read(other)!.Value, ("site", other.Member.Name));
            }
        }
    }
}
