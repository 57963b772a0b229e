# What promtool plays against the alerts for sites: the other of two sites goes away after two minutes.
rule_files:
  - ../../../deploy/prometheus/sites.rules.yml

evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: 'cairn_federation_site_up{instance="north:9000", site="south"}'
        values: "1 1 0x40"
      - series: 'cairn_federation_behind_seconds{instance="north:9000", site="south"}'
        values: "0 0 0+60x40"
      - series: 'cairn_federation_has_quorum{instance="north:9000"}'
        values: "1 1 0x40"
      - series: 'cairn_federation_problems{instance="north:9000"}'
        values: "0 0 1x40"
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="SiteDown"}', value: 1 }
          - { labels: '{alertname="SitesLackQuorum"}', value: 1 }
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - { labels: "{}", value: 4 }
