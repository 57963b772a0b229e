using System.Text.Json;
using Cairn.Client.Admin.Sites;
using Cairn.Federation.Reporting;
using Cairn.Federation.Running;

namespace Cairn.Admin.Sites;

/// <summary>Turns the status of a site into the documents of the API.</summary>
internal static class SiteReports
{
    public static string NameOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    /// <summary>As rs3gw names strategies.</summary>
    public static string LabelOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());

    public static FederationStatus DescribeStatus(Site site, DateTimeOffset now)
    {
        SiteStatus status = site.GetStatus();
        MemberStatus[] all = [status.Own, .. status.Others];
        int healthy = all.Count(one => one.State == SiteState.Active);
        string[] problems =
        [
            .. status.Problems,
            .. status.Others.Where(
                other => other.Problem is { } problem && !status.Problems.Any(told => told.EndsWith(problem, StringComparison.Ordinal)))
                .Select(other => $"Site {other.Member.Name}: {other.Problem}"),
        ];
        return new FederationStatus
        {
            Enabled = true,
            NodeId = status.Own.Member.Name,
            State = NameOf(status.Own.State),
            Status = !status.HasQuorum ? "critical" : healthy < all.Length || problems.Length > 0 ? "degraded" : "healthy",
            TotalNodes = all.Length,
            HealthyNodes = healthy,
            FailedNodes = all.Count(one => one.State == SiteState.Failed),
            ReplicationMode = NameOf(status.Mode),
            ReplicationFactor = site.Options.Factor,
            WriteQuorum = status.WriteQuorum,
            HasQuorum = status.HasQuorum,
            Problems = problems,
            Notes = status.Notes,
            Clashes = [.. status.Others.SelectMany(other => other.Clashes).Distinct()],
            Version = site.Options.Version,
            Timestamp = now,
        };
    }

    public static SiteList DescribeSites(SiteStatus status) =>
        new([.. status.Others.Prepend(status.Own).Select(Describe)], status.Others.Count + 1);

    public static ReplicationReport DescribeReplication(Site site)
    {
        SiteStatus status = site.GetStatus();
        long conflicts = status.Conflicts.Values.Sum();
        return new ReplicationReport(
            NameOf(status.Mode),
            site.Options.Factor,
            Describe(status.Lag),
            new BandwidthReport(status.Bandwidth.Limit, status.Bandwidth.Current, status.Bandwidth.Peak),
            new ConflictCounts(conflicts, conflicts, status.Conflicts.ToDictionary(found => LabelOf(found.Key), found => found.Value)),
            [
                .. status.Others.Select(other => new DestinationReport(other.Member.Name, NameOf(other.Breaker), Describe(other.Lag))
                {
                    Pending = other.Pending,
                    BehindMs = Milliseconds(other.Behind),
                    QueuedBytes = other.QueuedBytes,
                    CompleteUntil = other.Complete,
                    EventsReplicated = other.Counts.EventsSent,
                    EventsReceived = other.Counts.EventsReceived,
                    BytesSent = other.Counts.BytesSent,
                    BytesSaved = other.Counts.BytesSaved,
                    ComparedSoFar = other.Comparing?.Seen,
                    LastCompared = other.Compared,
                    LastError = other.Problem,
                }),
            ]);
    }

    private static SiteReport Describe(MemberStatus site) =>
        new(site.Member.Name, $"{site.Member.Id:x16}", string.Join(',', site.Member.Addresses), NameOf(site.State))
        {
            Region = site.Member.Region,
            Priority = site.Member.Priority,
            Version = site.Version,
            LastSeen = site.LastSeen,
            RttMs = site.RoundTrip is { } trip ? Milliseconds(trip) : null,
            ClockSkewMs = site.ClockLead is { } lead ? Milliseconds(lead) : null,
        };

    private static LagReport Describe(ReplicationLag lag) => new(Milliseconds(lag.Average), Milliseconds(lag.Max), Milliseconds(lag.P95));

    private static double Milliseconds(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);
}
