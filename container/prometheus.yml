# Scrapes the services of compose.yaml. The metrics are listed in docs/reference/metrics.md.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: etcd
    static_configs:
      - targets: ["172.30.77.11:2379", "172.30.77.12:2379", "172.30.77.13:2379"]
  - job_name: node
    static_configs:
      - targets: ["172.30.77.21:9464", "172.30.77.22:9464", "172.30.77.23:9464"]
  - job_name: gateway
    static_configs:
      - targets: ["172.30.77.31:9464", "172.30.77.32:9464"]
