namespace Cairn.Telemetry.Metrics;

/// <summary>All metrics that Cairn has under its own names.</summary>
public static class CairnMetrics
{
    // First, because those below enter themselves here.
    private static readonly List<MetricFamily> Known = [];

    public static readonly MetricFamily Version = Gauge(
        "cairn_version_info", "The Cairn version that the node runs, as a label. The value is always 1.");

    public static readonly MetricFamily Requests = Counter(
        "cairn_requests_total", "Finished requests, by operation, HTTP status class and outcome.");

    public static readonly MetricFamily RequestsInFlight = Gauge("cairn_requests_in_flight", "Requests in progress.");

    public static readonly MetricFamily RequestSeconds = Histogram(
        "cairn_request_duration_seconds",
        "Time from the start of a request to its end. For large objects, it depends on the client's speed.");

    public static readonly MetricFamily FirstByteSeconds = Histogram(
        "cairn_request_first_byte_seconds", "Time from the start of a request to the first byte of its response.");

    public static readonly MetricFamily Received = Counter("cairn_request_received_bytes_total", "Bytes received in request bodies.");

    public static readonly MetricFamily Sent = Counter(
        "cairn_request_sent_bytes_total", "Bytes sent in response bodies, excluding responses that were interrupted.");

    public static readonly MetricFamily Ready = Gauge("cairn_ready", "1 if the node is ready for requests, as reported by /health/ready.");

    public static readonly MetricFamily Condition = Gauge(
        "cairn_condition", "1 for each current problem, labeled with its code from /health/ready.");

    public static readonly MetricFamily Verdict = Gauge(
        "cairn_verdict", "1 for the code that 'cairn admin verdict' reports, and 0 for each of the other codes.");

    public static readonly MetricFamily Margin = Gauge(
        "cairn_failure_margin",
        "Number of drives, nodes or zones that can fail before the operation fails, or -1 if it may fail already.");

    public static readonly MetricFamily ZoneLossSurvived = Gauge(
        "cairn_zone_loss_survived", "1 if the operation would keep working after the loss of the zone.");

    public static readonly MetricFamily ZoneLimitsCapacity = Gauge(
        "cairn_zone_limits_capacity", "1 if the zone fills up before another zone, and so limits the capacity.");

    public static readonly MetricFamily WritesAccepted = Gauge(
        "cairn_writes_accepted", "1 if every responding node accepts writes of this kind.");

    public static readonly MetricFamily CanDecrypt = Gauge(
        "cairn_can_decrypt", "1 if every responding node has the master keys of all stored objects.");

    public static readonly MetricFamily Exhausted = Gauge(
        "cairn_resource_exhausted", "1 for each resource whose limit makes this node refuse work.");

    public static readonly MetricFamily CanRead = Gauge("cairn_reads_possible", "1 if enough drives are available to read every object.");

    public static readonly MetricFamily CanWrite = Gauge("cairn_writes_possible", "1 if all partitions accept writes.");

    public static readonly MetricFamily Partitions = Gauge(
        "cairn_partitions", "Number of partitions. A partition is a group of keys with its own list of drives.");

    public static readonly MetricFamily UnreadablePartitions = Gauge(
        "cairn_partitions_unreadable", "Partitions with too few drives for reads.");

    public static readonly MetricFamily UnwritablePartitions = Gauge(
        "cairn_partitions_unwritable", "Partitions with too few drives or too little free space for writes.");

    public static readonly MetricFamily ReadQuorum = Gauge("cairn_read_quorum", "Number of a partition's drives that a read needs.");

    public static readonly MetricFamily WriteQuorum = Gauge("cairn_write_quorum", "Number of a partition's drives that a write needs.");

    public static readonly MetricFamily LayoutEpoch = Gauge(
        "cairn_layout_epoch", "Version number of the layout. It increases with each change.");

    public static readonly MetricFamily LayoutWidth = Gauge("cairn_layout_width", "Number of drives that hold each object.");

    public static readonly MetricFamily LayoutParity = Gauge(
        "cairn_layout_parity",
        "Number of parity shards of the weakest code in use, by storage class. "
        + "An object survives the loss of this many drives.");

    public static readonly MetricFamily CodeChangeCodes = Gauge(
        "cairn_code_change_info",
        "The old and the new erasure code of a change in progress, as labels. The value is always 1.");

    public static readonly MetricFamily CodeChangeStage = Gauge(
        "cairn_code_change_stage",
        "1 for the current stage of a change of the erasure code: announced, encoding or joint.");

    public static readonly MetricFamily CodeChangePartitionsDone = Gauge(
        "cairn_code_change_partitions_done", "Partitions for which the current stage of the change is complete.");

    public static readonly MetricFamily CodeChangePaused = Gauge(
        "cairn_code_change_paused", "1 if an administrator has paused a change of the erasure code.");

    public static readonly MetricFamily CodeChangeStuck = Gauge(
        "cairn_code_change_stuck", "1 if a change of the erasure code cannot finish. 'cairn admin status' says why.");

    public static readonly MetricFamily NodeOnline = Gauge("cairn_node_online", "1 if the node is online, as seen by the scraped node.");

    public static readonly MetricFamily NodeClock = Gauge(
        "cairn_node_clock_deviation_seconds",
        "How far a node's clock is ahead of the median of all nodes' clocks. Negative if it is behind.");

    public static readonly MetricFamily NodeRoundTrip = Gauge(
        "cairn_node_round_trip_seconds", "Round-trip time to another node.");

    public static readonly MetricFamily NodeProbes = Counter(
        "cairn_node_probes_total", "Pings that the scraped node sent to another node.");

    public static readonly MetricFamily NodeLostProbes = Counter(
        "cairn_node_probes_lost_total", "Timed-out pings from the scraped node to another node.");

    public static readonly MetricFamily LinkSent = Counter(
        "cairn_link_sent_bytes_total", "Bytes sent to other nodes.");

    public static readonly MetricFamily LinkReceived = Counter(
        "cairn_link_received_bytes_total", "Bytes received from other nodes.");

    public static readonly MetricFamily AbsentDrives = Gauge(
        "cairn_drives_absent", "Drives in the layout that are not responding or do not accept writes.");

    public static readonly MetricFamily DriveState = Gauge(
        "cairn_drive_state", "1 for the drive's current state: online, recovering, offline or poisoned (a write to it failed).");

    public static readonly MetricFamily CapacityUsed = Gauge(
        "cairn_capacity_used_bytes", "Used bytes of all drives, including parity. Each file system counts once.");

    public static readonly MetricFamily CapacityFree = Gauge(
        "cairn_capacity_free_bytes", "Free bytes of all drives. Each file system counts once.");

    public static readonly MetricFamily DriveUsed = Gauge("cairn_drive_used_bytes", "Used bytes of the drive's file system.");

    public static readonly MetricFamily DriveFree = Gauge("cairn_drive_free_bytes", "Free bytes of the drive's file system.");

    public static readonly MetricFamily DiskUsage = Gauge(
        "disk_usage_percent", "File system usage of each drive of the scraped node, in percent (0 to 100).");

    public static readonly MetricFamily DriveFull = Gauge("cairn_drive_full", "1 if a drive has too little free space to accept data.");

    public static readonly MetricFamily DriveAside = Gauge(
        "cairn_drive_set_aside",
        "1 if the scraped node avoids this drive when it can, because the drive or the drive's node is slow or unresponsive.");

    public static readonly MetricFamily DriveReads = Counter(
        "cairn_drive_reads_total", "Reads from a drive by the scraped node, excluding reads served from the node's own memory.");

    public static readonly MetricFamily DriveWrites = Counter(
        "cairn_drive_writes_total", "Writes to a drive by the scraped node. Several writes may share one sync.");

    public static readonly MetricFamily DriveWaited = Counter(
        "cairn_drive_wait_seconds_total", "Time that the scraped node spent on reads and writes to a drive, including network time.");

    public static readonly MetricFamily DriveErrors = Counter(
        "cairn_drive_errors_total", "Reads and writes that timed out, or that failed because of a device error or damaged data.");

    public static readonly MetricFamily DriveHealing = Gauge(
        "cairn_drive_healing", "1 while a drive is being healed or is waiting to be healed.");

    public static readonly MetricFamily DriveProgress = Gauge(
        "cairn_drive_heal_progress", "Completed fraction of the current healing run, from 0 to 1. It is 1 when there is nothing to heal.");

    public static readonly MetricFamily DriveUnhealed = Gauge(
        "cairn_drive_heal_failures", "Stored items that could not be healed in the last healing pass over a drive.");

    public static readonly MetricFamily BucketBytes = Gauge(
        "cairn_bucket_bytes", "Total size of all object versions in a bucket, excluding parity.");

    public static readonly MetricFamily BucketObjects = Gauge("cairn_bucket_objects", "Current objects in a bucket.");

    public static readonly MetricFamily BucketVersions = Gauge("cairn_bucket_versions", "Versions in a bucket, excluding delete markers.");

    public static readonly MetricFamily Whole = Gauge(
        "cairn_whole", "1 if every drive is online and no data is known to be missing from any drive, as reported by /health/whole.");

    public static readonly MetricFamily QueuedRepairs = Gauge(
        "cairn_repairs_queued", "Damaged shards that the node has detected and that are waiting for repair.");

    public static readonly MetricFamily Repaired = Counter("cairn_repairs_total", "Damaged shards that were repaired and verified.");

    public static readonly MetricFamily Healed = Counter(
        "cairn_healed_bytes_total", "Bytes that the node wrote to heal drives that were offline or replaced.");

    public static readonly MetricFamily JobRunning = Gauge("cairn_job_running", "1 while a background job is running on the node.");

    public static readonly MetricFamily JobFailing = Gauge(
        "cairn_job_failing", "1 if the last step of a background job failed. The step is retried.");

    public static readonly MetricFamily JobSetAside = Gauge(
        "cairn_job_records_set_aside", "Records that a background job skips because it cannot read them.");

    public static readonly MetricFamily BackupConfigured = Gauge(
        "cairn_backup_configured", "1 if the store has a backup schedule.");

    public static readonly MetricFamily BackupFailing = Gauge(
        "cairn_backup_failing", "1 if the latest backup run, verification, sample restore or pruning failed.");

    public static readonly MetricFamily BackupOverdue = Gauge(
        "cairn_backup_overdue", "1 if no scheduled backup has succeeded for two intervals and an hour.");

    public static readonly MetricFamily BackupAge = Gauge(
        "cairn_backup_age_seconds", "Time since the latest successful backup run began.");

    public static readonly MetricFamily BackupLastSuccess = Gauge(
        "cairn_backup_last_success_seconds", "Start of the latest successful attempt at each backup task, as Unix time in seconds.");

    public static readonly MetricFamily QueuedAudit = Gauge(
        "cairn_audit_queued_bytes", "Size of the audit records that are waiting for delivery.");

    public static readonly MetricFamily CertificateEnd = Gauge(
        "cairn_certificate_end_seconds",
        "Expiration time of the certificate presented to clients or to other nodes, as Unix time in seconds.");

    public static readonly MetricFamily MachineBusy = Counter(
        "cairn_machine_cpu_busy_seconds_total", "Time that the machine's CPUs were busy, for all processes.");

    public static readonly MetricFamily MachineIdle = Counter(
        "cairn_machine_cpu_idle_seconds_total", "Time that the machine's CPUs were idle.");

    public static readonly MetricFamily MachineMemory = Gauge(
        "cairn_machine_memory_bytes", "Total memory of the machine.");

    public static readonly MetricFamily MachineAvailable = Gauge(
        "cairn_machine_memory_available_bytes", "Memory that is available to applications without swapping.");

    public static readonly MetricFamily MemoryLimit = Gauge(
        "cairn_memory_limit_bytes", "Memory that the node may use, including its SQL workers.");

    public static readonly MetricFamily MemoryCapacity = Gauge(
        "cairn_memory_capacity_bytes",
        "Size of each share of the node's memory budget. The shares are small_requests, large_requests, downloads and queries.");

    public static readonly MetricFamily MemoryUsed = Gauge(
        "cairn_memory_used_bytes", "Reserved memory, by share of the node's memory budget.");

    public static readonly MetricFamily MemoryWaiting = Gauge(
        "cairn_memory_waiting_requests", "Requests waiting for memory, by share of the node's memory budget.");

    public static readonly MetricFamily MemoryRefused = Counter(
        "cairn_memory_refused_total",
        "Requests that were rejected because no memory became free in time, by share of the node's memory budget.");

    public static readonly MetricFamily LimitRefused = Counter(
        "cairn_limit_refused_total", "Requests that a rate limit rejected, by account and scope (account, key or anonymous).");

    public static readonly MetricFamily LimitDelay = Counter(
        "cairn_limit_delay_seconds_total", "Time that transfers waited because of a bandwidth limit, by account and scope.");

    public static readonly MetricFamily Started = Gauge(
        "process_start_time_seconds", "Start time of the process, as Unix time in seconds.");

    public static readonly MetricFamily Processor = Counter("process_cpu_seconds_total", "CPU time used by the process.");

    public static readonly MetricFamily Resident = Gauge("process_resident_memory_bytes", "Resident memory of the process.");

    public static readonly MetricFamily OpenFiles = Gauge("process_open_fds", "Open files and connections of the process.");

    public static readonly MetricFamily Threads = Gauge("process_threads", "Threads of the process.");

    public static readonly MetricFamily Managed = Gauge("cairn_managed_memory_bytes", "Managed memory in use by the runtime.");

    public static readonly MetricFamily Allocated = Counter("cairn_allocated_bytes_total", "Managed memory allocated.");

    public static readonly MetricFamily Collections = Counter(
        "cairn_garbage_collections_total", "Garbage collections, by generation.");

    public static readonly MetricFamily TargetVersions = Counter(
        "cairn_replication_sent_versions_total", "Versions that all nodes have delivered to a replication target. One node reports this.");

    public static readonly MetricFamily TargetNodeVersions = Counter(
        "cairn_replication_node_sent_versions_total", "Versions that this node has delivered to a replication target since it started.");

    public static readonly MetricFamily TargetBytes = Counter(
        "cairn_replication_sent_bytes_total", "Size of the versions delivered to a replication target.");

    public static readonly MetricFamily TargetFailing = Gauge(
        "cairn_replication_failing", "1 while nothing can be sent to a replication target, or while it has newer copies.");

    public static readonly MetricFamily TargetRefused = Gauge(
        "cairn_replication_refused_keys", "Object keys that a replication target has rejected and that will be retried.");

    public static readonly MetricFamily TargetBehind = Gauge(
        "cairn_replication_behind_seconds", "Age of the change that is being sent to a replication target, or 0 if there is none.");

    public static readonly MetricFamily SiteQuorum = Gauge(
        "cairn_federation_has_quorum", "1 while enough sites are connected for writes in the default replication mode.");

    public static readonly MetricFamily SiteProblems = Gauge(
        "cairn_federation_problems", "Number of problems that impede replication between sites. The site status lists them.");

    public static readonly MetricFamily SiteUp = Gauge(
        "cairn_federation_site_up", "0 if the labeled site has not been heard from for 15 seconds, otherwise 1.");

    public static readonly MetricFamily SitePending = Gauge(
        "cairn_federation_pending_events", "Changes from this site that another site has not applied yet.");

    public static readonly MetricFamily SiteBehind = Gauge(
        "cairn_federation_behind_seconds", "Age of the oldest change that another site has not applied yet.");

    public static readonly MetricFamily SiteLag = Gauge(
        "cairn_federation_lag_p95_seconds",
        "95th percentile of the time until a change was durable at another site, over the last five minutes.");

    public static readonly MetricFamily SiteClock = Gauge(
        "cairn_federation_clock_skew_seconds", "How far the clock of another site is ahead of this site's clock.");

    public static readonly MetricFamily SiteEventsSent = Counter(
        "cairn_federation_sent_events_total", "Changes that this node sent and another site has applied.");

    public static readonly MetricFamily SiteEventsReceived = Counter(
        "cairn_federation_received_events_total", "Changes from another site that this node has applied.");

    public static readonly MetricFamily SiteBytes = Counter(
        "cairn_federation_sent_bytes_total", "Bytes that this node has sent to another site.");

    public static readonly MetricFamily SiteBytesSaved = Counter(
        "cairn_federation_saved_bytes_total", "Bytes saved by compressing the data sent to another site.");

    public static readonly MetricFamily GatewayNodes = Gauge(
        "rs3gw_cluster_nodes_total", "Sites, by state.");

    public static readonly MetricFamily GatewayEvents = Counter(
        "rs3gw_replication_events_total", "Changes that this node sent and other sites have applied.");

    public static readonly MetricFamily GatewayLag = Gauge(
        "rs3gw_replication_lag_seconds",
        "Average replication lag between sites over five minutes, or the age of the oldest pending change if that is greater.");

    public static readonly MetricFamily GatewayBandwidth = Gauge(
        "rs3gw_replication_bandwidth_bytes_per_sec", "Bytes that this node sent to other sites in the last second.");

    public static readonly MetricFamily GatewayConflicts = Counter(
        "rs3gw_conflicts_total", "Conflicts between sites that this node has detected, by resolution strategy.");

    public static readonly MetricFamily GatewayResolved = Counter(
        "rs3gw_conflicts_resolved_total", "Conflicts between sites that this node has resolved.");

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
