import { Semaphore } from '@trimaran/common'
import { deadLetterSettingsOf } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { Run } from '../share/runs.ts'
import { PeerCalls } from '../transactions/peer-calls.ts'
import { type DeadLetterContext, type Failure, failure } from './context.ts'
import { buildBatch, type DeadLetterBatch, type Source } from './dead-letter-batch.ts'
import { appendAsLeader, type Destination, findDestination } from './destination.ts'

/**
 * Each write holds one read and one batch: 256 KiB each, plus one source batch and one record. That
 * is about 40 MiB per broker with the default max.message.bytes. Waiting writes hold no records.
 */
const concurrentWritesMax = 16
/** A write to a broken queue holds its slot until the timeout, so these leave slots for others. */
const writesPerGroupMax = 4
const concurrentRetriesMax = 8

/** A retry after a timeout can write duplicates, so the timeout allows for a link of 100 kB/s. */
const appendTimeoutMs = (sizeBytes: number): number => 5000 + Math.ceil(sizeBytes / 100)

/** Builds and writes the dead-letter batches of all share partitions. */
export class DeadLetterSender {
  readonly #context: DeadLetterContext
  readonly #calls = new PeerCalls()
  readonly #writes = new Semaphore(concurrentWritesMax)
  readonly #retries = new Semaphore(concurrentRetriesMax)
  readonly #groups = new Map<string, { readonly slots: Semaphore; sendCount: number }>()

  constructor(context: DeadLetterContext) {
    this.#context = context
  }

  /** Makes one attempt, and resolves with the batch once it is committed. */
  async send(
    source: Source,
    runs: readonly Run[],
    isRetry: boolean,
    isLeader: () => boolean,
  ): Promise<DeadLetterBatch | Failure> {
    const { groupId } = source.key
    const group = this.#groups.get(groupId) ?? {
      slots: new Semaphore(writesPerGroupMax),
      sendCount: 0,
    }
    this.#groups.set(groupId, group)
    group.sendCount++
    const write = () => this.#writes.run(() => this.#write(source, runs, isLeader))
    const attempt = isRetry ? () => this.#retries.run(write) : write
    const outcome = await group.slots.run(attempt)
    if (--group.sendCount === 0) this.#groups.delete(groupId)
    return outcome
  }

  async #write(
    source: Source,
    runs: readonly Run[],
    isLeader: () => boolean,
  ): Promise<DeadLetterBatch | Failure> {
    if (!isLeader()) return leadershipEnded
    const { groupId, partition } = source.key
    const { topicName, copiesRecords } = deadLetterSettingsOf(this.#context.image(), groupId)
    if (topicName === '') return configChanged
    const destination = await findDestination(this.#context, topicName, partition)
    if ('problem' in destination) return destination
    // The archiver handles a group that consumes its own queue.
    if (topicName === source.replica.topicName) return configChanged
    const batch = await buildBatch(this.#context, source, runs, { ...destination, copiesRecords })
    if ('problem' in batch) return batch
    // After a truncation, the offsets that were read may belong to other records.
    if (!isLeader()) return leadershipEnded
    const current = deadLetterSettingsOf(this.#context.image(), groupId)
    if (current.topicName !== topicName || current.copiesRecords !== copiesRecords)
      return configChanged
    return (await this.#append(destination, batch.bytes)) ?? batch
  }

  async #append(
    { topicId, partition, leader }: Destination,
    batch: Uint8Array,
  ): Promise<Failure | null> {
    const { nodeId, peers } = this.#context
    const request = { topicId, partition, batch, timeoutMs: appendTimeoutMs(batch.length) }
    const response = await (leader === nodeId
      ? appendAsLeader(this.#context, request)
      : this.#calls.send(leader, () => peers.appendDeadLetters(leader, request)))
    if (response === null)
      return failure(`node ${leader}, which leads the dead-letter partition, does not respond`)
    if (response.errorCode === errorCodes.NONE) return null
    return failure(
      `partition ${partition} of the dead-letter topic returns ${errorInfo(response.errorCode).name}`,
    )
  }
}

const leadershipEnded = failure('this broker no longer leads the source partition')
const configChanged = failure("the group's config changed during the write")
