export type { AclIndex, AclIndexer } from './security/acl-index.ts'
export type { ChangeOrigin } from './records/change-origin.ts'
export * from './requests/controller-requests.ts'
export type { ElectionBlocker } from './partitions/election-blocker.ts'
export { deltaBetweenInSteps } from './image/delta-between.ts'
export { Delta } from './image/delta.ts'
export * from './features.ts'
export * from './image/image-types.ts'
export {
  compareMaps,
  configKey,
  parseConfigResource,
  emptyImage,
  enablesTiering,
  groupIdsWithConfigs,
  isTieredTopic,
  noConfigs,
  partitionOf,
  targetReplicationFactor,
} from './image/image.ts'
export * from './internal-topics.ts'
export * from './partitions/replication-defaults.ts'
export * from './image/loader.ts'
export * from './requests/metadata-channel.ts'
export * from './partitions/partition-states.ts'
export { type MapKey, PersistentMap } from './image/persistent-map.ts'
export { decodeRecords, encodeRecords } from './records/record-codec.ts'
export * from './security/quota-precedence.ts'
export { sortQuotaComponents } from './security/quota-entity-order.ts'
export * from './records/records.ts'
export * from './partitions/replica-states.ts'
export { isRestorable } from './records/restorable-records.ts'
export * from './security/security-records.ts'
export * from './security/security-rules.ts'
export * from './security/subnet-acls.ts'
export { decodeSnapshotInSteps, encodeSnapshotInSlices, snapshotRecords } from './image/snapshot.ts'
export {
  type RecordCause,
  replicatedEventId,
  type AuditHeader,
  type AuditEvent,
} from './records/audit-header.ts'
export type { Transition } from './partitions/state-change-log.ts'

export * from './configs/advertised-listeners.ts'
export * from './configs/authorizer-settings.ts'
export * from './configs/config-def.ts'
export * from './configs/config-sources.ts'
export * from './configs/config-tables.ts'
export * from './configs/connection-limits.ts'
export * from './configs/cordon.ts'
export * from './configs/describe-configs.ts'
export { groupConfigs } from './configs/group-keys.ts'
export * from './configs/group-settings.ts'
export * from './configs/min-isr-origin.ts'
export * from './configs/shared-settings.ts'

export * from './configs/settings.ts'
export * from './configs/topic-config.ts'
export * from './configs/schema-validation.ts'
export { topicConfigs } from './configs/topic-config-table.ts'
export * from './records/format-version.ts'
export {
  dynamicSecurityProblem,
  isDynamicTlsKey,
  listenerOfStoreKey,
} from './configs/dynamic-security.ts'
export {
  includesPartition,
  isInOfflineLogDir,
  supportsMultipleLogDirs,
  toTopicPartitions,
} from './log-dir-state.ts'
export type { LogDirState, TopicPartitions } from './log-dir-state.ts'
export * from './adoption-state.ts'
export * from './recovery-margins.ts'
export * from './schema-ids.ts'
export * from './tier-types.ts'
export { isCompactingPolicy, mayCompactByDefault } from './compaction-history.ts'
export * from './mirroring/mirror.ts'
export * from './configs/dead-letter-settings.ts'
