export type { ControllerRequests } from '@trimaran/metadata'
export type { EventPage, EventQuery, ReadEvents } from './event-query.ts'
export { errorResponses } from './api/table.ts'
export type { Bean, BeanValue } from './beans.ts'
export {
  fetchGroupEndOffsets,
  partitionBeans,
  registryBeans,
  writeItemMetrics,
} from './monitoring.lazy.ts'
export { Broker } from './broker.ts'
export type { BrokerChannel } from './channels.ts'
export { brokerConfig, type BrokerConfig } from './config.ts'
export { ControllerEndpoint } from './controller-endpoint.ts'
export { ImageWaiters } from './image-waiters.ts'
export type { LifecycleState } from './lifecycle.ts'
export * from './metrics.ts'
export type * from '@trimaran/replication'
export {
  consumerOffsetsTopic,
  internalTopics,
  shareGroupStateTopic,
  transactionStateTopic,
} from '@trimaran/metadata'
export { topicReplicaConfig } from './topic-configs.ts'
export { topicNameError } from './topics.ts'
export { ReplicaManager } from '@trimaran/replication'
export type { CheckStores } from './api/context.ts'
export type { Inspection, NodeDetails } from './inspection.ts'
export type { StalledPartition } from './request-stalls.ts'
export type { DeadLetterDrop, DeadLetterStall } from './dead-letters/context.ts'
export type { CutoverStatus } from './mirror/cutovers.ts'
export { sortedTopics } from './sorted-topics.ts'
export type { SyncMarker } from '@trimaran/replication'
