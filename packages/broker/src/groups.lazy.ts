/** Consumer groups. The built package loads this on first use. */
export { deleteOffsets } from './groups/deleted-offsets.ts'
export { failAllPartitions, fetchOffsets } from './groups/fetched-offsets.ts'
export { commitOffsets, rejectOffsets } from './groups/offset-commits.ts'
