import type { DeadLetterSettings } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { Run } from '../share/runs.ts'
import { PeerCalls } from '../transactions/peer-calls.ts'
import type { DeadLetterContext, Problem } from './context.ts'
import { buildBatch, type DeadLetterBatch, type Source } from './dead-letter-batch.ts'
import { appendAsLeader, type Destination, findDestination } from './destination.ts'

/**
 * Each write holds one read and one batch: 256 KiB each, plus one source batch and one record. That
 * is about 40 MiB per broker with the default max.message.bytes. Waiting writes hold no records.
 */
const concurrentWritesMax = 16

/** A retry after a timeout can write duplicates, so the timeout allows for a link of 100 kB/s. */
const appendTimeoutMs = (sizeBytes: number): number => 5000 + Math.ceil(sizeBytes / 100)

/** Builds and writes the dead-letter batches of all share partitions, in order of arrival. */
export class DeadLetterSender {
  readonly #context: DeadLetterContext
  readonly #calls = new PeerCalls()
  readonly #waiting: (() => void)[] = []
  #activeCount = 0

  constructor(context: DeadLetterContext) {
    this.#context = context
  }

  /** Makes one attempt, and resolves with the batch once it is committed. */
  async send(
    source: Source,
    runs: readonly Run[],
    { topicName, copiesRecords }: DeadLetterSettings,
    isLeader: () => boolean,
  ): Promise<DeadLetterBatch | Problem> {
    if (this.#activeCount < concurrentWritesMax) this.#activeCount++
    else await new Promise<void>(resolve => this.#waiting.push(resolve))
    try {
      if (!isLeader()) return leadershipEnded
      const destination = findDestination(this.#context, topicName, source.key.partition)
      if (typeof destination === 'string') return destination
      const batch = await buildBatch(this.#context, source, runs, { ...destination, copiesRecords })
      if (typeof batch === 'string') return batch
      // After a truncation, the offsets that were read may belong to other records.
      if (!isLeader()) return leadershipEnded
      return (await this.#append(destination, batch.bytes)) ?? batch
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#activeCount--
      else next()
    }
  }

  async #append(
    { topicId, partition, leader }: Destination,
    batch: Uint8Array,
  ): Promise<Problem | null> {
    const { nodeId, peers } = this.#context
    const request = { topicId, partition, batch, timeoutMs: appendTimeoutMs(batch.length) }
    const response = await (leader === nodeId
      ? appendAsLeader(this.#context, request)
      : this.#calls.send(leader, () => peers.appendDeadLetters(leader, request)))
    if (response === null)
      return `node ${leader}, which leads the dead-letter partition, does not respond`
    if (response.errorCode === errorCodes.NONE) return null
    // The batch is well-formed, so only a missing key can make it invalid.
    return response.errorCode === errorCodes.INVALID_RECORD
      ? 'the dead-letter topic is compacted, and rejects records without a key'
      : `partition ${partition} of the dead-letter topic returns ${errorInfo(response.errorCode).name}`
  }
}

const leadershipEnded: Problem = 'this broker no longer leads the source partition'
