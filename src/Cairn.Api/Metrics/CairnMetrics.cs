namespace Cairn.Api.Metrics;

/// <summary>All metrics that Cairn has under its own names.</summary>
internal static class CairnMetrics
{
    // First, because those below enter themselves here.
    private static readonly List<MetricFamily> Known = [];

    public static readonly MetricFamily Version = Gauge(
        "cairn_version_info", "The version of the program that the node runs, as a label. The value is always 1.");

    public static readonly MetricFamily Requests = Counter(
        "cairn_requests_total", "Requests that have ended, by operation, class of the HTTP status, and outcome.");

    public static readonly MetricFamily RequestsInFlight = Gauge("cairn_requests_in_flight", "Requests that are being served.");

    public static readonly MetricFamily RequestSeconds = Histogram(
        "cairn_request_duration_seconds", "Time from the start of a request to its end, which with a large object is up to the client.");

    public static readonly MetricFamily FirstByteSeconds = Histogram(
        "cairn_request_first_byte_seconds", "Time from the start of a request to the first byte of its answer.");

    public static readonly MetricFamily Received = Counter("cairn_request_received_bytes_total", "Bytes in the bodies of requests.");

    public static readonly MetricFamily Sent = Counter(
        "cairn_request_sent_bytes_total", "Bytes in the bodies of answers. Answers that broke off are left out.");

    public static readonly MetricFamily Ready = Gauge("cairn_ready", "1 if the node wants requests, as /health/ready says.");

    public static readonly MetricFamily Condition = Gauge(
        "cairn_condition", "1 for each thing that is not as it should be, by the code that /health/ready gives it.");

    public static readonly MetricFamily CanRead = Gauge("cairn_reads_possible", "1 if all objects have enough drives for reads.");

    public static readonly MetricFamily CanWrite = Gauge("cairn_writes_possible", "1 if writes are taken everywhere.");

    public static readonly MetricFamily Partitions = Gauge("cairn_partitions", "Groups of keys, each on drives of its own.");

    public static readonly MetricFamily UnreadablePartitions = Gauge(
        "cairn_partitions_unreadable", "Partitions with too few drives for reads.");

    public static readonly MetricFamily UnwritablePartitions = Gauge(
        "cairn_partitions_unwritable", "Partitions with too few drives, or too little room, for writes.");

    public static readonly MetricFamily ReadQuorum = Gauge("cairn_read_quorum", "Drives of a partition that a read needs.");

    public static readonly MetricFamily WriteQuorum = Gauge("cairn_write_quorum", "Drives of a partition that a write needs.");

    public static readonly MetricFamily LayoutEpoch = Gauge("cairn_layout_epoch", "Number of the layout, which grows with each change.");

    public static readonly MetricFamily LayoutWidth = Gauge("cairn_layout_width", "Drives that hold an object.");

    public static readonly MetricFamily LayoutParity = Gauge(
        "cairn_layout_parity", "How many of its drives an object can lose, by storage class.");

    public static readonly MetricFamily NodeOnline = Gauge("cairn_node_online", "1 if the node is there, as the answering one sees it.");

    public static readonly MetricFamily NodeClock = Gauge(
        "cairn_node_clock_deviation_seconds", "How far the clock of a node is ahead of the median of all clocks.");

    public static readonly MetricFamily NodeRoundTrip = Gauge(
        "cairn_node_round_trip_seconds", "Time to another node and back.");

    public static readonly MetricFamily NodeProbes = Counter(
        "cairn_node_probes_total", "Pings that the answering node sent to another one.");

    public static readonly MetricFamily NodeLostProbes = Counter(
        "cairn_node_probes_lost_total", "Pings that got no answer in time.");

    public static readonly MetricFamily LinkSent = Counter(
        "cairn_link_sent_bytes_total", "Bytes sent to other nodes.");

    public static readonly MetricFamily LinkReceived = Counter(
        "cairn_link_received_bytes_total", "Bytes received from other nodes.");

    public static readonly MetricFamily AbsentDrives = Gauge(
        "cairn_drives_absent", "Drives of the layout that do not answer, or take no writes.");

    public static readonly MetricFamily DriveState = Gauge(
        "cairn_drive_state", "1 for the state that a drive is in: online, recovering, offline or poisoned (a write to it failed).");

    public static readonly MetricFamily DriveUsed = Gauge("cairn_drive_used_bytes", "Used bytes of the drive's file system.");

    public static readonly MetricFamily DriveFree = Gauge("cairn_drive_free_bytes", "Free bytes of the drive's file system.");

    public static readonly MetricFamily DiskUsage = Gauge(
        "disk_usage_percent", "How full the file system of each drive of the answering node is, from 0 to 100.");

    public static readonly MetricFamily DriveFull = Gauge("cairn_drive_full", "1 if a drive has too little room left to take data.");

    public static readonly MetricFamily DriveAside = Gauge(
        "cairn_drive_set_aside", "1 if the answering node asks other drives first, because this one or its node is slow or silent.");

    public static readonly MetricFamily DriveReads = Counter(
        "cairn_drive_reads_total", "Reads of the answering node from a drive, without those that its own memory served.");

    public static readonly MetricFamily DriveWrites = Counter(
        "cairn_drive_writes_total", "Writes of the answering node to a drive. Several writes may share one sync.");

    public static readonly MetricFamily DriveWaited = Counter(
        "cairn_drive_wait_seconds_total", "The time that these reads and writes took, the network included.");

    public static readonly MetricFamily DriveErrors = Counter(
        "cairn_drive_errors_total", "Reads and writes that timed out, or met a failing device or damaged data.");

    public static readonly MetricFamily DriveHealing = Gauge(
        "cairn_drive_healing", "1 while a drive is brought what it lacks, or waits for it.");

    public static readonly MetricFamily DriveProgress = Gauge(
        "cairn_drive_heal_progress", "Share of the present run of healing that is done, from 0 to 1; 1 when there is nothing to heal.");

    public static readonly MetricFamily DriveUnhealed = Gauge(
        "cairn_drive_heal_failures", "Values that could not be healed in the last pass over a drive.");

    public static readonly MetricFamily BucketBytes = Gauge("cairn_bucket_bytes", "The size of all versions in a bucket, without parity.");

    public static readonly MetricFamily BucketObjects = Gauge("cairn_bucket_objects", "Current objects in a bucket.");

    public static readonly MetricFamily BucketVersions = Gauge("cairn_bucket_versions", "Versions in a bucket, without delete markers.");

    public static readonly MetricFamily Whole = Gauge(
        "cairn_whole", "1 if every drive is online and nothing is known to be missing, as /health/whole says.");

    public static readonly MetricFamily QueuedRepairs = Gauge(
        "cairn_repairs_queued", "Damaged shards that wait for their repair, as far as the node has met them.");

    public static readonly MetricFamily Repaired = Counter("cairn_repairs_total", "Damaged shards that were repaired and verified.");

    public static readonly MetricFamily Healed = Counter(
        "cairn_healed_bytes_total", "Bytes that the node brought to drives that were away or replaced.");

    public static readonly MetricFamily JobRunning = Gauge("cairn_job_running", "1 while a piece of background work of the node runs.");

    public static readonly MetricFamily JobFailing = Gauge(
        "cairn_job_failing", "1 if the last step of a piece of background work failed. It is tried again.");

    public static readonly MetricFamily JobSetAside = Gauge(
        "cairn_job_records_set_aside", "Records that a piece of background work leaves out because it cannot read them.");

    public static readonly MetricFamily QueuedAudit = Gauge(
        "cairn_audit_queued_bytes", "Audit records that wait for their receiver.");

    public static readonly MetricFamily CertificateEnd = Gauge(
        "cairn_certificate_end_seconds", "When the certificate ends that clients or other nodes see, in seconds since 1970.");

    public static readonly MetricFamily MachineBusy = Counter(
        "cairn_machine_cpu_busy_seconds_total", "Time that the processors of the machine worked, for any program.");

    public static readonly MetricFamily MachineIdle = Counter(
        "cairn_machine_cpu_idle_seconds_total", "Time that the processors of the machine were idle.");

    public static readonly MetricFamily MachineMemory = Gauge(
        "cairn_machine_memory_bytes", "Memory of the machine.");

    public static readonly MetricFamily MachineAvailable = Gauge(
        "cairn_machine_memory_available_bytes", "Memory that programs can still get without swapping.");

    public static readonly MetricFamily MemoryLimit = Gauge(
        "cairn_memory_limit_bytes", "Memory that the node may use, with its SQL workers.");

    public static readonly MetricFamily MemoryCapacity = Gauge(
        "cairn_memory_capacity_bytes", "Size of each share of the memory budget: small_requests, large_requests, downloads and queries.");

    public static readonly MetricFamily MemoryUsed = Gauge("cairn_memory_used_bytes", "Memory that is reserved, by share.");

    public static readonly MetricFamily MemoryWaiting = Gauge("cairn_memory_waiting_requests", "Requests that wait for memory, by share.");

    public static readonly MetricFamily MemoryRefused = Counter(
        "cairn_memory_refused_total", "Requests that were refused because no memory became free in time, by share.");

    public static readonly MetricFamily Started = Gauge("process_start_time_seconds", "When the process started, in seconds since 1970.");

    public static readonly MetricFamily Processor = Counter("process_cpu_seconds_total", "Processor time of the process.");

    public static readonly MetricFamily Resident = Gauge("process_resident_memory_bytes", "Memory of the process.");

    public static readonly MetricFamily OpenFiles = Gauge("process_open_fds", "Open files and connections of the process.");

    public static readonly MetricFamily Threads = Gauge("process_threads", "Threads of the process.");

    public static readonly MetricFamily Managed = Gauge("cairn_managed_memory_bytes", "Memory in use that the runtime manages.");

    public static readonly MetricFamily Collections = Counter(
        "cairn_garbage_collections_total", "Collections of the runtime, by generation.");

    public static readonly MetricFamily TargetVersions = Counter(
        "cairn_replication_sent_versions_total", "Versions that a target of replication rules has got. Only the node that sends has it.");

    public static readonly MetricFamily TargetBytes = Counter("cairn_replication_sent_bytes_total", "The size of those versions.");

    public static readonly MetricFamily TargetFailing = Gauge("cairn_replication_failing", "1 while nothing can be sent to a target.");

    public static readonly MetricFamily TargetRefused = Gauge(
        "cairn_replication_refused_keys", "Keys that a target has refused, and that are tried again.");

    public static readonly MetricFamily TargetBehind = Gauge(
        "cairn_replication_behind_seconds", "The age of the change that is being sent to a target; 0 when none is.");

    public static readonly MetricFamily SiteQuorum = Gauge(
        "cairn_federation_has_quorum", "1 while enough sites are connected for writes in the default mode.");

    public static readonly MetricFamily SiteProblems = Gauge(
        "cairn_federation_problems", "Things that stand in the way of replication; the status names them.");

    public static readonly MetricFamily SiteUp = Gauge(
        "cairn_federation_site_up", "0 when another site has been silent for 15 seconds.");

    public static readonly MetricFamily SitePending = Gauge(
        "cairn_federation_pending_events", "Changes of this site that another one has not taken in.");

    public static readonly MetricFamily SiteBehind = Gauge(
        "cairn_federation_behind_seconds", "Age of the oldest change that another site has not taken in.");

    public static readonly MetricFamily SiteLag = Gauge(
        "cairn_federation_lag_p95_seconds", "Time within which 95 % of the changes of the last five minutes were durable at another site.");

    public static readonly MetricFamily SiteClock = Gauge(
        "cairn_federation_clock_skew_seconds", "How far the clock of another site is ahead.");

    public static readonly MetricFamily SiteEventsSent = Counter(
        "cairn_federation_sent_events_total", "Changes that another site has taken in through this node.");

    public static readonly MetricFamily SiteEventsReceived = Counter(
        "cairn_federation_received_events_total", "Changes of another site that this node has made here.");

    public static readonly MetricFamily SiteBytes = Counter(
        "cairn_federation_sent_bytes_total", "Bytes that this node has sent to another site.");

    public static readonly MetricFamily SiteBytesSaved = Counter(
        "cairn_federation_saved_bytes_total", "Bytes that compression has saved on the way to another site.");

    public static readonly MetricFamily GatewayNodes = Gauge(
        "rs3gw_cluster_nodes_total", "Sites, by state.");

    public static readonly MetricFamily GatewayEvents = Counter(
        "rs3gw_replication_events_total", "Changes that other sites have taken in through this node.");

    public static readonly MetricFamily GatewayLag = Gauge(
        "rs3gw_replication_lag_seconds", "Average lag of five minutes, or the age of the oldest change that waits, if that is more.");

    public static readonly MetricFamily GatewayBandwidth = Gauge(
        "rs3gw_replication_bandwidth_bytes_per_sec", "Bytes that this node sent to other sites in the last second.");

    public static readonly MetricFamily GatewayConflicts = Counter(
        "rs3gw_conflicts_total", "Conflicts that this node has found, by strategy.");

    public static readonly MetricFamily GatewayResolved = Counter(
        "rs3gw_conflicts_resolved_total", "Conflicts that this node has resolved.");

    /// <summary>In the order of the reference page.</summary>
    public static IReadOnlyList<MetricFamily> All => Known;

    private static MetricFamily Gauge(string name, string help) => Enter(name, MetricKind.Gauge, help);

    private static MetricFamily Counter(string name, string help) => Enter(name, MetricKind.Counter, help);

    private static MetricFamily Histogram(string name, string help) => Enter(name, MetricKind.Histogram, help);

    private static MetricFamily Enter(string name, MetricKind kind, string help)
    {
        MetricFamily family = new(name, kind, help);
        Known.Add(family);
        return family;
    }
}
