import { type BrokerId, partitionKey } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { PartitionTable } from '../partition-table.ts'
import type { PartitionName } from '../types.ts'

/** The log that a rebuild would replace. Its size is the estimate for the new copy. */
export type RebuiltLog = PartitionName &
  Pick<PartitionLog, 'diskCapacity' | 'logDirectory' | 'sizeBytes'>

interface Context {
  readonly brokerId: BrokerId
  readonly table: PartitionTable
}

/** Tracks the final sizes of the rebuilds in progress, which compete for free space. */
export class RebuildSpace {
  readonly #context: Context
  readonly #inProgress = new Map<string, PartitionName & { readonly sizeBytes: number }>()
  /** The sum of their sizes, which is an upper bound of what they have left to copy. */
  #reservedBytes = 0

  constructor(context: Context) {
    this.#context = context
  }

  /** The reservation ends when the replica joins the ISR or is removed. */
  reserve({ topicId, partition }: PartitionName, sizeBytes: number): void {
    this.release({ topicId, partition })
    this.#inProgress.set(partitionKey(topicId, partition), { topicId, partition, sizeBytes })
    this.#reservedBytes += sizeBytes
  }

  release({ topicId, partition }: PartitionName): void {
    const key = partitionKey(topicId, partition)
    this.#reservedBytes -= this.#inProgress.get(key)?.sizeBytes ?? 0
    this.#inProgress.delete(key)
  }

  /** Uses the limit of compaction, so that the copy cannot make the node reject producers. */
  isAvailableFor({ diskCapacity, logDirectory, sizeBytes }: RebuiltLog): boolean {
    const spareBytes = diskCapacity.availableBytesFor('compaction') - sizeBytes
    if (diskCapacity.state !== 'hasRoom' || spareBytes < 0) return false
    // A failing disk starts thousands of rebuilds, so they are scanned only if space is short.
    return this.#reservedBytes <= spareBytes || this.#bytesLeftToCopy(logDirectory) <= spareBytes
  }

  #bytesLeftToCopy(logDirectory: string): number {
    const { table, brokerId } = this.#context
    let bytes = 0
    for (const { topicId, partition, sizeBytes } of this.#inProgress.values()) {
      const replica = table.get(topicId, partition)
      if (replica === undefined || replica.isr.includes(brokerId))
        this.release({ topicId, partition })
      else if (replica.log.logDirectory === logDirectory)
        bytes += Math.max(0, sizeBytes - replica.sizeBytes)
    }
    return bytes
  }
}
