/** Metrics, Jolokia and profiles. The built package loads this on first use. */
export { partitionBeans, registryBeans } from './metrics/beans.ts'
export { writeItemMetrics } from './metrics/item-metrics.ts'
export { fetchGroupEndOffsets } from './metrics/group-end-offsets.ts'
