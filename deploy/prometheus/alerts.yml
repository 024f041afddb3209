# One alert per health rule; `trimaran why` names the cause. See docs/operate/monitoring.md.
# The labels job and namespace identify a cluster.
groups:
  - name: trimaran
    rules:
      - alert: TrimaranRecordsLost
        expr: max by (job, namespace) (trimaran_health_condition{rule="recordsLost"}) == 1
        labels:
          severity: critical
        annotations:
          summary: Acknowledged records were lost in the last hour.
          description: >-
            "trimaran why" shows the cause, and whether the records can be restored.
      - alert: TrimaranNoQuorum
        expr: max by (job, namespace) (trimaran_health_condition{rule="noQuorum"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A node has no contact with a quorum leader.
      - alert: TrimaranPartitionsOffline
        expr: max by (job, namespace) (trimaran_health_condition{rule="offline"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Partitions have no leader.
      - alert: TrimaranWritesRejected
        expr: max by (job, namespace) (trimaran_health_condition{rule="writesRefused"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Partitions reject writes.
      - alert: TrimaranDiskHung
        expr: max by (job, namespace) (trimaran_health_condition{rule="diskHung"}) == 1
        labels:
          severity: critical
        annotations:
          summary: A disk has stopped completing I/O.
      - alert: TrimaranLogDirectoryOffline
        expr: max by (job, namespace) (trimaran_health_condition{rule="logDirOffline"}) == 1
        labels:
          severity: critical
        annotations:
          summary: A log directory has failed, is missing or is hung.
      - alert: TrimaranReplicaCorrupt
        expr: max by (job, namespace) (trimaran_health_condition{rule="corrupt"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A replica has corrupt, unreadable or missing data.
      - alert: TrimaranRecordsQuarantined
        expr: max by (job, namespace) (trimaran_health_condition{rule="quarantined"}) == 1
        labels:
          severity: critical
        annotations:
          summary: Committed records exist only in a stray directory.
      - alert: TrimaranLinkDown
        expr: max by (job, namespace) (trimaran_health_condition{rule="linkDown"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Two running nodes cannot reach each other.
          description: >-
            "trimaran why" names the nodes, the address and the error.
      - alert: TrimaranDiskFull
        expr: max by (job, namespace) (trimaran_health_condition{rule="diskFull"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A disk is full.
      - alert: TrimaranTierUnavailable
        expr: max by (job, namespace) (trimaran_health_condition{rule="tierUnavailable"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Records in tiered storage cannot be read.
      - alert: TrimaranTierConflict
        expr: max by (job, namespace) (trimaran_health_condition{rule="tierConflict"}) == 1
        labels:
          severity: critical
        annotations:
          summary: Another cluster uses the same tier in the object store.
      # The condition also covers a crash, which resets the counter. The counter also works if the
      # error is in the health rules.
      - alert: TrimaranInternalErrors
        expr: max by (job, namespace) (trimaran_health_condition{rule="internalError"}) == 1
          or sum by (job, namespace) (increase(trimaran_internal_errors_total[5m])) > 0
        labels:
          severity: critical
        annotations:
          summary: A node had an unexpected exception, which is a bug in Trimaran.
          description: >-
            "trimaran why" names the node and the component. The node's log has the stack.
      - alert: TrimaranFetchesStalled
        expr: max by (job, namespace) (trimaran_health_condition{rule="fetchStalled"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Fetches below the high watermark keep returning no records.
      - alert: TrimaranWritesStalled
        expr: max by (job, namespace) (trimaran_health_condition{rule="produceStalled"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Produce requests keep timing out or failing.
      - alert: TrimaranDeadLettersStalled
        expr: max by (job, namespace) (trimaran_health_condition{rule="deadLettersStalled"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A share group cannot write to its dead-letter queue.
      - alert: TrimaranDeadLettersDropped
        # Only nodes of release 0.7.0 set the condition.
        expr: >-
          max by (job, namespace) (trimaran_health_condition{rule="deadLettersDropped"}) == 1
          or sum by (job, namespace)
          (increase(kafka_server_sharegroupmetrics_deadletterqueuedroppedrecords_total[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: Records got no dead-letter record. The broker log has their offsets.
      - alert: TrimaranCutoverInterrupted
        expr: max by (job, namespace) (trimaran_health_condition{rule="cutoverInterrupted"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A mirror's promotion or return was interrupted. Both clusters may reject writes.
          description: >-
            "trimaran why" names the topics, and the commands that continue or cancel it.
      # One node reports these series. last_over_time bridges a move to another node, and min and
      # max ignore a node that has not noticed the move. The ages grow if the copier is dead.
      - alert: TrimaranMirrorLag
        expr: >-
          group by (job, namespace) (
          min by (job, namespace, topic) (last_over_time(trimaran_mirror_lag_age_seconds[2m])) > 120
          or min by (job, namespace, topic)
          (last_over_time(trimaran_mirror_group_offsets_age_seconds[2m])) > 120
          or max by (job, namespace, topic, partition)
          (last_over_time(trimaran_mirror_source_end_offset[2m] offset 2m))
          > max by (job, namespace, topic, partition)
          (last_over_time(trimaran_mirror_copied_offset[2m])))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A mirror is more than two minutes behind its source, or its copier is down.
          description: >-
            "trimaran mirror status" names the topics. Check that "trimaran mirror run" is running.
      - alert: TrimaranMirrorIncomplete
        expr: >-
          group by (job, namespace, kind, name) (last_over_time(trimaran_mirror_difference[2m]))
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: A mirror differs from its source in the {{ $labels.kind }} {{ $labels.name }}.
          description: >-
            A failover would leave it behind. "trimaran mirror status" shows the cause and the fix.
      - alert: TrimaranMirrorInventoryStale
        # The condition excludes a copier that was meant to exit once it had caught up.
        expr: >-
          min by (job, namespace, kind)
          (last_over_time(trimaran_mirror_inventory_age_seconds[2m])) > 600
          and on (job, namespace)
          max_over_time(trimaran_health_condition{rule="mirrorIncomplete"}[2m]) == 1
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: A mirror is no longer comparing each {{ $labels.kind }} with its source.
          description: >-
            The copier is down, or cannot read them. "trimaran mirror status" shows the cause.
      - alert: TrimaranTransactionHanging
        expr: max by (job, namespace) (trimaran_health_condition{rule="hanging"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: An open transaction blocks read_committed consumers.
      - alert: TrimaranGroupStalled
        expr: max by (job, namespace) (trimaran_health_condition{rule="stuck"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A consumer group has lag and commits no progress.
      # Consumers that assign partitions themselves, as Flink does, commit without being members.
      # The groups of a mirrored topic have their members on the source.
      - alert: TrimaranGroupWithoutConsumers
        expr: >-
          max by (job, namespace, consumergroup, topic) (kafka_consumergroup_lag_sum)
          > max by (job, namespace, consumergroup, topic) (kafka_consumergroup_lag_sum offset 10m)
          and max by (job, namespace, consumergroup, topic) (kafka_consumergroup_current_offset_sum)
          == max by (job, namespace, consumergroup, topic)
          (kafka_consumergroup_current_offset_sum offset 10m)
          and on (job, namespace, consumergroup)
          max by (job, namespace, consumergroup) (kafka_consumergroup_members) == 0
          unless on (job, namespace, topic) last_over_time(trimaran_mirror_lag_age_seconds[2m])
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A group has no members and commits nothing, while its lag grows.
          description: >-
            Start the application. If it is retired, delete the group with "trimaran groups delete".
      # A new application is NotReady for a few seconds.
      - alert: TrimaranStreamsGroupNotReady
        expr: >-
          max by (job, namespace) (
          kafka_server_group_coordinator_metrics_streams_group_count{state="NotReady"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A streams group runs no tasks, because its topics are not ready.
          description: >-
            "trimaran why" names the group, and the topics that are missing or have the wrong
            partition count.
      - alert: TrimaranTierFailing
        expr: max by (job, namespace) (trimaran_health_condition{rule="tierFailing"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Uploads, backups or deletions in tiered storage fail.
          description: Run "trimaran tier status" for the cause and the local and remote sizes.
      - alert: TrimaranDiskFillingUp
        expr: max by (job, namespace) (trimaran_health_condition{rule="soonFull"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A disk will be full within six hours.
      - alert: TrimaranDiskSlow
        expr: max by (job, namespace) (trimaran_health_condition{rule="slowDisk"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A disk is slow.
      - alert: TrimaranRetentionShortened
        expr: max by (job, namespace) (trimaran_health_condition{rule="retention"}) == 1
        labels:
          severity: warning
        annotations:
          summary: A configuration change has deleted records.
      - alert: TrimaranUnderReplicated
        expr: max by (job, namespace) (trimaran_health_condition{rule="fragile"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A node is down, or replicas are out of sync.
      - alert: TrimaranTierLag
        expr: max by (job, namespace) (trimaran_health_condition{rule="tierLag"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Tiered storage is behind its recovery point target.
          description: Run "trimaran tier status" for the cause and the local and remote sizes.
      # The node decides what is due, because it knows which certificates are being rotated.
      - alert: TrimaranCertificateExpiring
        expr: trimaran_certificate_expiring == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A TLS certificate expires soon, or has expired.
          description: >-
            "trimaran why" names the certificate and its expiry. Replace it in the store; no restart
            is needed.
      - alert: TrimaranNodeWarning
        expr: max by (job, namespace) (trimaran_health_condition{rule="warning"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node reports a problem that needs an operator.
      - alert: TrimaranHealthUnknown
        expr: max by (job, namespace) (trimaran_health_status{status="unknown"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node cannot verify that the cluster is healthy.
      - alert: TrimaranGroupLagUnknown
        expr: max by (job, namespace) (trimaran_consumergroup_unknown_lags) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The lag of some groups is unknown, so alerts on it cannot fire.
          description: A partition is offline, or its leader does not respond to the coordinator.
      - alert: TrimaranSeriesLimitReached
        expr: max by (job, namespace) (trimaran_metrics_series_needed > trimaran_metrics_series_limit)
        for: 15m
        labels:
          severity: info
        annotations:
          summary: Metrics are aggregated, so queries by partition may have no data.
          description: Set metrics.series.max to at least {{ $value }} to get every series.
      - alert: TrimaranNodeUnreachable
        expr: up == 0 and on (job, namespace) max_over_time(trimaran_health_status[1d])
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
      # Service discovery removes the targets of deleted pods, so they have no `up` series.
      - alert: TrimaranMetricsAbsent
        expr: >-
          group by (job, namespace) (last_over_time(trimaran_health_status{status="healthy"}[7d]))
          unless on (job, namespace) trimaran_health_status
          or group(absent_over_time(trimaran_health_status{status="healthy"}[7d]))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No node of the cluster reports metrics, so its other alerts cannot fire.
          description: If the cluster was removed on purpose, silence this alert for seven days.
