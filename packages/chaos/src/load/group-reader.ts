/**
 * A group member of the chaos workload. The history (`file`) records every client operation, and is
 * checked after the run. `process` is the name of a client in it.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type AssignedPartition,
  type ClientOptions,
  ClusterClient,
  commitOffsets,
  earliest,
  fetchCommitted,
  GroupMember,
  type KafkaConnection,
  PartitionReader,
  partitionName,
  type Position,
} from '@trimaran/client'
import { ConsumerMember } from '@trimaran/client/consumer-member'
import type { HistoryFile } from '../history-file.ts'
import type { LoadCounters } from './counters.ts'
import { errorBackoffMs } from './partition-writer.ts'
import { historyPartitionName, recordPolls } from './reading.ts'

export interface MemberOptions {
  readonly clientOptions: ClientOptions
  readonly process: string
  readonly group: string
  readonly topic: string
  readonly file: HistoryFile
  readonly counters: LoadCounters
}

/** One group member of the workload, from join to leave. */
export interface LoadMember {
  /** Reads once, and commits or acknowledges. */
  step(): Promise<void>
  leave(): Promise<void>
  /** Closes the member without leaving the group. */
  close(): Promise<void>
}

/**
 * Kafka's minimum session timeout for a classic member. Heartbeats are sent at a third of this
 * interval.
 */
const sessionTimeoutMs = 6000
const fetchWaitMs = 100

/**
 * A client without retries, so that each commit in the history is exactly one request. It remembers
 * the last coordinator used.
 */
class OffsetsClient extends ClusterClient {
  lastCoordinator: KafkaConnection | null = null

  constructor(options: ClientOptions) {
    super({ ...options, retryTimeoutMs: 0 })
  }

  override async coordinator(groupId: string): Promise<KafkaConnection> {
    this.lastCoordinator = await super.coordinator(groupId)
    return this.lastCoordinator
  }
}

/** Reads as a member of a classic or a consumer group, and commits after each poll. */
export class GroupReader implements LoadMember {
  readonly #options: MemberOptions
  readonly #client: ClusterClient
  readonly #offsets: OffsetsClient
  readonly #member: GroupMember | ConsumerMember
  readonly #reader: PartitionReader
  readonly #committed = new Map<Position, number>()
  #mustJoin = true
  /**
   * Numbers the sequences of consecutive polls (`Poll.stream` in the history). Each assignment and
   * each offset reset starts a new one, so that the checker does not report the jump in offsets.
   */
  #stream = 0

  constructor(protocol: 'classic' | 'consumer', options: MemberOptions) {
    const { clientOptions, group, topic } = options
    this.#options = options
    this.#client = new ClusterClient(clientOptions)
    this.#offsets = new OffsetsClient(clientOptions)
    this.#member =
      protocol === 'classic'
        ? new GroupMember(this.#client, group, [topic], { sessionTimeoutMs })
        : new ConsumerMember(this.#client, group, [topic])
    // The offset reset policy: `to` is the reset target, and `tell` is called on each reset.
    const resetPolicy = { to: earliest, tell: () => void this.#stream++ } as const
    this.#reader = new PartitionReader(this.#client, { readCommitted: true, whenGone: resetPolicy })
  }

  async step(): Promise<void> {
    if (this.#mustJoin || this.#member.needsRejoin) await this.#join()
    const { process, file, group } = this.#options
    const invokedAt = file.now
    const records = await this.#reader.poll(fetchWaitMs)
    recordPolls(this.#options, () => `${process}#${this.#stream}`, invokedAt, records, group)
    const advanced = this.#reader.positions.filter(
      position => position.nextOffset !== this.#committed.get(position),
    )
    if (advanced.length > 0) await this.#commit(advanced)
  }

  async leave(): Promise<void> {
    await this.#member.leave()
  }

  async close(): Promise<void> {
    await Promise.all([this.#client.close(), this.#offsets.close()])
  }

  /**
   * Joins the group and resumes every partition from its committed offset. This includes partitions
   * that the member keeps, so that committed offsets are checked more often.
   */
  async #join(): Promise<void> {
    const { process, group, file } = this.#options
    this.#mustJoin = true
    const owned = await this.#member.join(() => {})
    const { generationId: generation, memberId } = this.#member
    file.recordAssignment({
      process,
      group,
      generation,
      memberId,
      partitions: owned.map(historyPartitionName),
    })
    this.#committed.clear()
    this.#stream++
    this.#reader.assign(owned.length === 0 ? [] : await this.#committedPositions(owned))
    this.#mustJoin = false
  }

  /**
   * As in Kafka, a deposed coordinator in a network partition returns stale offsets until it
   * discovers its successor. It cannot accept a commit, though, so a fetched offset is recorded
   * only if the same coordinator accepts a commit immediately afterwards.
   */
  async #committedPositions(owned: readonly AssignedPartition[]): Promise<Position[]> {
    const { process, group, file } = this.#options
    const invokedAt = file.now
    const found = await fetchCommitted(this.#offsets, group, owned)
    const [endedAt, coordinator] = [file.now, this.#offsets.lastCoordinator]
    const committedOffsetOf = (assigned: AssignedPartition): number =>
      found.get(partitionName(assigned.topic, assigned.partition)) ?? -1
    const positions = owned.map(assigned => ({
      ...assigned,
      nextOffset: Math.max(0, committedOffsetOf(assigned)),
      highWatermark: -1,
    }))
    if ((await this.#commit(positions)) && this.#offsets.lastCoordinator === coordinator) {
      for (const assigned of owned) {
        const partition = historyPartitionName(assigned)
        file.recordOffsetFetch({
          process,
          group,
          partition,
          offset: committedOffsetOf(assigned),
          invokedAt,
          endedAt,
        })
      }
    }
    return positions
  }

  /**
   * Commits even if the member may have lost its partitions, to test that the coordinator fences
   * it.
   */
  async #commit(positions: readonly Position[]): Promise<boolean> {
    const { process, group, file, counters } = this.#options
    const member = this.#member
    const generation =
      member instanceof ConsumerMember && member.epoch > 0 ? member.epoch : member.generationId
    const offsets = positions.map(position => ({ ...position, offset: position.nextOffset }))
    const ops = offsets.map(({ offset, ...position }) =>
      file.beginCommit({
        process,
        group,
        generation,
        partition: historyPartitionName(position),
        offset,
      }),
    )
    try {
      const { memberId } = member
      await commitOffsets(this.#offsets, group, offsets, { memberId, generationId: generation })
    } catch (error) {
      for (const op of ops) file.endOperation('commit', op, 'info')
      counters.recordError(error as Error)
      await sleep(errorBackoffMs)
      return false
    }
    for (const op of ops) file.endOperation('commit', op, 'ok')
    for (const position of positions) this.#committed.set(position, position.nextOffset)
    return true
  }
}
