export type { ControllerRequests } from '@trimaran/metadata'
export type { EventPage, EventQuery, ReadEvents } from './diagnostics/event-query.ts'
export { errorResponses } from './api/table.ts'
export type { Bean, BeanValue } from './metrics/beans.ts'
export {
  fetchGroupEndOffsets,
  partitionBeans,
  registryBeans,
  writeItemMetrics,
} from './monitoring.lazy.ts'
export { Broker } from './broker.ts'
export type { BrokerChannel } from './channels.ts'
export { brokerConfig, type BrokerConfig } from './config/config.ts'
export { ControllerEndpoint } from './dispatch/controller-endpoint.ts'
export { ImageWaiters } from './metadata/image-waiters.ts'
export type { LifecycleState } from './lifecycle/lifecycle.ts'
export * from './metrics/metrics.ts'
export type * from '@trimaran/replication'
export { consumerOffsetsTopic, internalTopics, transactionStateTopic } from '@trimaran/metadata'
export { topicReplicaConfig } from './config/topic-configs.ts'
export { topicNameError } from './metadata/topics.ts'
export { ReplicaManager } from '@trimaran/replication'
export type { CheckStores } from './dispatch/context.ts'
export type { Inspection, NodeDetails } from './diagnostics/inspection.ts'
export type { StalledPartition } from './diagnostics/request-stalls.ts'
export type { DeadLetterDrop, DeadLetterStall } from './dead-letters/context.ts'
export type { CutoverStatus } from './mirror/cutovers.ts'
export { sortedTopics } from './metadata/sorted-topics.ts'
export type { SyncMarker } from '@trimaran/replication'
