# Alerts for Cairn. Every node tells of the whole cluster as it sees it, so most rules take the worst of what the nodes say.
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
          description: "It does not answer Prometheus, or another node does not see it. Start it, or look at its log."

      - alert: WritesRefused
        expr: min(cairn_writes_possible) == 0 or min(cairn_reads_possible) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Cairn refuses writes, or reads as well."
          description: "Too few drives are there, or they are full. 'cairn admin status' says which."

      - alert: QuorumAtRisk
        expr: max(cairn_drives_absent) > 0 and max(cairn_drives_absent) >= min(cairn_layout_width - cairn_write_quorum)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "With one more drive lost, writes may be refused."
          description: "{{ $value }} drives are away. Bring them back, or replace them."

      - alert: DriveFailed
        expr: max by (node, drive, state) (cairn_drive_state{state=~"offline|poisoned"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Drive {{ $labels.drive }} of {{ $labels.node }} is {{ $labels.state }}."
          description: "'cairn admin status' says why. Remove the cause, or replace the drive."

      - alert: HighDiskUsage
        expr: >-
          100 * max by (node, drive) (cairn_drive_used_bytes / (cairn_drive_used_bytes + cairn_drive_free_bytes)) > 80
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Drive {{ $labels.drive }} of {{ $labels.node }} is {{ $value | printf \"%.0f\" }} % full."
          description: "Delete objects, or add drives: moving data to them takes time."

      - alert: HealingBacklog
        expr: >-
          max(cairn_repairs_queued) > 0 or max by (node, drive) (cairn_drive_healing) == 1
          or max by (node, drive) (cairn_drive_heal_failures) > 0
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "Something has not been healed for six hours."
          description: "Until it is, fewer further drives may fail. 'cairn admin status' says how far healing is."

      - alert: BackgroundWorkFails
        expr: max by (instance, job_name, drive) (cairn_job_failing) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The job {{ $labels.job_name }} of {{ $labels.instance }} fails again and again."
          description: "'cairn admin status' and the log of the node say why."

      - alert: CertificateEnds
        expr: cairn_certificate_end_seconds - time() < 14 * 24 * 3600
        labels:
          severity: warning
        annotations:
          summary: "The certificate that {{ $labels.instance }} shows to {{ $labels.use }} ends in {{ $value | humanizeDuration }}."
          description: "Put the renewed files in the place of the old ones. The node takes them without a restart."

      - alert: ClockWrong
        expr: max by (node) (abs(cairn_node_clock_deviation_seconds)) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.node }} is {{ $value | printf \"%.0f\" }} s off."
          description: "Set it right. From 15 minutes on, requests are refused."

  # Silent where Prometheus reads no node with tables.
  - name: tables
    rules:
      - alert: TableNodeDown
        expr: up{job=~"cairn-tables|miniodb"} == 0 or miniodb_health_check_status == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} serves no tables."
          description: "It is down, or does not reach its store. Its log says which."

      - alert: QueriesSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_query_duration_seconds_bucket[5m]))) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "One in a hundred queries takes more than 5 s."
          description: "'dry_run' tells how much a statement reads. More workers or nodes help against waiting."

      - alert: QueriesVerySlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_query_duration_seconds_bucket[5m]))) > 10
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "One in a hundred queries takes more than 10 s."
          description: "'dry_run' tells how much a statement reads. More workers or nodes help against waiting."

      - alert: TableWritesSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_write_duration_seconds_bucket[5m]))) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "One in a hundred writes to tables takes more than 1 s."
          description: "A write waits for the store. Look at its drives, and at the way to it."

      - alert: TableWritesVerySlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_write_duration_seconds_bucket[5m]))) > 2.5
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "One in a hundred writes to tables takes more than 2.5 s."
          description: "A write waits for the store. Look at its drives, and at the way to it."

      - alert: ManySlowQueries
        expr: sum(rate(miniodb_slow_queries_total[5m])) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "More than ten queries a second take longer than a second."
          description: "The dashboard names their tables."

      - alert: FoldsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(miniodb_flush_duration_seconds_bucket[5m]))) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "One in a hundred folds takes more than 5 s."
          description: "The store is slow, or the nodes lack processor time."

      - alert: FoldsFail
        expr: sum by (table) (increase(miniodb_flushes_total{status="error"}[5m])) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The log of {{ $labels.table }} cannot be folded into Parquet."
          description: "No row is lost, but writes are refused once the log is full. The node's log says why."

      - alert: TableLogGrows
        expr: >-
          max(min_over_time(miniodb_buffer_size_bytes[10m])) > max(max_over_time(miniodb_buffer_size_bytes[10m] offset 11m))
          and max(miniodb_buffer_size_bytes) > 16e6
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The logs of the tables have only grown for half an hour."
          description: "Folds fail or fall behind. Queries get slower, and writes will get 429."
