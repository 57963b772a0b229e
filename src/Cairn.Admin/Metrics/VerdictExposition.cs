using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>Writes the verdict as metrics.</summary>
internal static class VerdictExposition
{
    public static void Write(MetricWriter writer, VerdictReport verdict)
    {
        writer.Begin(CairnMetrics.Verdict);
        foreach (string code in ClusterVerdict.Codes)
        {
            writer.Add(code == verdict.Code ? 1 : 0, ("code", code));
        }

        SafetyReport safety = verdict.Safety!;
        writer.Begin(CairnMetrics.Margin);
        WriteMargin(writer, "read", safety.Reads);
        WriteMargin(writer, "read_reduced_redundancy", safety.ReducedReads);
        WriteMargin(writer, "write", safety.Writes);

        writer.Begin(CairnMetrics.WritesAccepted);
        writer.Add(safety.Accepts.Standard ? 1 : 0, ("kind", "standard"));
        writer.Add(safety.Accepts.ReducedRedundancy ? 1 : 0, ("kind", "reduced_redundancy"));
        writer.Add(safety.Accepts.Encrypted ? 1 : 0, ("kind", "encrypted"));
        writer.Add(safety.Accepts.Deletes ? 1 : 0, ("kind", "delete"));
        if (safety.CanDecrypt is { } canDecrypt)
        {
            writer.Write(CairnMetrics.CanDecrypt, canDecrypt ? 1 : 0);
        }

        if (safety.ByZone is { } zones)
        {
            WriteZones(writer, zones);
        }
    }

    private static void WriteZones(MetricWriter writer, IReadOnlyList<ZoneReport> zones)
    {
        writer.Begin(CairnMetrics.ZoneLossSurvived);
        foreach (ZoneReport zone in zones)
        {
            writer.Add(zone.ReadsSurvive ? 1 : 0, ("zone", zone.Name), ("operation", "read"));
            writer.Add(zone.WritesSurvive ? 1 : 0, ("zone", zone.Name), ("operation", "write"));
        }

        writer.Begin(CairnMetrics.ZoneLimitsCapacity);
        foreach (ZoneReport zone in zones)
        {
            writer.Add(zone.LimitsCapacity ? 1 : 0, ("zone", zone.Name));
        }
    }

    private static void WriteMargin(MetricWriter writer, string operation, FailureMargin? margin)
    {
        writer.Add(margin?.Drives ?? -1, ("operation", operation), ("unit", "drive"));
        writer.Add(margin?.Nodes ?? -1, ("operation", operation), ("unit", "node"));
        writer.Add(margin?.Zones ?? -1, ("operation", operation), ("unit", "zone"));
    }
}
