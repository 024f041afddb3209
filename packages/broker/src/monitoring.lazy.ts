/** Metrics, Jolokia, profiles and client rates. The built package loads this on first use. */
export { reportClientRates } from './client-rates/report.ts'
export { partitionBeans, registryBeans } from './metrics/beans.ts'
export { writeItemMetrics } from './metrics/item-metrics.ts'
export { fetchGroupEndOffsets } from './metrics/group-end-offsets.ts'
