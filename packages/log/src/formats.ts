/** Parsers for tools that inspect the files of a data directory without opening its logs. */
export { readPlausibleHeader, positionOfBatchAfter } from './segment/batch-scan.ts'
export { parseEpochs, parseOffsets } from './directory/checkpoints.ts'
export {
  isMarkedForDeletion,
  parsePartitionDirectoryName,
  parsePartitionMetadata,
  parseSegmentFileName,
  suffixedDirectoryName,
} from './directory/file-names.ts'
export { parseInventory } from './directory/inventory-file.ts'
export { decodeProducerSnapshot } from './producers/producer-snapshot.ts'
export { abortedEntryBytes } from './segment/transaction-index.ts'
export * from './quarantine/stray-metadata.ts'
export { readSync } from './segment/reading.ts'
