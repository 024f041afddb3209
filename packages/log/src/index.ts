export type { BrokerLogs } from './broker-logs.ts'
export type { LogDirectoryOptions } from './directory/context.ts'
export type { LogDirs } from './jbod/log-dirs.ts'
export type { LogConfig } from './config.ts'
export { type CorruptionListener, LogDirectory } from './directory/log-directory.ts'
export { type CorruptLog, type DataLoss, padLogTo } from './directory/losses.ts'
export type { MissingPrefix } from './directory/missing-prefixes.ts'

export { type RecordPosition, sizeBytesFrom } from './segment/lookups.ts'

export type { PartitionLog } from './partition-log.ts'
export {
  findDuplicate,
  type ProducerEntry,
  type ProducerStates,
} from './producers/producer-state.ts'
export { decodeProducerSnapshot } from './producers/producer-snapshot.ts'

export {
  batchesWithin,
  endOffsetIfAllEmpty,
  offsetAfter,
  type FetchedRecords,
  type Fetched,
  type FetchLimits,
  type RegionFetchLimits,
  emptyFetchResult,
} from './fetching.ts'
export {
  deletedSuffix,
  incarnationFileName,
  inventoryFileName,
  recoveryPointsFileName,
  isHeaderJournalPath,
  isMarkerPath,
  placementFileName,
} from './directory/file-names.ts'
export { ReadError, systemCodeOf } from './segment/read-error.ts'
export type { CachedFileAccess, VerificationRange, ZeroCopyPort } from './segment/region-finder.ts'
export { regionBytesMin } from './segment/segment-region.ts'
export type { ReadLimits } from './segment/segment.ts'
export type { CompactionPass } from './compaction/compaction.ts'
export type { TruncationOptions, QuarantinedTail } from './quarantine/quarantined-tail.ts'
export type { Stray } from './quarantine/stray-directories.ts'
export { isExpirable, containsLostRecords, type StrayReason } from './quarantine/stray-metadata.ts'
export type { EpochStart } from './leader-epochs.ts'
export { withoutEmptyBatches } from './empty-batches.ts'
