# What promtool plays against the alerts of deploy/prometheus: node1 tells of a cluster in which one thing after the other fails.
rule_files:
  - ../../../deploy/prometheus/cairn.rules.yml

evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: 'up{job="cairn", instance="node2:9000"}'
        values: "1 1 0x20"
      - series: 'cairn_node_online{job="cairn", instance="node1:9000", node="node2:9000"}'
        values: "1 1 0x20"
      - series: 'cairn_writes_possible{instance="node1:9000"}'
        values: "1x10 0x20"
      - series: 'cairn_reads_possible{instance="node1:9000"}'
        values: "1x30"
      - series: 'cairn_drives_absent{instance="node1:9000"}'
        values: "0 0 1x30"
      - series: 'cairn_layout_width{instance="node1:9000"}'
        values: "4x30"
      - series: 'cairn_write_quorum{instance="node1:9000"}'
        values: "3x30"
      - series: 'cairn_drive_state{instance="node1:9000", node="node2:9000", drive="d", state="online"}'
        values: "1 1 _x20"
      - series: 'cairn_drive_state{instance="node1:9000", node="node2:9000", drive="d", state="offline"}'
        values: "_ _ 1x20"
      - series: 'cairn_drive_used_bytes{instance="node1:9000", node="node1:9000", drive="c"}'
        values: "79x10 81x20"
      - series: 'cairn_drive_free_bytes{instance="node1:9000", node="node1:9000", drive="c"}'
        values: "21x10 19x20"
      - series: 'cairn_node_clock_deviation_seconds{instance="node1:9000", node="node1:9000"}'
        values: "-3x10 -30x20"
      # Thirteen days.
      - series: 'cairn_certificate_end_seconds{instance="node1:9000", use="nodes"}'
        values: "1123200x30"
    alert_rule_test:
      - eval_time: 1m
        alertname: NodeDown
      - eval_time: 4m
        alertname: NodeDown
        exp_alerts:
          - exp_labels: { severity: critical, job: cairn, instance: "node2:9000" }
            exp_annotations:
              summary: "Node node2:9000 is down."
              description: "Prometheus or another node cannot reach it. Start the node, or check its log."
          - exp_labels: { severity: critical, node: "node2:9000" }
            exp_annotations:
              summary: "Node node2:9000 is down."
              description: "Prometheus or another node cannot reach it. Start the node, or check its log."
      - eval_time: 8m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "Writes may fail if one more drive goes offline."
              description: "Run 'cairn admin verdict' to see which drives are offline, full or not responding."
      - eval_time: 8m
        alertname: DriveFailed
        exp_alerts:
          - exp_labels: { severity: warning, node: "node2:9000", drive: d, state: offline }
            exp_annotations:
              summary: "Drive d of node2:9000 is offline."
              description: "Run 'cairn admin status' to see the cause. Fix it, or replace the drive."
      - eval_time: 8m
        alertname: WritesRefused
      - eval_time: 13m
        alertname: WritesRefused
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "Cairn is rejecting writes, and possibly reads."
              description: "Too many drives are offline or full. Run 'cairn admin status' to see which."
      - eval_time: 9m
        alertname: HighDiskUsage
      - eval_time: 18m
        alertname: HighDiskUsage
        exp_alerts:
          - exp_labels: { severity: warning, node: "node1:9000", drive: c }
            exp_annotations:
              summary: "Drive c of node1:9000 is 81 % full."
              description: "Delete objects or add drives. Act early, because rebalancing onto new drives takes time."
      - eval_time: 9m
        alertname: ClockWrong
      - eval_time: 18m
        alertname: ClockWrong
        exp_alerts:
          - exp_labels: { severity: warning, node: "node1:9000" }
            exp_annotations:
              summary: "The clock of node1:9000 is 30 s off."
              description: "Synchronize the clock. Requests are rejected once it is off by 15 minutes."
      - eval_time: 0m
        alertname: CertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, instance: "node1:9000", use: nodes }
            exp_annotations:
              summary: "The certificate that node1:9000 presents to nodes expires in 13d 0h 0m 0s."
              description: "Replace the certificate files with renewed ones. The node reloads them without a restart."

  # Tables are well for half an hour, with a log that fills and is folded. Then everything is slow, and folds fail.
  - interval: 1m
    input_series:
      - series: 'miniodb_health_check_status{instance="node1:9090"}'
        values: "1x30 0x40"
      - series: 'miniodb_buffer_size_bytes{instance="node1:9090"}'
        values: "0+9000000x9 0+9000000x9 0+9000000x9 0+9000000x40"
      - series: 'miniodb_flushes_total{table="t", status="error"}'
        values: "0x9 1x20 2+1x40"
      - series: 'miniodb_slow_queries_total{table="t"}'
        values: "0x30 0+700x40"
      - series: 'miniodb_query_duration_seconds_bucket{le="0.1"}'
        values: "0+10x30 300x40"
      - series: 'miniodb_query_duration_seconds_bucket{le="60"}'
        values: "0+10x71"
      - series: 'miniodb_query_duration_seconds_bucket{le="+Inf"}'
        values: "0+10x71"
      - series: 'miniodb_write_duration_seconds_bucket{le="0.1"}'
        values: "0+10x30 300x40"
      - series: 'miniodb_write_duration_seconds_bucket{le="60"}'
        values: "0+10x71"
      - series: 'miniodb_write_duration_seconds_bucket{le="+Inf"}'
        values: "0+10x71"
      - series: 'miniodb_flush_duration_seconds_bucket{le="0.1"}'
        values: "0+10x30 300x40"
      - series: 'miniodb_flush_duration_seconds_bucket{le="60"}'
        values: "0+10x71"
      - series: 'miniodb_flush_duration_seconds_bucket{le="+Inf"}'
        values: "0+10x71"
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: []
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - value: 9

  # Both nodes report the same backup, which first fails and later becomes overdue.
  - interval: 1m
    input_series:
      - series: 'cairn_backup_failing{job="cairn", instance="node1:9000"}'
        values: "0x20 1x60"
      - series: 'cairn_backup_failing{job="cairn", instance="node2:9000"}'
        values: "0x20 1x60"
      - series: 'cairn_backup_overdue{job="cairn", instance="node1:9000"}'
        values: "0x50 1x30"
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 25m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="BackupFails"}'
            value: 1
          - labels: '{alertname="BackupOverdue"}'
            value: 1

  - interval: 1m
    input_series:
      - series: 'cairn_verdict{instance="node1:9000", code="well"}'
        values: "1 1 0x80"
      - series: 'cairn_verdict{instance="node1:9000", code="noRedundancy"}'
        values: "0 0 1x10 0x70"
      - series: 'cairn_verdict{instance="node1:9000", code="writesAtRisk"}'
        values: "0x12 1x70"
    alert_rule_test:
      - eval_time: 8m
        alertname: StoreUnsafe
        exp_alerts:
          - exp_labels: { severity: critical, code: noRedundancy }
            exp_annotations:
              summary: "The verdict of the store is noRedundancy."
              description: "Run 'cairn admin verdict' to see the cause and the remedy."
      - eval_time: 8m
        alertname: QuorumAtRisk
      - eval_time: 20m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "Writes may fail if one more drive goes offline."
              description: "Run 'cairn admin verdict' to see which drives are offline, full or not responding."
      - eval_time: 20m
        alertname: StoreNotHealthy
      - eval_time: 70m
        alertname: StoreNotHealthy
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "The store has not been healthy for an hour."
              description: "Run 'cairn admin verdict' to see the cause and the remedy."

  # Two nodes report the same stopped sources without their names. A short failure raises no alert.
  - interval: 1m
    input_series:
      - series: 'miniodb_source_stopped{instance="node1:9090", source="_other"}'
        values: "0x10 2x20"
      - series: 'miniodb_source_stopped{instance="node2:9090", source="_other"}'
        values: "0x10 2x20"
      - series: 'miniodb_source_failing{instance="node1:9090", source="broken"}'
        values: "0x10 1x5 0 1x20"
      - series: 'miniodb_source_failing{instance="node1:9090", source="brief"}'
        values: "1x3 0x30"
    promql_expr_test:
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - labels: '{alertname="SourceStopped", source="_other"}'
            value: 1
          - labels: '{alertname="SourceFails", source="broken"}'
            value: 1

  # A lag raises an alert if it grows or stays, but not if it shrinks or belongs to the normal flow.
  - interval: 1m
    input_series:
      - series: 'miniodb_source_lag{instance="node1:9090", source="growing"}'
        values: "0+20000x40"
      - series: 'miniodb_source_lag{instance="node1:9090", source="behind"}'
        values: "500000x40"
      - series: 'miniodb_source_lag{instance="node1:9090", source="shrinking"}'
        values: "900000-10000x40"
      - series: 'miniodb_source_lag{instance="node1:9090", source="busy"}'
        values: "500x40"
      - series: 'miniodb_source_rows_total{instance="node1:9090", source="busy"}'
        values: "0+9000x40"
      - series: 'miniodb_source_rejected_total{instance="node1:9090", source="busy"}'
        values: "0x40"
      - series: 'miniodb_source_lag{instance="node1:9090", source="stuck"}'
        values: "3x40"
      - series: 'miniodb_source_rows_total{instance="node1:9090", source="stuck"}'
        values: "70x40"
      - series: 'miniodb_source_rejected_total{instance="node1:9090", source="stuck"}'
        values: "0x40"
      - series: 'miniodb_source_lag{instance="node1:9090", source="idle"}'
        values: "0x40"
      - series: 'miniodb_source_rows_total{instance="node1:9090", source="idle"}'
        values: "70x40"
      - series: 'miniodb_source_rejected_total{instance="node1:9090", source="idle"}'
        values: "0x40"
    promql_expr_test:
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - labels: '{alertname="SourceLags", source="growing"}'
            value: 1
          - labels: '{alertname="SourceLags", source="behind"}'
            value: 1
          - labels: '{alertname="SourceStalled", source="stuck"}'
            value: 1

  # A new source rejects messages before its first scrape. The sum in _other falls because a source is removed.
  - interval: 1m
    input_series:
      - series: 'miniodb_source_rejected_total{instance="node1:9090", source="old"}'
        values: "0x30 1x30"
      - series: 'miniodb_source_rejected_total{instance="node1:9090", source="new"}'
        values: "_x30 4x30"
      - series: 'miniodb_source_rejected_total{instance="node1:9090", source="_other"}'
        values: "9x30 5x30"
      - series: 'miniodb_source_misfits_total{instance="node1:9090", source="old"}'
        values: "0x30 1x30"
    promql_expr_test:
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - labels: '{alertname="SourceRejectsMessages", source="old"}'
            value: 1
          - labels: '{alertname="SourceRejectsMessages", source="new"}'
            value: 1
          - labels: '{alertname="SourceStoresMisfits", source="old"}'
            value: 1
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples: []
