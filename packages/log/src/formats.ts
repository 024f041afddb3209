/** For tools that look at a data directory without opening its logs: how the files are named, and what is in them. */
export { plausibleHeader, positionOfBatchAfter } from './segment/batch-scan.ts'
export { parseEpochs, parseOffsets } from './directory/checkpoints.ts'
export {
  parsePartitionDirectoryName,
  parsePartitionMetadata,
  parseSegmentFileName,
} from './directory/file-names.ts'
export { decodeProducerSnapshot } from './producers/producer-snapshot.ts'
export { abortedEntryBytes } from './segment/transaction-index.ts'
