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
   * Changes whenever the partition's remote data may have been discarded, as when tiering is
   * disabled and enabled again. Lookups by time do not need it.
   */
  readonly generation?: number
  /**
   * Called when a download has ended or may be retried. Pass the same function with every read of
   * the partition, so that it is registered only once.
   */
  readonly wake?: () => void
}

/**
 * The key for state that is cached by offset, and so outlives a manifest. It includes the
 * generation and leader epoch, because an offset is uploaded again after the remote data was
 * discarded, and may have other records after an election.
 */
export const sourceKey = ({ log, leaderEpoch, generation = 0 }: RemoteSource): string =>
  `${partitionKey(log.topicId, log.partition)}/${leaderEpoch}/${generation}`
