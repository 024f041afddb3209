# Run after changing the alert:
# promtool test rules test-cluster/faults/incidents/group-alert-tests.yml
rule_files: [../../../deploy/prometheus/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a consumer crashes after twenty minutes, and returns after fifty
    interval: 1m
    input_series:
      - series: kafka_consumergroup_members{consumergroup="g", job="a"}
        values: 1x20 0x29 1x10
      - series: kafka_consumergroup_current_offset_sum{consumergroup="g", topic="t", job="a"}
        values: 0+10x20 200x29 500+10x10
      - series: kafka_consumergroup_lag_sum{consumergroup="g", topic="t", job="a"}
        values: 0x20 10+10x29 0x10
    alert_rule_test:
      - { eval_time: 30m, alertname: TrimaranGroupWithoutConsumers, exp_alerts: [] }
      - eval_time: 36m
        alertname: TrimaranGroupWithoutConsumers
        exp_alerts:
          - exp_labels: { severity: warning, job: a, consumergroup: g, topic: t }
            exp_annotations:
              summary: A group has no members and commits nothing, while its lag grows.
              description: >-
                Start the application. If it is retired, delete the group with "trimaran groups
                delete".
      - { eval_time: 52m, alertname: TrimaranGroupWithoutConsumers, exp_alerts: [] }
  - name: one group commits without members, one has an idle topic, and one has a stalled member
    interval: 1m
    input_series:
      - series: kafka_consumergroup_members{consumergroup="flink", job="a"}
        values: 0x40
      - series: kafka_consumergroup_current_offset_sum{consumergroup="flink", topic="t", job="a"}
        values: 0+10x40
      - series: kafka_consumergroup_lag_sum{consumergroup="flink", topic="t", job="a"}
        values: 0+5x40
      - series: kafka_consumergroup_members{consumergroup="idle", job="a"}
        values: 0x40
      - series: kafka_consumergroup_current_offset_sum{consumergroup="idle", topic="u", job="a"}
        values: 7x40
      - series: kafka_consumergroup_lag_sum{consumergroup="idle", topic="u", job="a"}
        values: 3x40
      - series: kafka_consumergroup_members{consumergroup="stalled", job="a"}
        values: 1x40
      - series: kafka_consumergroup_current_offset_sum{consumergroup="stalled", topic="t", job="a"}
        values: 7x40
      - series: kafka_consumergroup_lag_sum{consumergroup="stalled", topic="t", job="a"}
        values: 0+15x40
    alert_rule_test:
      - { eval_time: 35m, alertname: TrimaranGroupWithoutConsumers, exp_alerts: [] }
  - name: a standby has the offsets of a group that is stalled on the source
    interval: 1m
    input_series:
      - series: kafka_consumergroup_members{consumergroup="g", job="a"}
        values: 0x40
      - series: kafka_consumergroup_current_offset_sum{consumergroup="g", topic="t", job="a"}
        values: 7x40
      - series: kafka_consumergroup_lag_sum{consumergroup="g", topic="t", job="a"}
        values: 0+15x40
      - series: trimaran_mirror_lag_age_seconds{topic="t", job="a"}
        values: 1x40
    alert_rule_test:
      - { eval_time: 35m, alertname: TrimaranGroupWithoutConsumers, exp_alerts: [] }
