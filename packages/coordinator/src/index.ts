export { partitionFor } from './partition-for.ts'
export type { GroupConfig } from './config.ts'
export * from './group-coordinator.ts'
export * from './shard/coordinator-log.ts'
export * from './requests.ts'
export { legalPreviousStates, consumerGroupError, consumerHeartbeatError } from './groups.lazy.ts'

export type { MemberAssignment } from './member-assignments.ts'
export { invalidatesView, type TopicsView, buildTopicsView } from './modern/topics.ts'
export type { TransactionConfig } from './transaction/config.ts'
export type * from './transaction/channel.ts'
export * from './transaction/ports.ts'
export * from './transaction/requests.ts'
export * from './transaction-coordinator.ts'
export { producerIdErrorResponse, listTransactionsError } from './transactions.lazy.ts'
export type * from './share-state/channel.ts'
export * from './share-state/operations.ts'
export type * from './share-state/ports.ts'
export { ShareCoordinator } from './share-coordinator.ts'
export type * from './share/requests.ts'
export { ShareGroups } from './share-groups.ts'
export * from './consumer/api.ts'
export * from './streams/requests.ts'
export {
  describeStreamsGroup,
  streamsHeartbeat,
  streamsRequestError,
} from './streams-groups.lazy.ts'
export type { CommittedOffset } from './group/records.ts'
