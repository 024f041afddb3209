/** Share groups. The built package loads this on first use. */
export { parseAcknowledgements } from './share/acknowledgements.ts'
export { createLogCheckpoint, truncationSince } from './share/log-checkpoint.ts'
export { deliveryWithoutRecords } from './share/share-fetch.ts'
export {
  SharePartition,
  errorResult,
  notLoadedResult,
  uninitializedResult,
} from './share/share-partition.ts'
export { ShareSession } from './share/share-session.ts'
export { success } from './share/window.ts'
