import { backoffMs, type Offset, Semaphore, sleepFor } from '@trimaran/common'
import { isMissingOrCorrupt } from '@trimaran/common/object-store'
import { addEarlierProducers, hasStartSnapshot, restoreProducers } from '@trimaran/log/tiering'
import type { RemoteLog } from '@trimaran/metadata'
import type { BatchHeader } from '@trimaran/protocol'
import { readNewestSnapshot } from '@trimaran/tiering/audit/newest-snapshot'
import type { TierContext } from '@trimaran/tiering/context'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import type { Partition } from '../partition.ts'

const concurrentReadsMax = 8
const retryFirstMs = 100
const retryMaxMs = 5_000

interface Download {
  readonly snapshot: Uint8Array
  readonly offset: Offset
  /** The log's version when it was applied. A truncation reloads the state from the disk. */
  logVersion: number | null
}

/**
 * Restores producer state from the bucket if a log has lost the snapshot at its start. Elections
 * must not wait for the object store, so only the producers that the log does not know wait.
 */
export class LostProducers {
  readonly #context: TierContext
  readonly #verifyOwnership: () => Promise<void>
  readonly #pending = new Set<Partition>()
  readonly #delayingUploads = new Set<Partition>()
  readonly #downloads = new WeakMap<Partition, Download>()
  readonly #downloadSlots = new Semaphore(concurrentReadsMax)
  /** Per log directory, so that neither a hung disk nor a hung store delays intact logs. */
  readonly #diskSlots = new WeakMap<object, Semaphore>()

  constructor(context: TierContext, verifyOwnership: () => Promise<void>) {
    this.#context = context
    this.#verifyOwnership = verifyOwnership
  }

  /** True if the log cannot tell yet whether the batch is a retry. */
  mayBeDuplicate(partition: Partition, { producerId, isControl }: BatchHeader): boolean {
    this.#apply(partition)
    if (!this.#pending.has(partition) || producerId < 0 || isControl) return false
    return partition.log.producer(producerId) === undefined
  }

  /** True while an upload's snapshot could lack producers that the bucket still has. */
  delaysUploads(partition: Partition): boolean {
    this.#apply(partition)
    return this.#delayingUploads.has(partition)
  }

  async restore(partition: Partition): Promise<void> {
    const { clock, config, monitor } = this.#context
    // Later uploads may come from this log, and then lack the same producers.
    let remote = partition.remoteOrEmpty
    let isLost = false
    let failures = 0
    this.#pending.add(partition)
    this.#delayingUploads.add(partition)
    while (this.#hasRemotePrefix(partition)) {
      try {
        isLost ||= await this.#isSnapshotLost(partition)
        if (isLost) await this.#download(partition, remote)
        break
      } catch (error) {
        if (!isOperationalError(error)) throw error
        if (isLost && this.#hasRemotePrefix(partition)) monitor.fail('bootstrap', partition, error)
        const delayMaxMs = Math.min(retryMaxMs, config().taskIntervalMs)
        await sleepFor(clock, backoffMs(retryFirstMs, failures++, delayMaxMs))
        if (!isMissingOrCorrupt(error)) continue
        // The bucket has lost the snapshot too, and only a later upload can replace it.
        remote = partition.remoteOrEmpty
        this.#delayingUploads.delete(partition)
      }
    }
    this.#pending.delete(partition)
    this.#delayingUploads.delete(partition)
    if (failures > 0) monitor.clear('bootstrap', partition)
  }

  #hasRemotePrefix({ log, logStartOffset, failure }: Partition): boolean {
    const isUsable = !this.#context.isStopped() && !failure && !log.isClosed && log.isOnDisk
    return isUsable && logStartOffset < log.logStartOffset
  }

  #isSnapshotLost(partition: Partition): Promise<boolean> {
    const { log } = partition
    const slots = this.#diskSlots.get(log.diskCapacity) ?? new Semaphore(concurrentReadsMax)
    this.#diskSlots.set(log.diskCapacity, slots)
    return slots.run(async () => this.#hasRemotePrefix(partition) && !(await hasStartSnapshot(log)))
  }

  async #download(partition: Partition, remote: RemoteLog): Promise<void> {
    const leader = { isSelf: false, hasLastRecord: false }
    const snapshot = await readNewestSnapshot(this.#context, {
      log: remote,
      leader,
      verifyOwnership: this.#verifyOwnership,
      slots: this.#downloadSlots,
    })
    if (snapshot === null) return
    this.#downloads.set(partition, { snapshot, offset: remote.endOffset, logVersion: null })
    this.#apply(partition)
  }

  #apply(partition: Partition): void {
    const { log } = partition
    const download = this.#downloads.get(partition)
    if (download === undefined || download.logVersion === log.version) return
    download.logVersion = log.version
    if (this.#hasRemotePrefix(partition))
      addEarlierProducers(log, restoreProducers(download.snapshot, download.offset))
  }
}
