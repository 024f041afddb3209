/** Share groups. The built package loads this on first use. */
export { ShareStateShard } from './share-state/share-state-shard.ts'
export { describeGroupError, describeShareGroup } from './share/describe.ts'
export {
  heartbeat,
  heartbeatError,
  isStateMissing,
  resumeHeartbeat,
  validateRequest,
} from './share/heartbeat.ts'
export { initialize } from './share/initialization.ts'
export {
  alterOffsets,
  deleteOffsets,
  describeError,
  describeOffsets,
  offsetChangeError,
} from './share/offsets.ts'
export { shareType } from './share/share-type.ts'
