/** The scenarios that change a spec's input. Only `trimaran test` loads and supplies them. */
export { backlogOf } from './backlog.ts'
export { planIdleInput, planSparseInput } from './idle-input.ts'
export { planMalformedInput, planTombstones } from './invalid-input.ts'
export { planOffsetGaps } from './offset-gaps.ts'
export { planAddedPartitions, planDuplicateInput, planOffsetOutOfRange } from './topic-changes.ts'
export {
  planCompressedInput,
  planLargeRecord,
  planOversizedRecord,
  planUnusualRecords,
} from './unusual-input.ts'
