/**
 * The interface through which a broker uses its logs. A stray directory (`…-stray`) holds records
 * that were removed from a log but kept for an operator. A missing prefix is a range of a log's
 * oldest offsets whose segments an operator deleted manually.
 */
import type { Offset, TopicId } from '@trimaran/common'
import type { CheckpointEntry } from './directory/checkpoints.ts'
import type { LogDirectory } from './directory/log-directory.ts'
import type { MissingPrefixes } from './directory/missing-prefixes.ts'

export interface HighWatermarkEntry extends CheckpointEntry {
  readonly topicId: TopicId
}

type Lifecycle = 'wasCleanShutdown' | 'beginIncarnation' | 'invalidateIncarnationMarker' | 'close'
type Access = 'log' | 'logs' | 'create' | 'delete' | 'reclaimSpace'
type Checkpoints = 'checkpointHighWatermarksInSteps' | 'checkpointRecoveryPointsInSteps'
type Corruption = 'corruptLog' | 'corruptLogs' | 'closeCorruptLog' | 'onCorruption' | 'salvage'
type Removals = 'quarantine' | 'strayDirectories' | 'syncRemovals'
type Losses = 'losses' | 'lossOf' | 'acceptLoss' | 'resumeAfterLoss' | 'lostPartitions'
type Completeness = 'previousBrokerEpoch' | 'isKnownEmpty' | 'trackFirstWrites'

/** All logs of a broker: one `LogDirectory`, or `LogDirs` if it has several directories. */
export interface BrokerLogs extends Pick<
  LogDirectory,
  Lifecycle | Access | Checkpoints | Corruption | Removals | Losses | Completeness
> {
  readonly missingPrefixes: Pick<
    MissingPrefixes,
    'get' | 'all' | 'setIntentionallyDeletedBelow' | 'findManuallyDeleted' | 'dropManuallyDeleted'
  >
  highWatermark(topicName: string, partition: number, topicId: TopicId): Offset
  /** Sets the offset that the next high watermark checkpoint writes. */
  setHighWatermark(entry: HighWatermarkEntry): void
}
