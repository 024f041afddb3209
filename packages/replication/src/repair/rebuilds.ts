import { partitionKey } from '@trimaran/common'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import type { PartitionName } from '../types.ts'

const rebuildIntervalMinMs = 3_600_000

type Context = Services<'brokerId' | 'clock' | 'table'>

const keyOf = ({ topicId, partition }: PartitionName): string => partitionKey(topicId, partition)

/** Tracks the time and the disk space of rebuilds. There is at most one entry per partition. */
export class Rebuilds {
  readonly #context: Context
  readonly #startedMs = new Map<string, number>()
  /** The final sizes of the rebuilds in progress, which compete for free space. */
  readonly #inProgress = new Map<string, PartitionName & { readonly sizeBytes: number }>()

  constructor(context: Context) {
    this.#context = context
  }

  onStarted(name: PartitionName, sizeBytes: number): void {
    this.#startedMs.set(keyOf(name), this.#context.clock.monotonicMs())
    this.#inProgress.set(keyOf(name), { ...name, sizeBytes })
  }

  forget(name: PartitionName): void {
    this.#startedMs.delete(keyOf(name))
    this.#inProgress.delete(keyOf(name))
  }

  wasRecent(name: PartitionName): boolean {
    const startedMs = this.#startedMs.get(keyOf(name)) ?? -Infinity
    return this.#context.clock.monotonicMs() < startedMs + rebuildIntervalMinMs
  }

  /** Uses the limit of compaction, so that the copy cannot make the node reject producers. */
  hasSpaceFor({ log: { diskCapacity, logDirectory }, sizeBytes }: Partition): boolean {
    const spareBytes =
      diskCapacity.availableBytesFor('compaction') - this.#bytesLeftToCopy(logDirectory)
    return diskCapacity.state === 'hasRoom' && sizeBytes <= spareBytes
  }

  #bytesLeftToCopy(logDirectory: string): number {
    const { table, brokerId } = this.#context
    let bytes = 0
    for (const [key, { topicId, partition, sizeBytes }] of this.#inProgress) {
      const replica = table.get(topicId, partition)
      if (replica === undefined || replica.isr.includes(brokerId)) this.#inProgress.delete(key)
      else if (replica.log.logDirectory === logDirectory)
        bytes += Math.max(0, sizeBytes - replica.sizeBytes)
    }
    return bytes
  }
}
