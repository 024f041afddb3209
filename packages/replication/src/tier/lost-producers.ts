import { Semaphore, sleepFor } from '@trimaran/common'
import { addEarlierProducers, hasStartSnapshot, restoreProducers } from '@trimaran/log/tiering'
import { readNewestSnapshot } from '@trimaran/tiering/audit/newest-snapshot'
import type { TierContext } from '@trimaran/tiering/context'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import type { Partition } from '../partition.ts'

const concurrentChecksMax = 4

/**
 * Restores producer state from the bucket if a log has lost the snapshot at its start. It runs in
 * the background, because elections must not wait for the object store.
 */
export class LostProducers {
  readonly #context: TierContext
  readonly #verifyOwnership: () => Promise<void>
  readonly #slots = new Semaphore(concurrentChecksMax)

  constructor(context: TierContext, verifyOwnership: () => Promise<void>) {
    this.#context = context
    this.#verifyOwnership = verifyOwnership
  }

  async restore(partition: Partition): Promise<void> {
    const { clock, config, logEvent } = this.#context
    for (let failures = 0; this.#hasRemotePrefix(partition); failures++) {
      try {
        return await this.#slots.run(() => this.#restoreIfLost(partition))
      } catch (err) {
        if (!isOperationalError(err)) throw err
        const fields = { topic: partition.topicName, partition: partition.partition, err }
        if (failures === 0 && this.#hasRemotePrefix(partition))
          logEvent('warn', 'cannot restore a lost producer snapshot yet', fields)
        await sleepFor(clock, config().taskIntervalMs)
      }
    }
  }

  #hasRemotePrefix({ log, logStartOffset, failure }: Partition): boolean {
    const isUsable = !this.#context.isStopped() && !failure && !log.isClosed && log.isOnDisk
    return isUsable && logStartOffset < log.logStartOffset
  }

  async #restoreIfLost(partition: Partition): Promise<void> {
    const { log, remoteOrEmpty: remote } = partition
    if (!this.#hasRemotePrefix(partition) || (await hasStartSnapshot(log))) return
    const leader = { isSelf: false, hasLastRecord: false }
    const snapshot = await readNewestSnapshot(this.#context, remote, leader, this.#verifyOwnership)
    if (snapshot !== null && this.#hasRemotePrefix(partition))
      addEarlierProducers(log, restoreProducers(snapshot, remote.endOffset))
  }
}
