import { type LeaderEpoch, partitionKey } from '@trimaran/common'
import type { RemoteLog } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'

export type ReadContext = Pick<TierContext, 'clock' | 'store' | 'monitor' | 'config' | 'isStopped'>

/** The partition that a read is for. */
export interface RemoteSource {
  readonly topicName: string
  readonly leaderEpoch: LeaderEpoch
  readonly log: RemoteLog
  /**
   * Called when a download has ended or may be retried. Pass the same function with every read of
   * the partition, so that it is registered only once.
   */
  readonly wake?: () => void
}

/**
 * The key for state that is cached by offset, and so outlives a manifest. An offset can be uploaded
 * with other records only if tiering was disabled during an election, which changes the epoch.
 */
export const sourceKey = ({ log, leaderEpoch }: RemoteSource): string =>
  `${partitionKey(log.topicId, log.partition)}/${leaderEpoch}`
