# Prometheus for a cluster of four nodes. Ask each node, and not a balancer in front of them: each tells of its own requests.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - cairn.rules.yml

scrape_configs:
  - job_name: cairn
    metrics_path: /cairn/metrics
    # With certificates: https
    scheme: http
    authorization:
      # What 'mc admin prometheus generate' prints as bearer_token, alone in a file that only Prometheus can read. Leave it out
      # when the nodes run with --metrics-access public.
      credentials_file: /etc/prometheus/cairn.token
    static_configs:
      - targets:
          - node1:9000
          - node2:9000
          - node3:9000
          - node4:9000

  # Where nodes serve tables:
  # - job_name: cairn-tables
  #   static_configs:
  #     - targets: [node1:9090, node2:9090, node3:9090, node4:9090]
