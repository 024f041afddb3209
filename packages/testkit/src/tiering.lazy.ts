/** Tiered storage. The built package loads this on first use. */
export { createBucket, tieredStorageSettings } from './cluster/tiered-storage.ts'
