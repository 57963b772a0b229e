# Prometheus configuration for a cluster of four nodes. Scrape each node directly, not through a load balancer, because each node
# reports only its own requests.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - cairn.rules.yml

scrape_configs:
  - job_name: cairn
    metrics_path: /cairn/metrics
    # Use https if the nodes have certificates.
    scheme: http
    authorization:
      # This file holds only the bearer_token that 'mc admin prometheus generate' prints. Make it readable only by Prometheus. Omit the
      # authorization if the nodes run with --metrics-access public.
      credentials_file: /etc/prometheus/cairn.token
    static_configs:
      - targets:
          - node1:9000
          - node2:9000
          - node3:9000
          - node4:9000

  # Uncomment this job if the nodes serve tables:
  # - job_name: cairn-tables
  #   static_configs:
  #     - targets: [node1:9090, node2:9090, node3:9090, node4:9090]
