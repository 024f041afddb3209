export type { AclIndex, AclIndexer } from './acl-index.ts'
export type { ChangeOrigin } from './change-origin.ts'
export * from './controller-requests.ts'
export type { ElectionBlocker } from './election-blocker.ts'
export { deltaBetween, deltaBetweenInSteps } from './delta-between.ts'
export { Delta } from './delta.ts'
export * from './features.ts'
export * from './handover.ts'
export * from './image-types.ts'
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
} from './image.ts'
export * from './internal-topics.ts'
export * from './replication-defaults.ts'
export * from './loader.ts'
export * from './metadata-channel.ts'
export * from './partition-states.ts'
export { type MapKey, PersistentMap } from './persistent-map.ts'
export { decodeRecords, encodeRecords } from './record-codec.ts'
export * from './quota-precedence.ts'
export { sortQuotaComponents } from './quota-entity-order.ts'
export * from './records.ts'
export * from './replica-states.ts'
export { isRestorable } from './restorable-records.ts'
export * from './security-records.ts'
export * from './security-rules.ts'
export * from './subnet-acls.ts'
export {
  decodeSnapshot,
  decodeSnapshotInSteps,
  encodeSnapshot,
  encodeSnapshotInSlices,
  snapshotRecords,
} from './snapshot.ts'
export {
  type RecordCause,
  replicatedEventId,
  type AuditHeader,
  type AuditEvent,
} from './audit-header.ts'
export type { Transition } from './state-change-log.ts'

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
export { topicConfigs } from './configs/topic-config-table.ts'
export * from './format-version.ts'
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
export * from './mirror.ts'
export * from './configs/dead-letter-settings.ts'
