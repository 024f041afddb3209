import type { Offset } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import type { Side, Transaction, Write } from '../../checkers/mirror/history.ts'
import { violated } from '../../checkers/violation.ts'
import type { MirrorCluster } from './cluster.ts'
import { groups, type Migration, settleMs, topics } from './migration.ts'

export interface Producer {
  readonly transactionalId: string | null
  readonly producerId: number
  readonly producerEpoch: number
  readonly sequences: Map<string, number>
  readonly transaction: Transaction | undefined
}

/** Compaction of the target's own records would leave gaps, which `back` rejects. */
const plainTopics = { source: ['plain', 'compacted', 'trimmed'], target: ['plain', 'trimmed'] }

type Activity = 'write' | 'writeIdempotently' | 'transact' | 'commit' | 'trim' | 'purge'

/** The producers and groups of one side. They send each request once, and ignore errors. */
export class Applications {
  readonly #migration: Migration
  readonly #cluster: MirrorCluster
  readonly #side: Side
  readonly #loops: Promise<void>[] = []
  #isStopping = false

  constructor(migration: Migration, side: Side) {
    this.#migration = migration
    this.#cluster = migration[side]
    this.#side = side
  }

  start(activities: readonly Activity[], pauseMaxMs = 200): this {
    const repeat = async (activity: Activity): Promise<void> => {
      while (!this.#isStopping) {
        await this[activity]()
        await this.#migration.pause(1, pauseMaxMs)
      }
    }
    this.#loops.push(...activities.map(each => repeat(each).catch(this.#cluster.fail)))
    return this
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all(this.#loops)
  }

  #pick(...from: string[]): string {
    const { random, source } = this.#migration
    return random.pick(source.partitionsOf(random.pick(from)))
  }

  #newWrite(name: string, transaction: Transaction | undefined): Write {
    const { env, random, recordAgeMs } = this.#migration
    const id = env.nextId()
    const content = {
      key: Buffer.from(`key ${random.between(1, 6)}`),
      value: random.chance(1, 6) ? null : Buffer.from(`value ${id}`),
      timestampMs: Date.now() - recordAgeMs,
      headers: [{ key: 'id', value: Buffer.from(String(id)) }],
    }
    const write = { side: this.#side, content, transaction }
    this.#migration.history(name).add(write)
    return write
  }

  /** Returns true if the batch was acknowledged. */
  async write(
    name = this.#pick(...plainTopics[this.#side]),
    producer?: Producer,
  ): Promise<boolean> {
    const { env, random, target } = this.#migration
    const { topic, topicId, partition, leader } = this.#cluster.locate(name)
    if (leader < 0) return false
    const writes = Array.from({ length: random.between(1, 4) }, () =>
      this.#newWrite(name, producer?.transaction),
    )
    const baseSequence = producer?.sequences.get(name) ?? 0
    producer?.sequences.set(name, baseSequence + writes.length)
    const records = encodeBatch({
      ...(producer && { ...producer, baseSequence }),
      isTransactional: producer?.transaction !== undefined,
      records: writes.map(({ content }) => content),
    })
    const stateBefore = target.stateOf(topic)
    // A client with stale metadata can reach a deposed leader.
    const nodeId = producer === undefined && random.chance(1, 8) ? 'any' : leader
    const response = await this.#cluster.request(nodeId, apis.produce, {
      transactionalId: producer?.transactionalId ?? null,
      acks: -1,
      timeoutMs: 1_000,
      topicData: [{ name: topic, topicId, partitionData: [{ index: partition, records }] }],
    })
    const result = response?.responses[0]?.partitionResponses[0]
    if (result?.errorCode !== errorCodes.NONE) return false
    env.note(`${this.#side}: acknowledged ${name}@${result.baseOffset}+${writes.length}`)
    const readOnlyStates = this.#side === 'source' ? ['promoted'] : ['mirroring', 'returned']
    const isUnfenced = this.#side === 'source' && this.#migration.isFailingOver
    if (
      !isUnfenced &&
      readOnlyStates.includes(stateBefore) &&
      target.stateOf(topic) === stateBefore
    )
      violated('X3', `the ${this.#side} accepts ${name}@${result.baseOffset} while ${stateBefore}`)
    for (const [at, write] of writes.entries())
      Object.assign(write, { offset: result.baseOffset + at, acknowledgedAtMs: Date.now() })
    env.count(`${this.#side}Records`, writes.length)
    return true
  }

  /** Requires that the partitions accept writes (X8). */
  async writeTo(names: readonly string[]): Promise<void> {
    for (const name of names)
      await this.#cluster.waitFor('X8: a write', async () =>
        (await this.write(name)) ? null : name,
      )
  }

  async #newProducer(
    nodeId: number | 'any',
    transactionalId: string | null,
  ): Promise<Producer | null> {
    const request = { transactionalId, transactionTimeoutMs: 1_500 }
    const response = await this.#cluster.request(nodeId, apis.initProducerId, request, {
      version: 5,
    })
    if (response?.errorCode !== errorCodes.NONE) return null
    const { producerId, producerEpoch } = response
    const transaction = transactionalId === null ? undefined : { outcome: 'aborted' as const }
    return { transactionalId, producerId, producerEpoch, sequences: new Map(), transaction }
  }

  async writeIdempotently(): Promise<void> {
    const producer = await this.#newProducer('any', null)
    if (producer !== null && (await this.write(this.#pick('idempotent'), producer)))
      await this.write(this.#pick('idempotent'), producer)
  }

  /** Returns true if a commit was acknowledged. Some transactions are left to time out. */
  async transact(beforeEnd?: (producer: Producer) => Promise<boolean>): Promise<boolean> {
    const { env, random } = this.#migration
    const transactionalId = `writer ${env.nextId()}`
    const nodeId = await this.#cluster.coordinator('transaction', transactionalId)
    const producer = await this.#newProducer(nodeId, transactionalId)
    if (producer?.transaction === undefined) return false
    let isIntact = true
    for (let left = random.between(1, 3); left > 0 && isIntact; left--) {
      isIntact = await this.write(
        this.#pick('transactional', 'transactional', 'compacted'),
        producer,
      )
      await this.#migration.pause(0, 60)
    }
    if (isIntact && beforeEnd !== undefined) isIntact = await beforeEnd(producer)
    if (random.chance(1, 15)) return false
    const committed = isIntact && random.chance(2, 3)
    if (committed) producer.transaction.outcome = 'unknown'
    const request = { ...producer, transactionalId, committed }
    const response = await this.#cluster.request(nodeId, apis.endTxn, request)
    if (response?.errorCode !== errorCodes.NONE) return false
    if (committed) producer.transaction.outcome = 'committed'
    env.count(committed ? 'transactionsCommitted' : 'transactionsAborted')
    return committed
  }

  /** Commits the high watermark, which follows a marker in a transactional topic. */
  async commit(name = this.#pick(...topics)): Promise<void> {
    const { random } = this.#migration
    const { leader } = this.#cluster.locate(name)
    const groupId = this.#side === 'source' ? random.pick(groups) : groups[0]
    const commits = this.#migration.commits(groupId, name)
    // Another commit would hide that the first one was overwritten.
    const hasMoved = commits.some(each => each.side === 'target' && each.isAcknowledged)
    if (leader < 0 || (hasMoved && this.#side === 'target')) return
    await this.#commitAt(groupId, name, await this.#cluster.endOffset(name))
  }

  /** Returns once all groups are at `offset`, and no delayed commit can rewind them. */
  async moveGroups(name: string, offset: Offset): Promise<void> {
    for (const groupId of groups)
      while (!(await this.#commitAt(groupId, name, offset))) await this.#migration.pause(settleMs)
  }

  async #commitAt(groupId: string, name: string, offset: Offset): Promise<boolean> {
    const { env } = this.#migration
    const { topic, topicId, partition } = this.#cluster.locate(name)
    const nodeId = await this.#cluster.coordinator('group', groupId)
    const commit = {
      side: this.#side,
      offset,
      metadata: `commit ${env.nextId()}`,
      isAcknowledged: false,
    }
    this.#migration.commits(groupId, name).push(commit)
    const partitions = [
      {
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: 0,
        committedMetadata: commit.metadata,
      },
    ]
    const response = await this.#cluster.request(nodeId, apis.offsetCommit, {
      groupId,
      memberId: '',
      generationIdOrMemberEpoch: -1,
      topics: [{ name: topic, topicId, partitions }],
    })
    commit.isAcknowledged = response?.topics[0]?.partitions[0]?.errorCode === errorCodes.NONE
    if (commit.isAcknowledged) env.count(`${this.#side}Commits`)
    return commit.isAcknowledged
  }

  /** Like Kafka Streams, deletes what the groups have committed, whether or not it was copied. */
  async purge(): Promise<void> {
    const name = 'trimmed-0'
    await this.write(name)
    // A deposed leader can report an earlier end.
    const { requested } = this.#migration.history(name).deleted
    const offset = Math.max(requested, await this.#cluster.endOffset(name))
    await this.moveGroups(name, offset)
    await this.deleteBelow(name, offset)
  }

  /** Deletes only records that the target has, often up to the middle of a batch. */
  async trim(): Promise<void> {
    const { random, target } = this.#migration
    const name = 'trimmed-0'
    if (target.stateOf('trimmed') !== 'mirroring' || random.chance(2, 3)) return
    await this.deleteBelow(name, random.between(0, await target.endOffset(name)))
  }

  async deleteBelow(name: string, offset: Offset): Promise<void> {
    const { deleted } = this.#migration.history(name)
    deleted.requested = Math.max(deleted.requested, offset)
    await this.#cluster.retry('DeleteRecords', async () => {
      const { topic, partition, leader } = this.#cluster.locate(name)
      const partitions = [{ partitionIndex: partition, offset }]
      const request = { topics: [{ name: topic, partitions }], timeoutMs: 1_000 }
      return (await this.#cluster.request(leader, apis.deleteRecords, request))?.topics[0]
        ?.partitions[0]
    })
    deleted.acknowledged = Math.max(deleted.acknowledged, offset)
  }
}
