/** Recovery, salvage and quarantine of stored logs. The built package loads this on first use. */
export { quarantineTail } from './quarantine/quarantined-tail.ts'
export { quarantineSuperseded, resolveSegmentsBelowStart } from './recovery/leftover-segments.ts'
export { isLogReadable } from './recovery/readability-probe.ts'
export { computePreviousEndOffset, openLogState } from './recovery/recovery.ts'
export { Salvage } from './recovery/salvage.ts'
export { describeUnreadableLog } from './recovery/unreadable-log.ts'
