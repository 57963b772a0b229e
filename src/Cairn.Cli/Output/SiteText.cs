using System.Globalization;
using Cairn.Client.Admin.Sites;

namespace Cairn.Cli.Output;

/// <summary>Sites and conflicts for people.</summary>
internal static class SiteText
{
    public static void Write(FederationStatus status, SiteList sites, ReplicationReport replication, TextWriter output)
    {
        output.WriteLine(
            $"{SafeText.Of(status.NodeId)} is {status.State}; the federation is {status.Status}. "
            + $"Mode {status.ReplicationMode}: a write needs {status.WriteQuorum} of {status.TotalNodes} sites.");
        output.WriteLine();
        TextTable table = new(
            "SITE", "STATE", "REGION", "ADDRESS", "WAITING", "BEHIND", "LAG P95", "SENT", "COMPLETE UNTIL", "LAST RESYNC", "ID");
        foreach ((SiteReport site, DestinationReport? to) in sites.Nodes.Zip(replication.Destinations.Prepend(null)))
        {
            table.Add(
                SafeText.Of(site.NodeId),
                site.State,
                site.Region.Length == 0 ? "-" : SafeText.Of(site.Region),
                SafeText.Of(site.Address),
                to is null ? "-" : to.Pending?.ToString("N0", CultureInfo.InvariantCulture) ?? "everything",
                Seconds(to?.BehindMs),
                Seconds(to?.Lag.P95Ms),
                to is null ? "-" : ByteSize.Format(to.BytesSent),
                Time(to?.CompleteUntil),
                to?.ComparedSoFar is { } seen
                    ? string.Create(CultureInfo.InvariantCulture, $"running, {seen:N0} so far")
                    : Time(to?.LastCompared),
                site.Id);
        }

        table.Write(output);
        foreach (string problem in status.Problems)
        {
            output.WriteLine($"! {SafeText.Of(problem)}");
        }

        foreach (string note in status.Notes ?? [])
        {
            output.WriteLine($"Note: {SafeText.Of(note)}");
        }
    }

    public static void Write(ConflictList list, TextWriter output)
    {
        if (list.Conflicts.Count == 0)
        {
            output.WriteLine("The conflict log is empty.");
            return;
        }

        TextTable table = new("OBJECT", "REASON", "KEPT", "SIZE", "CURRENT", "ID");
        foreach (ConflictReport conflict in list.Conflicts)
        {
            table.Add(
                SafeText.Of($"{conflict.Bucket}/{conflict.Key}"),
                conflict.Reason,
                Describe(conflict.Kept),
                ByteSize.Format(conflict.Kept.Size),
                conflict.Current is { } current ? Describe(current) : "none",
                conflict.Kept.Id);
        }

        table.Write(output);
    }

    private static string Describe(WriteReport write) => $"{SafeText.Of(write.Site)} {Time(write.Time)}";

    private static string Time(DateTimeOffset? time) => time?.ToString("u", CultureInfo.InvariantCulture) ?? "-";

    private static string Seconds(double? ms) =>
        ms is { } known ? string.Create(CultureInfo.InvariantCulture, $"{known / 1000:F1} s") : "-";
}
