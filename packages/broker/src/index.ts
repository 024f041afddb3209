export type { ControllerRequests } from '@trimaran/metadata'
export type { PermissionCeiling } from './access/caller.ts'
export { parseAuthorizerSettings, standardAuthorizer } from './access/settings.ts'
export type { EventPage, EventQuery, ReadEvents } from './api/32000-describe-events.ts'
export { errorResponses } from './api/table.ts'
export type { Bean, BeanValue } from './beans.ts'
export { partitionBeans, registryBeans, itemMetricsText } from './monitoring.lazy.ts'
export { Broker } from './broker.ts'
export * from './channels.ts'
export { brokerConfig, type BrokerConfig } from './config.ts'
export { CloseConnection, type ConnectionContext } from './connection.ts'
export { ControllerEndpoint } from './controller-endpoint.ts'
export { ImageWaiters } from './image-waiters.ts'
export type { LifecycleState } from './lifecycle.ts'
export * from './metrics.ts'
export type * from '@trimaran/replication'
export * from './sasl/index.ts'
export {
  consumerOffsetsTopic,
  internalTopics,
  shareGroupStateTopic,
  transactionStateTopic,
} from '@trimaran/metadata'
export { topicReplicaConfig } from './topic-configs.ts'
export { ReplicaManager, spanSeconds } from '@trimaran/replication'
export type { CheckStores } from './api/tls-store-changes.ts'
export type { Inspection, NodeDetails, OpenConnection } from './inspection.ts'
export type { StalledPartition } from './request-stalls.ts'
