import type { PartitionName } from '../../../checkers/groups/records.ts'
import type { Processor } from '../group-member.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type Position, Reader } from '../reader.ts'
import { misbehaves } from './context.ts'
import type { Heartbeats } from './heartbeats.ts'

export interface ApplicationMember {
  readonly memberId: string
  readonly instanceId: string | null
  /** True if it may commit a partition after revoking it. */
  readonly commitsLate: boolean
  /** Fetches the committed positions of what the member holds. Returns null if that fails. */
  positionsOf(held: readonly PartitionName[]): Promise<Position[] | null>
  /** The partition or task that the member must hold to read this position. */
  nameOf(position: Position): PartitionName
  beforePoll?(): void
}

/**
 * The application of a consumer or streams group member, which reads, commits and revokes. As in
 * the Java client, heartbeats run concurrently with it. It occasionally fails to revoke, commits
 * with a stale epoch, or exits without leaving the group.
 */
export class Application {
  held: readonly PartitionName[] = []
  readonly #client: KafkaClient
  readonly #heartbeats: Heartbeats
  readonly #processor: Processor
  readonly #member: ApplicationMember
  readonly #reader: Reader
  /**
   * The partitions that the reader has positions for, or null if it must rewind to the committed
   * offsets.
   */
  #read: readonly PartitionName[] | null = null
  readonly #committed = new Map<Position, number>()
  /** The epoch in which the reader got its positions. */
  #readEpoch = 0

  constructor(
    client: KafkaClient,
    heartbeats: Heartbeats,
    processor: Processor,
    member: ApplicationMember,
  ) {
    this.#client = client
    this.#heartbeats = heartbeats
    this.#processor = processor
    this.#member = member
    const { shown } = processor
    this.#reader = new Reader(client, {
      maxWaitMs: 100,
      maxBytes: 20_000,
      fromFollowers: false,
      shown,
    })
  }

  async run(isOver: () => boolean): Promise<void> {
    const client = this.#client
    let isWorking = true
    const work = this.#work(isOver).finally(() => (isWorking = false))
    await Promise.all([work, this.#heartbeats.run(() => !isWorking)])
    const { epoch } = this.#heartbeats
    this.held = []
    client.close()
    if (epoch === 0 || misbehaves(client, 3)) return
    const isAway = this.#member.instanceId !== null && misbehaves(client, 2)
    await this.#heartbeats.sendLast(isAway ? -2 : -1)
    // A zombie heartbeat that arrives after a replacement has claimed the instance ID.
    if (isAway)
      client
        .sleep(300)
        .then(() => this.#heartbeats.sendLast(epoch))
        .catch(client.shared.fail)
  }

  /**
   * A new partition is held immediately, so that heartbeats never omit one that the application is
   * about to read.
   */
  assignmentChanged(): void {
    this.held = [...new Set([...this.held, ...this.#heartbeats.assigned])].toSorted()
  }

  get #revoked(): PartitionName[] {
    return this.held.filter(one => !this.#heartbeats.assigned.includes(one))
  }

  async #work(isOver: () => boolean): Promise<void> {
    const client = this.#client
    while (!isOver()) {
      await client.sleep(client.random.between(20, 200))
      if (client.nowUs < this.#heartbeats.pausedUntilUs) continue
      this.#member.beforePoll?.()
      if (this.#heartbeats.epoch === 0) this.#drop(this.held)
      else if (this.#revoked.length > 0) await this.#revoke()
      else if (this.#read?.join() !== this.held.join()) await this.#seek()
      else if (!(await this.#reader.poll()) || client.random.chance(1, 2)) await this.#commit()
    }
  }

  #drop(partitions: readonly PartitionName[]): void {
    this.held = this.held.filter(one => !partitions.includes(one))
    this.#read = null
    this.#reader.seek([])
  }

  async #revoke(): Promise<void> {
    const client = this.#client
    const heartbeats = this.#heartbeats
    if (misbehaves(client, 5)) {
      // The application hangs while heartbeats continue, so only the rebalance timeout can end
      // this.
      heartbeats.isSteady = true
      while (heartbeats.epoch > 0 && this.#revoked.length > 0) await client.sleep(100)
      heartbeats.isSteady = false
      return
    }
    const { epoch } = heartbeats
    await this.#commit()
    const revoked = this.#revoked
    const lost = [...this.#reader.positions.values()].find(one =>
      revoked.includes(this.#member.nameOf(one)),
    )
    this.#drop(revoked)
    if (
      lost === undefined ||
      lost.offset < 0 ||
      !this.#member.commitsLate ||
      !misbehaves(client, 2)
    )
      return
    // This commit was built before the revocation, and arrives after it.
    await client.sleep(client.random.between(50, 300))
    if (heartbeats.epoch > epoch) await this.#commitAs(epoch, [lost])
  }

  async #seek(): Promise<void> {
    const { held } = this
    const { epoch } = this.#heartbeats
    // Commit the retained partitions first, because all positions are fetched again.
    await this.#commit()
    this.#drop([])
    const positions = await this.#member.positionsOf(held)
    if (positions === null) return
    this.#reader.seek(positions)
    this.#committed.clear()
    for (const position of positions) this.#committed.set(position, position.offset)
    this.#read = held
    this.#readEpoch = epoch
  }

  async #commit(): Promise<void> {
    const all = [...this.#reader.positions.values()]
    const moved = all.filter(one => one.offset > (this.#committed.get(one) ?? -1))
    for (const positions of Map.groupBy(moved, ({ topicId }) => topicId).values()) {
      // A commit may predate the last heartbeat response. It is still valid for retained
      // partitions.
      const epoch = misbehaves(this.#client, 4) ? this.#readEpoch : this.#heartbeats.epoch
      if (this.#heartbeats.epoch === 0 || !(await this.#commitAs(epoch, positions)))
        return this.#drop([])
      for (const position of positions) this.#committed.set(position, position.offset)
    }
  }

  #commitAs(generationId: number, positions: readonly Position[]): Promise<boolean> {
    const { topic = '', topicId = '' } = positions[0] ?? {}
    return this.#processor.commit({
      generationId,
      memberId: this.#member.memberId,
      topic,
      topicId,
      positions,
    })
  }
}
