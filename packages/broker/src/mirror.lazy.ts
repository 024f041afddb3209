/** Mirrors. The built package loads this on first use. */
export { appendToMirrors, failedAppend } from './mirror/append-at.ts'
export { writeInventoryMetrics } from './mirror/inventory.ts'
export { writeMirrorMetrics } from './mirror/lag-series.ts'
export { syncOffsets } from './mirror/offset-sync.ts'
export { describeProgress } from './mirror/progress.ts'
export { rejectFalseDuplicate } from './mirror/shared-producer-ids.ts'
export { findMirroredEpochEnd } from './mirror/source-epochs.ts'
export { alterStates, describeStates } from './mirror/state-requests.ts'
