export { computeMaxFetchBytes } from './throttling/byte-rates.ts'
export type * from './channels.ts'
export { copyIfSparse } from './consumer/fetch-results.ts'
export { memoryWaitMinMs } from './consumer/fetch-memory.ts'
export { runFetchPass } from './consumer/fetch-steps.ts'
export { permanentLease, type LeaderLease } from './leader-lease.ts'
export type { PeerReachability } from './peer-reachability.ts'
export { directoriesOf, jbodOf } from './disks/log-dirs.ts'
export {
  fetchedBytes,
  replicationMetrics,
  requestBean,
  type ReplicationMetrics,
} from './reporting/metrics.ts'
export { aboutReplica } from './reporting/replica-events.ts'
export { ReplicaManager } from './replica-manager.ts'
export type { ScrubConfig } from './scrub/ports.ts'
export { Scrubber } from './scrub/scrubber.ts'
export type { RequestStall } from './stalls/failure-streaks.ts'
export { type PendingProduce, ProduceStalls } from './stalls/produce-stalls.ts'
export type { StrayStatus } from './disks/strays.ts'
export type { TierReporter } from './tier/status.ts'
export * from './types.ts'
export { searchTimestamp } from './consumer/list-offsets.ts'
export type { OpenProduce } from './leader/open-produce.ts'
