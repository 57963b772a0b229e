using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects.Usage;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>What Cairn knows of the metrics that MinIO has, for dashboards and alerts that were made for it.</summary>
/// <remarks>
/// Invariant: a metric of which Cairn knows nothing is left out, never a zero. Requests are those of the answering node; MinIO answers
/// for all nodes, so each node has to be asked here.
/// </remarks>
internal static class MinioMetrics
{
    public const string ClusterCollection = "cluster";
    public const string NodeCollection = "node";
    public const string BucketCollection = "bucket";
    public const string ResourceCollection = "resource";

    private const string Health = "cluster/health";
    private const string ErasureSet = "cluster/erasure-set";
    private const string Config = "cluster/config";
    private const string Requests = "api/requests";
    private const string Drive = "system/drive";
    private const string Process = "system/process";
    private const string Internode = "system/network/internode";
    private const string StoreUsage = "cluster/usage/objects";
    private const string BucketsUsage = "cluster/usage/buckets";

    private static readonly string[] InBoth =
        ["minio_node_process_", "minio_node_file_descriptor_", "minio_s3_", "minio_software_", "minio_cluster_nodes_"];

    /// <summary>The collections of version 3 that have something in them.</summary>
    public static IReadOnlyList<string> Collections { get; } =
        [Requests, Drive, Process, Internode, Health, ErasureSet, Config, StoreUsage, BucketsUsage];

    public static IReadOnlyList<MinioMetric> All { get; } =
        [.. OfCluster(), .. OfErasureSet(), .. OfRequests(), .. OfDrives(), .. OfProcess(), .. OfUsage()];

    /// <summary>Writes one collection of version 2.</summary>
    public static void WriteSecond(MetricText text, MetricReading reading, string collection)
    {
        foreach (MinioMetric metric in All)
        {
            if (metric.Second is (var own, var name)
                && (own == collection || (collection is ClusterCollection or NodeCollection && IsInBoth(name))))
            {
                Write(text, reading, metric, name);
            }
        }
    }

    /// <summary>Writes the collections of version 3 at and below a path; the empty path stands for all.</summary>
    public static void WriteThird(MetricText text, MetricReading reading, string path)
    {
        foreach (MinioMetric metric in All)
        {
            if (metric.Third is (var own, var name)
                && (path.Length == 0 || own == path || own.StartsWith(path + "/", StringComparison.Ordinal)))
            {
                Write(text, reading, metric, name);
            }
        }
    }

    /// <summary>MinIO serves these for the cluster and for the node.</summary>
    private static bool IsInBoth(string name) => InBoth.Any(start => name.StartsWith(start, StringComparison.Ordinal));

    private static void Write(MetricText text, MetricReading reading, MinioMetric metric, string name)
    {
        text.Begin(new MetricFamily(name, metric.Kind, metric.Help));
        metric.Write(text, reading);
    }

    private static MinioMetric[] OfCluster() =>
    [
        OfHealth("nodes_online", "Online nodes.", reading => reading.Cluster.Nodes.Count(IsOnline)),
        OfHealth("nodes_offline", "Offline nodes.", reading => reading.Cluster.Nodes.Count(node => !IsOnline(node))),
        OfHealth("drives_online", "Online drives.", reading => reading.Quorum.Drives - reading.Quorum.AbsentDrives),
        OfHealth("drives_offline", "Drives that are not responding or do not accept writes.", reading => reading.Quorum.AbsentDrives),
        OfHealth("drives", "Drives in the layout.", reading => reading.Quorum.Drives),
        OfCapacity("raw_total", "Size of all drives.", TotalBytes),
        OfCapacity("raw_free", "Free bytes of all drives.", FreeBytes),
        OfCapacity("usable_total", "Size of all drives, excluding parity.", reading => TotalBytes(reading) * DataShare(reading)),
        OfCapacity("usable_free", "Free bytes of all drives, excluding parity.", reading => FreeBytes(reading) * DataShare(reading)),
        OfQuorum("health_status", "overall_health", "1 if all partitions accept writes.", reading => reading.Quorum.CanWrite ? 1 : 0),
        OfQuorum("write_quorum", "overall_write_quorum", "Number of drives that must respond to a write.", reading =>
            reading.Quorum.WriteQuorum),
        Gauge("Number of shards that an object can lose and still be readable.", reading =>
            CodeChangeReports.GetStandardParity(reading.Cluster.Layout)) with
        {
            Third = (Config, "minio_cluster_config_standard_parity"),
        },
        Gauge("Number of shards that a REDUCED_REDUNDANCY object can lose.", reading =>
            CodeChangeReports.GetReducedParity(reading.Cluster.Layout)) with
        {
            Third = (Config, "minio_cluster_config_rrs_parity"),
        },
        new(MetricKind.Gauge, "The Cairn version.", static (text, reading) =>
            text.Add(1, ("server", reading.Node), ("version", reading.Own?.Version ?? "")))
        {
            Second = (ClusterCollection, "minio_software_version_info"),
        },
    ];

    /// <summary>The weakest partition stands for MinIO's one erasure set, so that its alerts on the quorum fire when they should.</summary>
    private static MinioMetric[] OfErasureSet() =>
    [
        OfSet("online_drives", "online_drives_count", "Lowest number of online drives in any partition.", reading =>
            reading.Quorum.FewestDrives),
        OfSet("healing_drives", "healing_drives_count", "Drives that are being rebuilt.", reading =>
            reading.Drives.Count(pair => pair.Drive.Healing == "rebuilding")),
        OfSet("read_quorum", "read_quorum", "Number of drives that must respond to a read.", reading => reading.Quorum.ReadQuorum),
        OfSet("write_quorum", "write_quorum", "Number of drives that must respond to a write.", reading => reading.Quorum.WriteQuorum),
        OfSet("status", "health", "1 if all partitions accept writes.", reading => reading.Quorum.CanWrite ? 1 : 0),
        OfSet(null, "read_health", "1 if all partitions can be read.", reading => reading.Quorum.CanRead ? 1 : 0),
        OfSet(null, "write_health", "1 if all partitions accept writes.", reading => reading.Quorum.CanWrite ? 1 : 0),
        OfSet(null, "read_tolerance", "Number of drives that can fail without making reads fail.", reading =>
            reading.Quorum.ReadTolerance),
        OfSet(null, "write_tolerance", "Number of drives that can fail without making writes fail.", reading =>
            reading.Quorum.WriteTolerance),
    ];

    private static MinioMetric OfSet(string? second, string third, string help, Func<MetricReading, int> read) =>
        new(MetricKind.Gauge, help, (text, reading) =>
            text.Add(read(reading), ("server", reading.Node), ("pool", "0"), ("set", "0"), ("pool_id", "0"), ("set_id", "0")))
        {
            Second = second is null ? null : (ClusterCollection, "minio_cluster_health_erasure_set_" + second),
            Third = (ErasureSet, "minio_cluster_erasure_set_" + third),
        };

    private static MinioMetric[] OfRequests() =>
    [
        OfOperations("total", "Finished requests.", operation => operation.Ended),
        OfOperations(
            "errors_total", "Requests that failed.", operation => operation.EndedInClass("4xx") + operation.EndedInClass("5xx")),
        OfOperations("4xx_errors_total", "Requests that failed with a client error.", operation => operation.EndedInClass("4xx")),
        OfOperations("5xx_errors_total", "Requests that failed with a server error.", operation => operation.EndedInClass("5xx")),
        Gauge("Requests in progress.", reading => reading.Requests.InFlight) with
        {
            Second = (ClusterCollection, "minio_s3_requests_inflight_total"),
            Third = (Requests, "minio_api_requests_inflight_total"),
        },
        new(MetricKind.Gauge, "Requests by time to the first byte of the response.", WriteFirstBytes)
        {
            Second = (ClusterCollection, "minio_s3_requests_ttfb_seconds_distribution"),
            Third = (Requests, "minio_api_requests_ttfb_seconds_distribution"),
        },
        OfTraffic("received", "Bytes received in request bodies.", operation => operation.Received),
        OfTraffic("sent", "Bytes sent in response bodies.", operation => operation.Sent),
    ];

    private static MinioMetric[] OfDrives() =>
    [
        OfDrive("total", "Size of a drive.", drive => drive.UsedBytes + drive.FreeBytes),
        OfDrive("used", "Used bytes of a drive.", drive => drive.UsedBytes),
        OfDrive("free", "Free bytes of a drive.", drive => drive.FreeBytes),
        new(MetricKind.Gauge, "1 if a drive is online.", (text, reading) =>
            WriteDrives(text, reading, drive => drive.State is "online" or "recovering" ? 1 : 0))
        {
            Third = (Drive, "minio_system_drive_health"),
        },
    ];

    private static MinioMetric[] OfProcess() =>
    [
        OfProcess(
            MetricKind.Counter, "CPU time used by the process.", "cpu_total_seconds", "cpu_total_seconds",
            reading => reading.Process.ProcessorTime.TotalSeconds),
        OfProcess(
            MetricKind.Gauge, "Resident memory of the process.", "resident_memory_bytes", "resident_memory_bytes",
            reading => reading.Process.ResidentBytes),
        OfProcess(
            MetricKind.Gauge, "Start time of the process, as Unix time in seconds.", "starttime_seconds", "start_time_seconds",
            reading => reading.Process.Started.ToUnixTimeSeconds()),
        OfProcess(
            MetricKind.Gauge, "Uptime of the process.", "uptime_seconds", "uptime_seconds",
            reading => (DateTimeOffset.UtcNow - reading.Process.Started).TotalSeconds),
        Gauge("Open files and sockets.", reading => reading.Process.OpenFiles) with
        {
            Second = (NodeCollection, "minio_node_file_descriptor_open_total"),
            Third = (Process, "minio_system_process_file_descriptor_open_total"),
        },
        OfLinks("sent", "sent", "Bytes sent to other nodes.", reading => reading.Process.LinkSentBytes),
        OfLinks("received", "recv", "Bytes received from other nodes.", reading => reading.Process.LinkReceivedBytes),
    ];

    private static MinioMetric[] OfUsage() =>
    [
        .. OfUsage("total_bytes", "total_bytes", "Size of all versions.", totals => totals.Bytes),
        .. OfUsage("object_total", "objects_count", "Current objects.", totals => totals.Objects),
        .. OfUsage("version_total", "versions_count", "Versions, including delete markers.", totals => totals.Entries),
        .. OfUsage("deletemarker_total", "delete_markers_count", "Delete markers.", totals => totals.DeleteMarkers),
        Gauge("Buckets.", reading => reading.Buckets?.Count) with
        {
            Second = (ClusterCollection, "minio_cluster_bucket_total"),
            Third = (StoreUsage, "minio_cluster_usage_objects_buckets_count"),
        },
    ];

    /// <summary>One figure for the whole store, and for each bucket.</summary>
    private static MinioMetric[] OfUsage(string second, string third, string help, Func<UsageTotals, long> read) =>
    [
        Gauge(help, reading => reading.Stored is { } totals ? read(totals) : null) with
        {
            Second = (ClusterCollection, "minio_cluster_usage_" + second),
            Third = (StoreUsage, "minio_cluster_usage_objects_" + third.Replace("objects_", "", StringComparison.Ordinal)),
        },
        new(MetricKind.Gauge, help, (text, reading) =>
        {
            foreach ((string bucket, UsageTotals totals) in reading.CountedBuckets)
            {
                text.Add(read(totals), ("server", reading.Node), ("bucket", bucket));
            }
        })
        {
            Second = (BucketCollection, "minio_bucket_usage_" + second),
            Third = (BucketsUsage, "minio_cluster_usage_buckets_" + third),
        },
    ];

    private static bool IsOnline(NodeStatus node) => node.State == "active";

    private static double? TotalBytes(MetricReading reading) => reading.ComputeCapacity(default).Raw;

    private static double? FreeBytes(MetricReading reading) => TotalBytes(reading) - reading.ComputeCapacity(default).RawUsed;

    private static double DataShare(MetricReading reading) => CodeChangeReports.GetDataShare(reading.Cluster.Layout);

    private static MinioMetric Gauge(string help, Func<MetricReading, double?> read) => new(MetricKind.Gauge, help, (text, reading) =>
    {
        if (read(reading) is { } value)
        {
            text.Add(value, ("server", reading.Node));
        }
    });

    // Version 2 calls one drive's state by the singular, and a number a total.
    private static MinioMetric OfHealth(string name, string help, Func<MetricReading, double?> read) => Gauge(help, read) with
    {
        Second = (ClusterCollection, $"minio_cluster_{name.Replace("drives", "drive", StringComparison.Ordinal)}_total"),
        Third = (Health, $"minio_cluster_health_{name}_count"),
    };

    private static MinioMetric OfCapacity(string name, string help, Func<MetricReading, double?> read) => Gauge(help, read) with
    {
        Second = (ClusterCollection, $"minio_cluster_capacity_{name}_bytes"),
        Third = (Health, $"minio_cluster_health_capacity_{name}_bytes"),
    };

    private static MinioMetric OfQuorum(string second, string third, string help, Func<MetricReading, double?> read) =>
        Gauge(help, read) with
        {
            Second = (ClusterCollection, "minio_cluster_" + second),
            Third = (ErasureSet, "minio_cluster_erasure_set_" + third),
        };

    private static MinioMetric OfOperations(string name, string help, Func<OperationCounters, long> read) =>
        new(MetricKind.Counter, help, (text, reading) =>
        {
            foreach (OperationCounters operation in FindUsed(reading))
            {
                text.Add(
                    read(operation),
                    ("server", reading.Node),
                    ("api", NameOf(operation)),
                    ("name", MinioLabels.NameOf(operation.Operation)),
                    ("type", "s3"));
            }
        })
        {
            Second = (ClusterCollection, "minio_s3_requests_" + name),
            Third = (Requests, "minio_api_requests_" + name),
        };

    private static MinioMetric OfTraffic(string name, string help, Func<OperationCounters, long> read) =>
        new(MetricKind.Counter, help, (text, reading) => text.Add(FindUsed(reading).Sum(read), ("server", reading.Node), ("type", "s3")))
        {
            Second = (ClusterCollection, $"minio_s3_traffic_{name}_bytes"),
            Third = (Requests, $"minio_api_requests_traffic_{name}_bytes"),
        };

    private static MinioMetric OfDrive(string name, string help, Func<DriveStatus, double?> read) =>
        new(MetricKind.Gauge, help, (text, reading) => WriteDrives(text, reading, read))
        {
            Second = (NodeCollection, $"minio_node_drive_{name}_bytes"),
            Third = (Drive, $"minio_system_drive_{name}_bytes"),
        };

    private static MinioMetric OfProcess(
        MetricKind kind, string help, string second, string third, Func<MetricReading, double?> read) => Gauge(help, read) with
    {
        Kind = kind,
        Second = (NodeCollection, "minio_node_process_" + second),
        Third = (Process, "minio_system_process_" + third),
    };

    private static MinioMetric OfLinks(
        string second, string third, string help, Func<MetricReading, double?> read) => Gauge(help, read) with
    {
        Kind = MetricKind.Counter,
        Second = (ClusterCollection, $"minio_inter_node_traffic_{second}_bytes"),
        Third = (Internode, $"minio_system_network_internode_{third}_bytes_total"),
    };

    private static IEnumerable<OperationCounters> FindUsed(MetricReading reading) =>
        reading.Requests.Operations.Where(operation => operation is { Api: "s3", IsUsed: true });

#pragma warning disable CA1308 // MinIO's names of operations are lower case; nothing is compared with them.
    private static string NameOf(OperationCounters operation) => MinioLabels.NameOf(operation.Operation).ToLowerInvariant();
#pragma warning restore CA1308

    private static void WriteFirstBytes(MetricText text, MetricReading reading)
    {
        foreach (OperationCounters operation in FindUsed(reading))
        {
            HistogramReading histogram = operation.FirstByte;
            long count = 0;
            for (int index = 0; index < histogram.Counts.Length; index++)
            {
                count += histogram.Counts[index];
                if (MinioLabels.FindBound(index) is not { } bound)
                {
                    continue;
                }

                text.Add(
                    count,
                    ("server", reading.Node),
                    ("api", NameOf(operation)),
                    ("name", MinioLabels.NameOf(operation.Operation)),
                    ("type", "s3"),
                    ("le", bound));
            }
        }
    }

    /// <summary>Each node tells of its own drives, which it knows by their paths.</summary>
    private static void WriteDrives(MetricText text, MetricReading reading, Func<DriveStatus, double?> read)
    {
        foreach (DriveStatus drive in reading.Own?.Drives ?? [])
        {
            if (read(drive) is { } value)
            {
                text.Add(value, ("server", reading.Node), ("drive", drive.Path ?? drive.Id));
            }
        }
    }
}
