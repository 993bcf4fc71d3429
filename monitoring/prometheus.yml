# A Prometheus configuration for one API and one worker on the same machine. See docs/operations/monitoring.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
# Relative to this file.
rule_files: [rules.yml]
scrape_configs:
  - job_name: lastro
    static_configs:
      # LASTRO_PORT and LASTRO_WORKER_PORT. `lastro up` has only the first.
      - targets: ['127.0.0.1:8080', '127.0.0.1:8082']
    # From another machine or container, use a client of your issuer that has the scope ops:read.
    # oauth2:
    #   client_id: prometheus
    #   client_secret_file: /etc/prometheus/lastro-secret
    #   token_url: https://login.bank.example/token
