/** The scenarios that change a spec's input. Only `trimaran test` loads them. */
export { backlogOf } from './checker/input/backlog.ts'
export { planIdleInput, planSparseInput } from './checker/input/idle-input.ts'
export { planMalformedInput, planTombstones } from './checker/input/invalid-input.ts'
export { planOffsetGaps } from './checker/input/offset-gaps.ts'
export {
  planAddedPartitions,
  planDuplicateInput,
  planOffsetOutOfRange,
} from './checker/input/topic-changes.ts'
export {
  planCompressedInput,
  planLargeRecord,
  planOversizedRecord,
  planUnusualRecords,
} from './checker/input/unusual-input.ts'
