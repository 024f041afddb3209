/** Consumer groups. The built package loads this on first use. */
export { deleteOffsets } from './api/deleted-offsets.ts'
export { failAllPartitions, fetchOffsets } from './api/fetched-offsets.ts'
export { commitInSteps } from './api/large-commits.ts'
