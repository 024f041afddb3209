# Run after changing the alert:
# promtool test rules test-cluster/faults/incidents/streams-alert-tests.yml
rule_files: [../../../deploy/prometheus/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a group is not ready for twenty minutes, and its coordinator moves meanwhile
    interval: 1m
    input_series:
      - series: kafka_server_group_coordinator_metrics_streams_group_count{state="NotReady", job="a", instance="1"}
        values: 1x9 0x20
      - series: kafka_server_group_coordinator_metrics_streams_group_count{state="NotReady", job="a", instance="2"}
        values: 0x10 1x8 0x10
    alert_rule_test:
      - { eval_time: 4m, alertname: TrimaranStreamsGroupNotReady, exp_alerts: [] }
      - eval_time: 16m
        alertname: TrimaranStreamsGroupNotReady
        exp_alerts:
          - exp_labels: { severity: warning, job: a }
            exp_annotations:
              summary: A streams group runs no tasks, because its topics are not ready.
              description: >-
                "trimaran why" names the group, and the topics that are missing or have the wrong
                partition count.
      - { eval_time: 20m, alertname: TrimaranStreamsGroupNotReady, exp_alerts: [] }
  - name: two applications start, and each waits a minute for its internal topics
    interval: 1m
    input_series:
      - series: kafka_server_group_coordinator_metrics_streams_group_count{state="NotReady", job="a"}
        values: 1 1 0x3 1 1 0x20
    alert_rule_test:
      - { eval_time: 6m, alertname: TrimaranStreamsGroupNotReady, exp_alerts: [] }
