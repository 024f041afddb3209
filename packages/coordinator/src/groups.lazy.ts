/** Consumer groups. The built package loads this on first use. */
export { describe as describeConsumerGroup } from './consumer/describe.ts'
export { heartbeat as consumerHeartbeat } from './consumer/heartbeat.ts'
export { consumerGroupError, consumerHeartbeatError } from './consumer/requests.ts'
export { requestProblem } from './consumer/validation.ts'
export { deleteGroup, deleteOffsets } from './group/deletion.ts'
export { describeGroup, groupError, listFilter, toListedGroup } from './group/describe.ts'
export { GroupShard } from './group/group-shard.ts'
export { join, joinRequestError } from './group/join.ts'
export { heartbeat, leave, sync } from './group/membership.ts'
export {
  commitError,
  failedCommit,
  fetchOffsets,
  validateOffsetCommit,
  validateOffsetFetch,
  validateTransactionalOffsetCommit,
} from './group/offsets.ts'
export { prepareCommit } from './group/prepared-commit.ts'
export { generationRecord, joinError, syncError } from './group/rebalance.ts'
export { legalPreviousStates } from './group/states.ts'
export { assignmentsOf } from './member-assignments.ts'
export { groupTypeByName } from './modern/group-types.ts'
