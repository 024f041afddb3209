/** Metrics, Jolokia and profiles. The built package loads this on first use. */
export { partitionBeans, registryBeans } from './beans.ts'
export { writeItemMetrics } from './item-metrics.ts'
export { fetchGroupEndOffsets } from './group-end-offsets.ts'
