import type { Clock, Steps } from '@trimaran/common'
import type { MetadataRecord } from '@trimaran/metadata'
import { type Cluster, isActiveIn, isAliveIn, partitionsPerStepMax } from '../cluster.ts'
import {
  changePartition,
  defaultChangeOptions,
  resolvePartitions,
} from '../partitions/partition-changes.ts'

/** The pause between two rounds of `ReassignmentHandovers`. */
const roundIntervalMs = 100

/** Completes the reassignments that wait only for their leader's handover. */
export function* completeReassignments(cluster: Cluster): Steps<MetadataRecord[]> {
  const records: MetadataRecord[] = []
  const isAlive = isAliveIn(cluster)
  const isActive = isActiveIn(cluster.image)
  for (const named of resolvePartitions(cluster, cluster.index.awaitingHandover)) {
    const { topicId, topicName, partition } = named
    // The others are left to a failover, or to a later round.
    if (!partition.isr.every(isAlive)) continue
    const options = defaultChangeOptions(cluster, topicName, isActive)
    const record = changePartition(topicId, partition, options)
    if (record !== null) records.push(record)
    if (records.length === partitionsPerStepMax) break
    yield
  }
  return records
}

/**
 * Runs one round of handovers at a time, for as long as a reassignment waits for one. That state is
 * in the metadata, so a new controller continues them.
 */
export class ReassignmentHandovers {
  readonly #clock: Clock
  readonly #isNeeded: () => boolean
  readonly #runRound: (onDone: () => void) => void
  #isRunning = false
  #cancelRound: (() => void) | null = null

  constructor(clock: Clock, isNeeded: () => boolean, runRound: (onDone: () => void) => void) {
    this.#clock = clock
    this.#isNeeded = isNeeded
    this.#runRound = runRound
  }

  scheduleIfNeeded(delayMs = 0): void {
    if (this.#isRunning || !this.#isNeeded()) return
    this.#isRunning = true
    this.#cancelRound = this.#clock.wakeAt(this.#clock.monotonicMs() + delayMs, () =>
      this.#runRound(() => {
        this.#isRunning = false
        this.scheduleIfNeeded(roundIntervalMs)
      }),
    )
  }

  stop(): void {
    this.#cancelRound?.()
  }
}
