# Alerts for Prometheus, each with the page that says what to do. Made by archlint: change the manifest instead.
# Check them with: promtool check rules alerts.yaml
groups:
- name: error budgets
  rules:
  - alert: buy_budget_1h
    expr: (sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[1h])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[1h]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[1h])) > 0.0144 and (sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[5m])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[5m]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[5m])) > 0.0144
    for: 2m
    labels:
      severity: page
      component: web
    annotations:
      summary: buy has used 2% of its error budget within 1h
      runbook: web.md
  - alert: buy_budget_6h
    expr: (sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[6h])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[6h]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[6h])) > 0.006 and (sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[30m])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[30m]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[30m])) > 0.006
    for: 2m
    labels:
      severity: page
      component: web
    annotations:
      summary: buy has used 5% of its error budget within 6h
      runbook: web.md
  - alert: buy_budget_3d
    expr: (sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[3d])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[3d]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[3d])) > 0.001 and (sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[6h])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[6h]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[6h])) > 0.001
    for: 2m
    labels:
      severity: ticket
      component: web
    annotations:
      summary: buy has used 10% of its error budget within 3d
      runbook: web.md
- name: web
  rules:
  - alert: web_share_of_requests_that_fail
    expr: (sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[5m])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[5m]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[5m])) > 0.001
    for: 5m
    labels:
      severity: ticket
      component: web
    annotations:
      summary: 'web: share of requests that fail, above 0.1% (what buy allows)'
      runbook: web.md
  - alert: web_instances_that_are_ready
    expr: sum(kube_pod_status_ready{condition="true", pod=~"web-.*"}) < 3
    for: 5m
    labels:
      severity: ticket
      component: web
    annotations:
      summary: 'web: instances that are ready, below 3'
      runbook: web.md
  - alert: web_restarts_in_the_last_10_minutes
    expr: sum(increase(kube_pod_container_status_restarts_total{pod=~"web-.*"}[10m])) > 0
    for: 5m
    labels:
      severity: ticket
      component: web
    annotations:
      summary: 'web: restarts in the last 10 minutes, above 0'
      runbook: web.md
  - alert: web_is_not_measured
    expr: absent((sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web", http_response_status_code=~"5.."}[5m])) or 0 * sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[5m]))) / sum(rate(http_server_request_duration_seconds_count{job=~"(.*/)?web"}[5m]))) or absent(sum(kube_pod_status_ready{condition="true", pod=~"web-.*"})) or absent(sum(increase(kube_pod_container_status_restarts_total{pod=~"web-.*"}[10m])))
    for: 1h
    labels:
      severity: ticket
      component: web
    annotations:
      summary: 'web: nobody measures one of these, so no alert can report it: share of requests that fail, instances that are ready, restarts in the last 10 minutes'
      runbook: web.md
- name: db
  rules:
  - alert: db_connections_in_use
    expr: sum(pg_stat_activity_count{instance=~"db.*"}) > 75
    for: 5m
    labels:
      severity: ticket
      component: db
    annotations:
      summary: 'db: connections in use, above 75 (75% of the default max_connections)'
      runbook: db.md
  - alert: db_longest_transaction
    expr: max(pg_stat_activity_max_tx_duration{instance=~"db.*"}) > 300
    for: 5m
    labels:
      severity: ticket
      component: db
    annotations:
      summary: 'db: longest transaction, above 5m'
      runbook: db.md
  - alert: db_instances_that_are_ready
    expr: sum(kube_pod_status_ready{condition="true", pod=~"db-.*"}) < 2
    for: 5m
    labels:
      severity: ticket
      component: db
    annotations:
      summary: 'db: instances that are ready, below 2'
      runbook: db.md
  - alert: db_is_not_measured
    expr: absent(sum(pg_stat_activity_count{instance=~"db.*"})) or absent(max(pg_stat_activity_max_tx_duration{instance=~"db.*"})) or absent(sum(kube_pod_status_ready{condition="true", pod=~"db-.*"}))
    for: 1h
    labels:
      severity: ticket
      component: db
    annotations:
      summary: 'db: nobody measures one of these, so no alert can report it: connections in use, longest transaction, instances that are ready'
      runbook: db.md
