# Run after changing the alert:
# promtool test rules test-cluster/faults/incidents/mirror-alert-tests.yml
rule_files: [../../../deploy/prometheus/alerts.yml]
evaluation_interval: 1m
tests:
  - name: the copier dies after ten minutes, and the coordinator moves while it is down
    interval: 1m
    input_series:
      - series: trimaran_mirror_lag_age_seconds{job="a", topic="t", instance="1"}
        values: 1x9 1+60x9 stale
      - series: trimaran_mirror_lag_age_seconds{job="a", topic="t", instance="2"}
        values: _x21 661+60x9
    alert_rule_test:
      - { eval_time: 16m, alertname: TrimaranMirrorLag, exp_alerts: [] }
      - eval_time: 17m
        alertname: TrimaranMirrorLag
        exp_alerts: &firing
          - exp_labels: { severity: warning, job: a }
            exp_annotations:
              summary: A mirror is more than two minutes behind its source, or its copier is down.
              description: >-
                "trimaran mirror status" names the topics. Check that "trimaran mirror run" is
                running.
      - { eval_time: 22m, alertname: TrimaranMirrorLag, exp_alerts: *firing }
  - name: the group offsets were never copied
    interval: 1m
    input_series:
      - series: trimaran_mirror_group_offsets_age_seconds{job="a", topic="t"}
        values: Inf Inf Inf Inf Inf Inf Inf
    alert_rule_test:
      - { eval_time: 6m, alertname: TrimaranMirrorLag, exp_alerts: *firing }
  - name: one partition falls behind
    interval: 1m
    input_series:
      - series: trimaran_mirror_source_end_offset{job="a", topic="t", partition="0"}
        values: 0+1000x20
      - series: trimaran_mirror_copied_offset{job="a", topic="t", partition="0"}
        values: 0+1000x20
      - series: trimaran_mirror_source_end_offset{job="a", topic="t", partition="1"}
        values: 0+2x20
      - series: trimaran_mirror_copied_offset{job="a", topic="t", partition="1"}
        values: 0+1x20
    alert_rule_test:
      - { eval_time: 10m, alertname: TrimaranMirrorLag, exp_alerts: *firing }
  - name: a busy mirror, whose former coordinator still reports, is promoted after 15 minutes
    interval: 1m
    input_series:
      - series: trimaran_mirror_source_end_offset{job="a", topic="t", partition="0", instance="1"}
        values: 90000+100000x14 stale
      - series: trimaran_mirror_copied_offset{job="a", topic="t", partition="0", instance="1"}
        values: 0+100000x14 stale
      - series: trimaran_mirror_lag_age_seconds{job="a", topic="t", instance="1"}
        values: 1x5 61 121 1x6 stale
      - series: trimaran_mirror_copied_offset{job="a", topic="t", partition="0", instance="2"}
        values: 0x14 stale
      - series: trimaran_mirror_lag_age_seconds{job="a", topic="t", instance="2"}
        values: 1+60x14 stale
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="TrimaranMirrorLag", alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []
  - name: a topic is missing from minute 5 on, and a user only during one scrape
    interval: 1m
    input_series:
      - series: trimaran_mirror_difference{job="a", kind="topic", name="refunds"}
        values: _x5 1x10
      - series: trimaran_mirror_difference{job="a", kind="user", name="webshop"}
        values: _x5 1 stale
    alert_rule_test:
      - { eval_time: 7m, alertname: TrimaranMirrorIncomplete, exp_alerts: [] }
      - eval_time: 8m
        alertname: TrimaranMirrorIncomplete
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: topic, name: refunds }
            exp_annotations:
              summary: A mirror differs from its source in the topic refunds.
              description: >-
                A failover would leave it behind. "trimaran mirror status" shows the cause and the
                fix.
  - name: the source's registry fails after ten minutes
    interval: 1m
    input_series:
      - series: trimaran_mirror_inventory_age_seconds{job="a", kind="subject"}
        values: 5x9 5+60x20
      - series: trimaran_mirror_inventory_age_seconds{job="a", kind="topic"}
        values: 5x30
      - series: trimaran_health_condition{job="a", rule="mirrorIncomplete"}
        values: 0x19 1x10
    alert_rule_test:
      - { eval_time: 22m, alertname: TrimaranMirrorInventoryStale, exp_alerts: [] }
      - eval_time: 24m
        alertname: TrimaranMirrorInventoryStale
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: subject }
            exp_annotations:
              summary: A mirror is no longer comparing each subject with its source.
              description: >-
                The copier is down, or cannot read them. "trimaran mirror status" shows the cause.
