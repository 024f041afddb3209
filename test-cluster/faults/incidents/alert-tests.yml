# Run after changing the alerts: promtool test rules test-cluster/faults/incidents/alert-tests.yml
rule_files: [../../../deploy/prometheus/alerts.yml]
evaluation_interval: 1h
tests:
  - name: one of two clusters vanishes for two days, and the other one loses a node
    interval: 1h
    input_series:
      - series: trimaran_health_status{status="healthy", job="a", namespace="shop", instance="1"}
        values: 1 1 stale _x48 0 0
      - series: trimaran_health_status{status="healthy", job="a", namespace="bank", instance="1"}
        values: 0x60
      - series: trimaran_health_status{status="healthy", job="a", namespace="bank", instance="2"}
        values: 1 stale
    alert_rule_test:
      - { eval_time: 1h, alertname: TrimaranMetricsAbsent, exp_alerts: [] }
      - eval_time: 3h
        alertname: TrimaranMetricsAbsent
        exp_alerts: &shop
          - exp_labels: { severity: critical, job: a, namespace: shop }
            exp_annotations: &annotations
              summary: No node of the cluster reports metrics, so its other alerts cannot fire.
              description: If the cluster was removed on purpose, silence this alert for seven days.
      - { eval_time: 48h, alertname: TrimaranMetricsAbsent, exp_alerts: *shop }
      - { eval_time: 52h, alertname: TrimaranMetricsAbsent, exp_alerts: [] }
  - name: the only cluster stays away for more than seven days
    interval: 1h
    input_series:
      - series: trimaran_health_status{status="healthy", job="a", instance="1"}
        values: 1 stale
    alert_rule_test:
      - eval_time: 8d
        alertname: TrimaranMetricsAbsent
        exp_alerts:
          - { exp_labels: { severity: critical }, exp_annotations: *annotations }
