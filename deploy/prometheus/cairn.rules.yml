# Alerts for Cairn. Every node reports its own view of the whole cluster, so most rules use the worst value that any node reports.
groups:
  - name: cairn
    rules:
      - alert: NodeDown
        expr: up{job="cairn"} == 0 or min by (node) (cairn_node_online) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ or $labels.node $labels.instance }} is down."
          description: "Prometheus or another node cannot reach it. Start the node, or check its log."

      - alert: WritesRefused
        expr: min(cairn_writes_possible) == 0 or min(cairn_reads_possible) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Cairn is rejecting writes, and possibly reads."
          description: "Too many drives are offline or full. Run 'cairn admin status' to see which."

      # The second half of the expression is for nodes of older releases, which do not export the verdict.
      - alert: QuorumAtRisk
        expr: >-
          max(cairn_verdict{code="writesAtRisk"}) == 1
          or (max(cairn_drives_absent) > 0 and max(cairn_drives_absent) >= min(cairn_layout_width - cairn_write_quorum)
          unless count(cairn_verdict))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Writes may fail if one more drive goes offline."
          description: "Run 'cairn admin verdict' to see which drives are offline, full or not responding."

      - alert: StoreUnsafe
        expr: max by (code) (cairn_verdict{code=~"dataLost|readsFail|writesFail|keyMissing|resourceExhausted|noRedundancy"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The verdict of the store is {{ $labels.code }}."
          description: "Run 'cairn admin verdict' to see the cause and the remedy."

      - alert: StoreNotHealthy
        expr: min(cairn_verdict{code="well"}) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The store has not been healthy for an hour."
          description: "Run 'cairn admin verdict' to see the cause and the remedy."

      - alert: DriveFailed
        expr: max by (node, drive, state) (cairn_drive_state{state=~"offline|poisoned"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Drive {{ $labels.drive }} of {{ $labels.node }} is {{ $labels.state }}."
          description: "Run 'cairn admin status' to see the cause. Fix it, or replace the drive."

      - alert: HighDiskUsage
        expr: >-
          100 * max by (node, drive) (cairn_drive_used_bytes / (cairn_drive_used_bytes + cairn_drive_free_bytes)) > 80
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Drive {{ $labels.drive }} of {{ $labels.node }} is {{ $value | printf \"%.0f\" }} % full."
          description: "Delete objects or add drives. Act early, because rebalancing onto new drives takes time."

      - alert: HealingBacklog
        expr: >-
          max(cairn_repairs_queued) > 0 or max by (node, drive) (cairn_drive_healing) == 1
          or max by (node, drive) (cairn_drive_heal_failures) > 0
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "Healing has not finished after six hours."
          description: "Redundancy is reduced until healing finishes. Run 'cairn admin status' to see its progress."

      - alert: BackgroundWorkFails
        expr: max by (instance, job_name, drive) (cairn_job_failing) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The job {{ $labels.job_name }} on {{ $labels.instance }} keeps failing."
          description: "Run 'cairn admin status', or check the node's log, to see the error."

      - alert: BackupFails
        expr: max without (instance) (cairn_backup_failing) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The latest backup run, verification, sample restore or pruning failed."
          description: "'cairn admin verdict' and the console's Backup page show the error."

      - alert: BackupOverdue
        expr: max without (instance) (cairn_backup_overdue) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No scheduled backup has succeeded for two intervals and an hour."
          description: "Changes since the last backup cannot be restored. Run 'cairn admin verdict'."

      - alert: CertificateEnds
        expr: cairn_certificate_end_seconds - time() < 14 * 24 * 3600
        labels:
          severity: warning
        annotations:
          summary: "The certificate that {{ $labels.instance }} presents to {{ $labels.use }} expires in {{ $value | humanizeDuration }}."
          description: "Replace the certificate files with renewed ones. The node reloads them without a restart."

      - alert: ClockWrong
        expr: max by (node) (abs(cairn_node_clock_deviation_seconds)) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.node }} is {{ $value | printf \"%.0f\" }} s off."
          description: "Synchronize the clock. Requests are rejected once it is off by 15 minutes."

  # These alerts never fire unless Prometheus scrapes a node that serves tables.
  - name: tables
    rules:
      - alert: TableNodeDown
        expr: up{job=~"cairn-tables|miniodb"} == 0 or miniodb_health_check_status == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not serving tables."
          description: "The node is down or cannot reach its object store. Check its log."

      - alert: TableStuck
        expr: miniodb_stuck_tables > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The flush or the maintenance of a table keeps failing on {{ $labels.instance }}."
          description: "If its log fills up, the table refuses writes. The node's /v1/health has the cause, and its log names the table."

      - alert: QueriesSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_query_duration_seconds_bucket[5m]))) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The p99 latency of queries is above 5 s."
          description: "Use 'dry_run' to see how much data a statement reads. If queries are queuing, add workers or nodes."

      - alert: QueriesVerySlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_query_duration_seconds_bucket[5m]))) > 10
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The p99 latency of queries is above 10 s."
          description: "Use 'dry_run' to see how much data a statement reads. If queries are queuing, add workers or nodes."

      - alert: TableWritesSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_write_duration_seconds_bucket[5m]))) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The p99 latency of table writes is above 1 s."
          description: "Every write waits for the object store. Check the store's drives and the network connection to it."

      - alert: TableWritesVerySlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_write_duration_seconds_bucket[5m]))) > 2.5
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The p99 latency of table writes is above 2.5 s."
          description: "Every write waits for the object store. Check the store's drives and the network connection to it."

      - alert: ManySlowQueries
        expr: sum(rate(miniodb_slow_queries_total[5m])) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "There are more than 10 slow queries per second."
          description: "A query is slow if it takes more than 1 s. The dashboard shows which tables are affected."

      - alert: FoldsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_flush_duration_seconds_bucket[5m]))) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The p99 duration of table flushes is above 5 s."
          description: "The object store is slow, or the nodes are short of CPU."

      - alert: FoldsFail
        expr: sum by (table) (increase(miniodb_flushes_total{status="error"}[5m])) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The log of {{ $labels.table }} cannot be flushed to Parquet."
          description: "No rows are lost, but writes are rejected once the table's log is full. Check the node's log for the error."

      - alert: TableLogGrows
        expr: >-
          max(min_over_time(miniodb_buffer_size_bytes[10m])) > max(max_over_time(miniodb_buffer_size_bytes[10m] offset 11m))
          and max(miniodb_buffer_size_bytes) > 16e6
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The table logs have been growing for 30 minutes."
          description: "Flushes are failing or falling behind. Queries slow down, and writes will eventually be rejected with status 429."

  # If a scrape may not see the names of tables, all sources are added up under the name _other.
  - name: sources
    rules:
      - alert: SourceStopped
        expr: max by (source) (miniodb_source_stopped) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The Kafka source {{ $labels.source }} has stopped."
          description: "Messages are missing, or its table is gone. Run 'cairn sql source list' to see the remedy."

      - alert: SourceFails
        expr: max by (source) (max_over_time(miniodb_source_failing[2m])) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The Kafka source {{ $labels.source }} is failing."
          description: "Run 'cairn sql source list' to see the error, and fix it before Kafka deletes unread messages."

      - alert: SourceStalled
        expr: >-
          sum by (source) (miniodb_source_lag > 0
          and rate(miniodb_source_rows_total[5m]) + rate(miniodb_source_rejected_total[5m]) == 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The Kafka source {{ $labels.source }} has unread messages, but a node stores none of them."
          description: "Run 'cairn sql source status NAME' to see which partitions lag, and check their node's log."

      # A source is catching up if its lag falls by a tenth in 15 minutes.
      - alert: SourceLags
        expr: >-
          sum by (source) (miniodb_source_lag) > 100000
          and sum by (source) (miniodb_source_lag) > 0.9 * sum by (source) (miniodb_source_lag offset 15m)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The Kafka source {{ $labels.source }} is over 100,000 messages behind and is not catching up."
          description: "Check the speed of the object store and of flushes, or add nodes and partitions."

      # The function increase would miss messages that a new source rejects before its first scrape.
      # It would also fire when the removal of a source lowers the sum in _other.
      - alert: SourceRejectsMessages
        expr: >-
          sum by (source) (miniodb_source_rejected_total > min_over_time(miniodb_source_rejected_total[15m])
          or (miniodb_source_rejected_total > 0 unless max_over_time(miniodb_source_rejected_total[1d] offset 15m)))
        labels:
          severity: warning
        annotations:
          summary: "The Kafka source {{ $labels.source }} has rejected messages in the last 15 minutes."
          description: "Query the table TABLE_rejected, which has each message and the reason."

      - alert: SourceStoresMisfits
        expr: >-
          sum by (source) (miniodb_source_misfits_total > min_over_time(miniodb_source_misfits_total[15m])
          or (miniodb_source_misfits_total > 0 unless max_over_time(miniodb_source_misfits_total[1d] offset 15m)))
        labels:
          severity: warning
        annotations:
          summary: "The Kafka source {{ $labels.source }} has stored values in the column _rest in the last 15 minutes."
          description: "Queries of the other columns miss those values. Run 'cairn sql source list' to see an example."
