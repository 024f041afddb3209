/**
 * A reassignment copies only the records after the tiered end, so the replica that it removes may
 * have the last copy of earlier ones. Its log stays until the bucket confirms them, and is
 * quarantined if the bucket lacks any.
 */
import { partitionKey, sleepFor } from '@trimaran/common'
import type { TierContext } from '@trimaran/tiering/context'
import { mayDelete } from '@trimaran/tiering/deletion/rule'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import type { Partition } from '../partition.ts'
import type { Confirmations, RemoteCopy } from './confirmations.ts'

interface Removal {
  readonly replica: Partition
  /** True if the partition has been assigned to this broker again. */
  readonly isHosted: () => boolean
  readonly remove: (action: 'delete' | 'moved' | 'unverified') => void
}

export function removeWhenConfirmed(
  context: TierContext,
  confirmations: Confirmations,
  { replica, isHosted, remove }: Removal,
): void {
  const { clock, config, image, logEvent } = context
  const { log, topicId, topicName: topic, partition } = replica
  const { logEndOffset } = log
  const endOffset = Math.min(logEndOffset, replica.remoteOrEmpty.endOffset)
  const range = { baseOffset: log.logStartOffset, endOffset }
  const allows = (copy: RemoteCopy | null): boolean => {
    replica.remote = image().remoteLogs.get(partitionKey(topicId, partition)) ?? null
    const startOffset = image().topicsById.has(topicId)
      ? replica.remoteOrEmpty.startOffset
      : Infinity
    return mayDelete({ kind: 'records', range, startOffset, copy }, clock.monotonicMs())
  }
  const isPending = (): boolean =>
    !context.isStopped() && !log.isClosed && !isHosted() && log.logEndOffset === logEndOffset
  const confirmAndRemove = async (): Promise<void> => {
    for (let failures = 0; isPending(); failures++) {
      try {
        const copy = allows(null) ? null : await confirmations.confirmWithRetries(replica, range)
        if (isPending()) remove(!allows(copy) ? 'moved' : copy?.unique ? 'unverified' : 'delete')
        return
      } catch (err) {
        if (!isOperationalError(err)) throw err
        if (failures === 0)
          logEvent('warn', 'removed replica is kept until the bucket confirms its records', {
            topic,
            partition,
            err,
          })
        await sleepFor(clock, config().taskIntervalMs)
      }
    }
  }
  if (allows(null)) remove('delete')
  else void confirmAndRemove()
}
