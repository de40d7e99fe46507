# Scrapes the nodes of `cluster/local up`. Replace the targets with the HTTP addresses of your nodes.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: tandem
    static_configs:
      - targets: ["127.0.0.1:7880", "127.0.0.2:7880", "127.0.0.3:7880"]
