using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Whether all is well, for people.</summary>
internal static class VerdictText
{
    /// <summary>The verdict in one sentence.</summary>
    public static string Summarize(VerdictReport verdict) => verdict.Code switch
    {
        "well" when verdict.ParityShards == 0 => "The store works, but it keeps one copy of each object: one lost drive loses data.",
        "well" when verdict.Advice.Count > 0 => "The store is healthy, but there are warnings.",
        "well" => "All is well.",
        "degraded" when verdict.Safety is { ReducedReads: null } =>
            $"The store is degraded. {DescribeReads(verdict.Safety)}",
        "degraded" => "Objects can be read and written, but the store is degraded.",
        "unknown" => "The health of a part of the store is unknown.",
        "serviceFailing" => "Objects can be read and written, but tables, replication, events or backups are failing.",
        "noRedundancy" => $"The store works, but one lost {FindWeakUnit(verdict.Safety)} loses data.",
        "resourceExhausted" => "A node has run out of a resource and is refusing some work.",
        "writesAtRisk" => $"If one more drive fails, writes to {Count(verdict.PartitionsAtRisk, verdict)} will stop.",
        "keyMissing" => "Some encrypted objects cannot be read, because a master key is missing.",
        "writesFail" => $"Writes to {Count(verdict.PartitionsWithoutWrites, verdict)} are refused. "
            + (verdict.Advice.Any(advice => advice is { Code: "driveFull", Urgency: "bad" }) ? "Drives are full. " : "")
            + DescribeReads(verdict.Safety),
        "siteQuorumLost" => "Writes are refused, because too few of the other sites are connected.",
        "readsFail" => $"{Count(verdict.PartitionsWithoutReads, verdict)} cannot be read: too few drives are responding.",
        "dataLost" => "Some data cannot be rebuilt.",
        _ => $"Not healthy: {SafeText.Of(verdict.Code)}.",
    };

    public static void Write(VerdictReport verdict, TextWriter output)
    {
        output.WriteLine(Summarize(verdict));
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{verdict.SpareShards} of {verdict.ParityShards} redundant shards are available for the least protected data."));
        if (verdict.Safety is { } safety)
        {
            Write(safety, verdict.DrivesOnOneDevice is null ? "a drive" : "a shared disk", output);
        }

        if (verdict.DrivesOnOneDevice is { } shared)
        {
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{shared} drives share one disk and would fail together."));
        }

        if (verdict.Backup is { } backup)
        {
            string age = backup.AgeSeconds is { } seconds ? $" The latest successful run began {FormatAge(seconds)} ago." : "";
            output.WriteLine($"Backup: {SafeText.Of(backup.State)}.{age}");
        }

        if (verdict.Missing.Count > 0)
        {
            output.WriteLine($"Not included: {string.Join(", ", verdict.Missing)} (unreachable).");
        }

        foreach (Advice advice in verdict.Advice)
        {
            string deadline = advice.Deadline is { } end ? string.Create(CultureInfo.InvariantCulture, $" (by {end:yyyy-MM-dd})") : "";
            output.WriteLine($"{advice.Urgency}: {SafeText.Of(advice.Subject)}: {SafeText.Of(advice.Message)}{deadline}");
        }
    }

    private static string DescribeReads(SafetyReport? safety) => safety switch
    {
        null => "This node's release does not report whether all reads work.",
        { Reads: null } => "Some reads may fail.",
        { ReducedReads: null } => "Reads of REDUCED_REDUNDANCY objects may fail; other reads work.",
        _ => "All reads still work.",
    };

    private static void Write(SafetyReport safety, string weakest, TextWriter output)
    {
        output.WriteLine($"Reads {Describe(safety.Reads, safety, weakest)}.");
        if (safety.ReducedReads != safety.Reads)
        {
            output.WriteLine($"Reads of REDUCED_REDUNDANCY objects {Describe(safety.ReducedReads, safety, weakest)}.");
        }

        output.WriteLine($"Writes {Describe(safety.Writes, safety, weakest)}.");
        if (safety.SpareVoters is { } voters && voters < safety.Reads?.Nodes)
        {
            string failure = voters == 0 ? "one more node fails" : $"{voters + 1} more nodes fail";
            output.WriteLine($"If {failure}, no other node can start, because a start needs a majority of the voters.");
        }

        foreach (ZoneReport zone in safety.ByZone ?? [])
        {
            output.WriteLine(Describe(zone));
        }

        if (safety.Accepts is { Standard: false, Deletes: true })
        {
            output.WriteLine("Deletes work.");
        }

        if (safety.Accepts is { Standard: true, ReducedRedundancy: false })
        {
            output.WriteLine("Writes of REDUCED_REDUNDANCY objects may fail now.");
        }

        if (safety.Accepts is { Standard: true, Encrypted: false })
        {
            output.WriteLine("Writes with server-side encryption may fail, because a node has no master key.");
        }
    }

    private static string Describe(ZoneReport zone)
    {
        string name = zone.Name.Length > 0 ? $"Zone {SafeText.Of(zone.Name)}" : "The group of nodes without a zone";
        string effect = zone switch
        {
            { ReadsSurvive: true, WritesSurvive: true } => "can be lost without stopping reads or writes",
            { ReadsSurvive: true } => "is needed for writes, but not for reads",
            { WritesSurvive: true } => "may be needed for reads, but not for writes",
            _ => "is needed for reads and writes",
        };
        return $"{name} {effect}.{(zone.LimitsCapacity ? " It limits the capacity, because it fills up first." : "")}";
    }

    private static string Describe(FailureMargin? margin, SafetyReport safety, string weakest)
    {
        if (margin is null)
        {
            return "may fail now";
        }

        if (margin is { Drives: 0, Nodes: 0 })
        {
            return $"do not survive the loss of {weakest}";
        }

        List<string> units = margin.Drives == 0 ? [] : [Counts.Of(margin.Drives, "drive")];
        if (safety.Nodes > 1)
        {
            units.Add(Counts.Of(margin.Nodes, "node"));
        }

        if (safety.Zones > 1)
        {
            units.Add(Counts.Of(margin.Zones, "zone"));
        }

        return $"survive the loss of {string.Join(", or ", units)}"
            + (margin.Drives == 0 ? $", but not of {weakest}" : "");
    }

    private static string FindWeakUnit(SafetyReport? safety) => safety switch
    {
        { Reads: { Drives: > 0, Nodes: 0 }, Nodes: > 1 } => "node",
        { Reads.Drives: > 0 } or { Reads.Nodes: > 0 } => "zone",
        _ => "drive",
    };

    private static string FormatAge(double seconds) => TimeSpan.FromSeconds(seconds) switch
    {
        { Days: > 0 } age => $"{age.Days} d {age.Hours} h",
        { Hours: > 0 } age => $"{age.Hours} h {age.Minutes} min",
        { Minutes: > 0 } age => $"{age.Minutes} min {age.Seconds} s",
        var age => $"{age.Seconds} s",
    };

    private static string Count(int partitions, VerdictReport verdict) =>
        string.Create(CultureInfo.InvariantCulture, $"{partitions} of {verdict.Partitions} partitions");
}
