/**
 * The metric names that published Kafka dashboards query. Each name is listed under its first
 * source. `labels` are those by which panels select or group, apart from those that Prometheus
 * adds.
 */
export interface PublishedBoards {
  readonly source: string
  readonly names: readonly string[]
}

const topicCounters = ['bytesin', 'bytesout', 'messagesin', 'totalfetchrequests'] as const
const ofTopics = (ending: string): readonly string[] =>
  topicCounters.map(counter => `kafka_server_brokertopicmetrics_${counter}${ending}`)
const words = (text: string): readonly string[] => text.trim().split(/\s+/)

/** The names that `/metrics` has. */
export const served: readonly PublishedBoards[] = [
  {
    source: 'Strimzi, examples/metrics: strimzi-kafka, strimzi-kraft; Grafana board 721',
    names: [
      ...ofTopics('_total'),
      ...words(`
        kafka_server_brokertopicmetrics_failedfetchrequests_total
        kafka_server_brokertopicmetrics_failedproducerequests_total
        kafka_server_brokertopicmetrics_totalproducerequests_total
        kafka_cluster_partition_atminisr kafka_cluster_partition_replicascount
        kafka_cluster_partition_underminisr kafka_controller_kafkacontroller_activecontrollercount
        kafka_controller_kafkacontroller_offlinepartitionscount kafka_log_log_size
        kafka_network_socketserver_networkprocessoravgidle_percent
        kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent
        kafka_server_kafkaserver_linux_disk_read_bytes kafka_server_kafkaserver_linux_disk_write_bytes
        kafka_server_replicamanager_leadercount kafka_server_replicamanager_partitioncount
        kafka_server_replicamanager_underreplicatedpartitions
        kafka_server_socket_server_metrics_connection_count
        kafka_server_raftmetrics_current_epoch kafka_server_raftmetrics_current_leader
        kafka_server_raftmetrics_current_state kafka_server_raftmetrics_high_watermark
        kafka_server_raftmetrics_log_end_offset
        process_cpu_seconds_total process_open_fds`),
    ],
  },
  {
    source: 'Strimzi, examples/metrics/strimzi-metrics-reporter: strimzi-kafka',
    names: [
      ...ofTopics('persec_total'),
      ...words(`
        kafka_server_brokertopicmetrics_failedfetchrequestspersec_total
        kafka_server_brokertopicmetrics_failedproducerequestspersec_total
        kafka_server_brokertopicmetrics_totalproducerequestspersec_total
        kafka_network_socketserver_networkprocessoravgidlepercent`),
    ],
  },
  {
    source: 'Confluent, jmx-monitoring-stacks: kafka-cluster, kafka-topics, kraft; Grafana Cloud',
    names: [
      ...ofTopics('persec'),
      ...words(`
        kafka_controller_kafkacontroller_activebrokercount
        kafka_controller_kafkacontroller_fencedbrokercount
        kafka_controller_kafkacontroller_globalpartitioncount
        kafka_controller_kafkacontroller_globaltopiccount
        kafka_controller_kafkacontroller_preferredreplicaimbalancecount
        kafka_coordinator_group_groupmetadatamanager_numgroups
        kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance
        kafka_coordinator_group_groupmetadatamanager_numgroupsdead
        kafka_coordinator_group_groupmetadatamanager_numgroupsempty
        kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance
        kafka_coordinator_group_groupmetadatamanager_numgroupsstable
        kafka_log_log_logendoffset kafka_log_log_logstartoffset
        kafka_network_requestmetrics_errorspersec kafka_network_requestmetrics_remotetimems
        kafka_network_requestmetrics_requestqueuetimems kafka_network_requestmetrics_requestspersec
        kafka_network_requestmetrics_totaltimems
        kafka_server_brokertopicmetrics_totalproducerequestspersec
        kafka_server_fetchsessioncache_numincrementalfetchsessions
        kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate
        kafka_server_kafkaserver_brokerstate
        kafka_server_raft_metrics_current_epoch kafka_server_raft_metrics_current_leader
        kafka_server_raft_metrics_high_watermark
        kafka_server_replicafetchermanager_maxlag
        kafka_server_replicamanager_isrexpandspersec kafka_server_replicamanager_isrshrinkspersec
        kafka_server_socketservermetrics_connection_close_rate
        kafka_server_socketservermetrics_connection_count
        kafka_server_socketservermetrics_connection_creation_rate`),
    ],
  },
  {
    source: 'Grafana, jsonnet-libs: kafka-observ-lib, with the names of Bitnami’s charts',
    names: [
      ...ofTopics('persec_count'),
      ...words(`
        kafka_cluster_partition_underreplicated
        kafka_controller_kafkacontroller_activecontrollercount_value
        kafka_controller_kafkacontroller_offlinepartitionscount_value
        kafka_controller_kafkacontroller_preferredreplicaimbalancecount_value
        kafka_network_requestmetrics_remotetimems_count
        kafka_network_requestmetrics_requestqueuetimems_count
        kafka_server_kafkaserver_total_brokerstate_value
        kafka_server_replicamanager_isrexpands_total kafka_server_replicamanager_isrshrinks_total
        kafka_server_replicamanager_total_isrexpandspersec_count
        kafka_server_replicamanager_total_isrshrinkspersec_count
        kafka_server_replicamanager_total_partitioncount_value
        process_max_fds process_resident_memory_bytes process_start_time_seconds`),
    ],
  },
  {
    source: 'kafka_exporter: its own board, Grafana board 7589; Strimzi: strimzi-kafka-exporter',
    names: words(`
      kafka_broker_info kafka_brokers kafka_consumergroup_current_offset
      kafka_consumergroup_current_offset_sum kafka_consumergroup_lag kafka_consumergroup_lag_sum
      kafka_consumergroup_members kafka_topic_partition_current_offset
      kafka_topic_partition_in_sync_replica kafka_topic_partition_leader
      kafka_topic_partition_leader_is_preferred kafka_topic_partition_oldest_offset
      kafka_topic_partition_replicas kafka_topic_partition_under_replicated_partition
      kafka_topic_partitions`),
  },
]

/**
 * Names that the same dashboards query but `/metrics` lacks. docs/reference/metrics.md explains
 * why.
 */
export const withoutCounterpart: readonly string[] = words(`
  java_lang_ jvm_ kafka_connect_ kafka_consumer_lag_millis kafka_consumergroup_uncommitted_offsets
  kafka_controller_controllereventmanager_ kafka_controller_controllerstats_uncleanleaderelections
  kafka_controller_kafkacontroller_lastappliedrecordlagms
  kafka_controller_kafkacontroller_metadataerrorcount kafka_log_log_tiersize
  kafka_network_acceptor_acceptorblockedpercent kafka_network_requestchannel_
  kafka_network_requestmetrics_deprecatedrequestspersec kafka_network_requestmetrics_localtimems
  kafka_network_requestmetrics_responsequeuetimems kafka_network_requestmetrics_responsesendtimems
  kafka_server_brokertopicmetrics_fetchmessageconversions
  kafka_server_brokertopicmetrics_producemessageconversions kafka_server_fetch_byte_rate
  kafka_server_fetch_throttle_time kafka_server_produce_byte_rate kafka_server_produce_throttle_time
  kafka_server_request_ kafka_server_fetchsessioncache_incrementalfetchsessionevictions
  kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total
  kafka_server_raft_metrics_append_records_rate kafka_server_raft_metrics_commit_latency
  kafka_server_raft_metrics_election_latency kafka_server_raft_metrics_fetch_records_rate
  kafka_server_raftmetrics_append_records_rate kafka_server_raftmetrics_commit_latency
  kafka_server_raftmetrics_current_vote kafka_server_raftmetrics_fetch_records_rate
  kafka_server_raftchannelmetrics_ kafka_server_replicafetchermanager_minfetchrate
  kafka_server_sessionexpirelistener_
  kafka_server_socketservermetrics_connections kafka_server_transaction_coordinator_metrics_
  kafka_server_zookeeperclientmetrics_ kafka_tier_`)
