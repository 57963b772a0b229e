using System.Globalization;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Tracing;
using Cairn.Objects.Usage;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>Writes a reading under Cairn's own names.</summary>
/// <remarks>Invariant: what is not known has no value, and never a zero that looks like one.</remarks>
public static class CairnExposition
{
    public static void Write(MetricWriter writer, MetricReading reading)
    {
        writer.Begin(CairnMetrics.Version);
        writer.Add(1, ("version", reading.Own?.Version ?? ""));
        WriteRequests(writer, reading.Requests);
        WriteQuorum(writer, reading);
        WriteLayout(writer, reading.Cluster.Layout);
        WriteNodes(writer, reading.Cluster.Nodes);
        WriteDrives(writer, reading);
        WriteBuckets(writer, CairnMetrics.BucketBytes, reading, totals => totals.Bytes);
        WriteBuckets(writer, CairnMetrics.BucketObjects, reading, totals => totals.Objects);
        WriteBuckets(writer, CairnMetrics.BucketVersions, reading, totals => totals.Versions);
        WriteHealing(writer, reading);
        WriteJobs(writer, reading.Own?.Jobs ?? []);
        writer.Write(CairnMetrics.QueuedAudit, reading.QueuedAuditBytes);
        WriteCertificates(writer, ("clients", reading.CertificateEnd), ("nodes", reading.ClusterCertificateEnd));
        WriteProcess(writer, reading.Process);
        writer.Write(CairnMetrics.MachineBusy, reading.Machine?.BusySeconds);
        writer.Write(CairnMetrics.MachineIdle, reading.Machine?.IdleSeconds);
        writer.Write(CairnMetrics.MachineMemory, reading.Machine?.MemoryBytes);
        writer.Write(CairnMetrics.MachineAvailable, reading.Machine?.AvailableBytes);
        LimitExposition.Write(writer, reading.Allowances);
        writer.Begin(CairnMetrics.Exhausted);
        foreach (string resource in reading.Shortages.Where(found => found.IsExhausted).Select(found => found.Resource).Distinct())
        {
            writer.Add(1, ("resource", resource));
        }

        if (reading.Verdict is { } verdict)
        {
            VerdictExposition.Write(writer, verdict);
        }

        if (reading.Memory is { } memory)
        {
            MemoryExposition.Write(writer, memory);
        }

        if (reading.Backup is { } backup)
        {
            BackupExposition.Write(writer, backup);
        }

        reading.Targets.Write(writer);
        if (reading.Site is { } site)
        {
            SiteExposition.Write(writer, site);
        }
    }

    private static void WriteRequests(MetricWriter writer, RequestMeter requests)
    {
        OperationCounters[] used = [.. requests.Operations.Where(operation => operation.IsUsed)];
        writer.Begin(CairnMetrics.Requests);
        foreach (OperationCounters operation in used)
        {
            foreach (RequestOutcome outcome in Enum.GetValues<RequestOutcome>())
            {
                // Hardly any operation ends in all ways. The good one is there from the start, so that rates can be compared.
                if (operation.EndedIn(outcome) is var count && (count > 0 || outcome == RequestOutcome.Ok))
                {
                    writer.Add(
                        count,
                        ("api", operation.Api),
                        ("operation", operation.Operation),
                        ("status", RequestOutcomes.ClassOf(outcome)),
                        ("outcome", RequestOutcomes.NameOf(outcome)));
                }
            }
        }

        writer.Write(CairnMetrics.RequestsInFlight, requests.InFlight);
        WriteHistogram(writer, CairnMetrics.RequestSeconds, used, operation => operation.Duration);
        WriteHistogram(writer, CairnMetrics.FirstByteSeconds, used, operation => operation.FirstByte);
        WriteBytes(writer, CairnMetrics.Received, used, operation => operation.Received);
        WriteBytes(writer, CairnMetrics.Sent, used, operation => operation.Sent);
    }

    private static void WriteHistogram(
        MetricWriter writer, MetricFamily family, OperationCounters[] used, Func<OperationCounters, HistogramReading> read)
    {
        writer.Begin(family);
        foreach (OperationCounters operation in used)
        {
            writer.Add(read(operation), ("api", operation.Api), ("operation", operation.Operation));
        }
    }

    private static void WriteBytes(MetricWriter writer, MetricFamily family, OperationCounters[] used, Func<OperationCounters, long> read)
    {
        writer.Begin(family);
        foreach (OperationCounters operation in used)
        {
            writer.Add(read(operation), ("api", operation.Api), ("operation", operation.Operation));
        }
    }

    private static void WriteQuorum(MetricWriter writer, MetricReading reading)
    {
        writer.Write(CairnMetrics.Ready, Flag(reading.Readiness.IsReady));
        writer.Begin(CairnMetrics.Condition);
        foreach (string code in reading.Readiness.Reasons.Select(reason => reason.Code).Distinct())
        {
            writer.Add(1, ("code", code));
        }

        writer.Write(CairnMetrics.CanRead, Flag(reading.Quorum.CanRead));
        writer.Write(CairnMetrics.CanWrite, Flag(reading.Quorum.CanWrite));
        writer.Write(CairnMetrics.Partitions, reading.Quorum.Partitions);
        writer.Write(CairnMetrics.UnreadablePartitions, reading.Quorum.Unreadable);
        writer.Write(CairnMetrics.UnwritablePartitions, reading.Quorum.Unwritable);
        writer.Write(CairnMetrics.ReadQuorum, reading.Quorum.ReadQuorum);
        writer.Write(CairnMetrics.WriteQuorum, reading.Quorum.WriteQuorum);
        writer.Write(CairnMetrics.AbsentDrives, reading.Quorum.AbsentDrives);
    }

    private static void WriteLayout(MetricWriter writer, LayoutStatus layout)
    {
        writer.Write(CairnMetrics.LayoutEpoch, layout.Epoch);
        writer.Write(CairnMetrics.LayoutWidth, layout.Width);
        writer.Begin(CairnMetrics.LayoutParity);
        writer.Add(CodeChangeReports.GetStandardParity(layout), ("class", "STANDARD"));
        writer.Add(CodeChangeReports.GetReducedParity(layout), ("class", "REDUCED_REDUNDANCY"));
        CodeChangeExposition.Write(writer, layout);
    }

    private static void WriteNodes(MetricWriter writer, IReadOnlyList<NodeStatus> nodes)
    {
        WriteNodes(writer, CairnMetrics.NodeOnline, nodes, node => Flag(node.State == "active"));
        WriteNodes(writer, CairnMetrics.NodeClock, nodes, node => node.ClockDeviationSeconds);
        WriteNodes(writer, CairnMetrics.NodeRoundTrip, nodes, node => node.RoundTripMs / 1_000);
        WriteNodes(writer, CairnMetrics.NodeProbes, nodes, node => node.Probes);
        WriteNodes(writer, CairnMetrics.NodeLostProbes, nodes, node => node.LostProbes);
    }

    private static void WriteNodes(
        MetricWriter writer, MetricFamily family, IReadOnlyList<NodeStatus> nodes, Func<NodeStatus, double?> read)
    {
        writer.Begin(family);
        foreach (NodeStatus node in nodes)
        {
            if (read(node) is { } value)
            {
                writer.Add(value, ("node", node.Name));
            }
        }
    }

    private static void WriteDrives(MetricWriter writer, MetricReading reading)
    {
        writer.Begin(CairnMetrics.DiskUsage);
        foreach (DriveStatus drive in reading.Own?.Drives ?? [])
        {
            if (drive is { UsedBytes: { } used, FreeBytes: { } free } && used + free > 0)
            {
                writer.Add(100.0 * used / (used + free), ("node", reading.Node), ("drive", drive.Id));
            }
        }

        writer.Begin(CairnMetrics.DriveState);
        foreach ((NodeStatus node, DriveStatus drive) in reading.Drives)
        {
            writer.Add(1, ("node", node.Name), ("drive", drive.Id), ("path", drive.Path ?? ""), ("state", drive.State));
        }

        CapacityReport capacity = reading.ComputeCapacity(default);
        writer.Write(CairnMetrics.CapacityUsed, capacity.RawUsed);
        writer.Write(CairnMetrics.CapacityFree, capacity.Raw - capacity.RawUsed);
        WriteDrives(writer, CairnMetrics.DriveUsed, reading, drive => drive.UsedBytes);
        WriteDrives(writer, CairnMetrics.DriveFree, reading, drive => drive.FreeBytes);
        WriteDrives(writer, CairnMetrics.DriveFull, reading, drive => Flag(drive.IsFull));
        WriteDrives(writer, CairnMetrics.DriveAside, reading, drive => Flag(drive.Aside is not null));
        WriteDrives(writer, CairnMetrics.DriveHealing, reading, drive => Flag(drive.Healing != "idle"));
        WriteDrives(writer, CairnMetrics.DriveProgress, reading, drive => drive.HealProgress);
        WriteDrives(writer, CairnMetrics.DriveUnhealed, reading, drive => drive.HealFailures);
        WriteDrives(writer, CairnMetrics.DriveReads, reading, drive => reading.CallsOf(drive).Reads);
        WriteDrives(writer, CairnMetrics.DriveWrites, reading, drive => reading.CallsOf(drive).Writes);
        WriteDrives(writer, CairnMetrics.DriveWaited, reading, drive => reading.CallsOf(drive).Waited.TotalSeconds);
        WriteDrives(writer, CairnMetrics.DriveErrors, reading, drive => reading.CallsOf(drive).Errors);
    }

    private static void WriteDrives(MetricWriter writer, MetricFamily family, MetricReading reading, Func<DriveStatus, double?> read)
    {
        writer.Begin(family);
        foreach ((NodeStatus node, DriveStatus drive) in reading.Drives)
        {
            if (read(drive) is { } value)
            {
                writer.Add(value, ("node", node.Name), ("drive", drive.Id), ("path", drive.Path ?? ""));
            }
        }
    }

    private static void WriteBuckets(MetricWriter writer, MetricFamily family, MetricReading reading, Func<UsageTotals, long> read)
    {
        writer.Begin(family);
        foreach ((string bucket, UsageTotals totals) in reading.CountedBuckets)
        {
            writer.Add(read(totals), ("bucket", bucket));
        }
    }

    private static void WriteHealing(MetricWriter writer, MetricReading reading)
    {
        writer.Write(CairnMetrics.Whole, Flag(reading.Healing.IsWhole));
        writer.Write(CairnMetrics.QueuedRepairs, reading.Healing.QueuedRepairs);
        writer.Write(CairnMetrics.Repaired, reading.Healing.Repaired);
        writer.Write(CairnMetrics.Healed, reading.Healing.Drives.Sum(drive => drive.HealedBytes));
    }

    private static void WriteJobs(MetricWriter writer, IReadOnlyList<JobReport> jobs)
    {
        // Several pieces of work may have one name, and values must differ in their labels.
        IGrouping<(string Name, string Drive), JobReport>[] named = [.. jobs.GroupBy(job => (job.Name, job.Drive ?? ""))];
        WriteJobs(writer, CairnMetrics.JobRunning, named, job => Flag(job.Any(one => one.State == "running")));
        WriteJobs(writer, CairnMetrics.JobFailing, named, job => Flag(job.Any(one => one.State == "failing")));
        WriteJobs(writer, CairnMetrics.JobSetAside, named, job => job.Sum(one => one.SetAside));
    }

    private static void WriteJobs(
        MetricWriter writer,
        MetricFamily family,
        IGrouping<(string Name, string Drive), JobReport>[] jobs,
        Func<IEnumerable<JobReport>, double> read)
    {
        writer.Begin(family);
        foreach (IGrouping<(string Name, string Drive), JobReport> job in jobs)
        {
            writer.Add(read(job), ("job_name", job.Key.Name), ("drive", job.Key.Drive));
        }
    }

    private static void WriteCertificates(MetricWriter writer, params ReadOnlySpan<(string Use, DateTimeOffset? End)> certificates)
    {
        writer.Begin(CairnMetrics.CertificateEnd);
        foreach ((string use, DateTimeOffset? end) in certificates)
        {
            if (end is { } known)
            {
                writer.Add(known.ToUnixTimeSeconds(), ("use", use));
            }
        }
    }

    private static void WriteProcess(MetricWriter writer, ProcessReading process)
    {
        writer.Write(CairnMetrics.Started, process.Started.ToUnixTimeMilliseconds() / 1_000.0);
        writer.Write(CairnMetrics.Processor, process.ProcessorTime.TotalSeconds);
        writer.Write(CairnMetrics.Resident, process.ResidentBytes);
        writer.Write(CairnMetrics.OpenFiles, process.OpenFiles);
        writer.Write(CairnMetrics.Threads, process.Threads);
        writer.Write(CairnMetrics.Managed, process.ManagedBytes);
        writer.Write(CairnMetrics.Allocated, process.AllocatedBytes);
        writer.Write(CairnMetrics.LinkSent, process.LinkSentBytes);
        writer.Write(CairnMetrics.LinkReceived, process.LinkReceivedBytes);
        writer.Begin(CairnMetrics.Collections);
        for (int generation = 0; generation < process.Collections.Count; generation++)
        {
            writer.Add(process.Collections[generation], ("generation", generation.ToString(CultureInfo.InvariantCulture)));
        }
    }

    private static double Flag(bool isSo) => isSo ? 1 : 0;
}
