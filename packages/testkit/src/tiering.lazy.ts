/** Tiered storage. The built package loads this on first use. */
export { createBucket, tieredStorageSettings } from './in-process/tiered-storage.ts'
