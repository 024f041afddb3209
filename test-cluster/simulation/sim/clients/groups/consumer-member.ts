import type { NodeId } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import {
  partitionName,
  type PartitionName,
  parsePartitionName,
} from '../../../checkers/groups/records.ts'
import type { Processor } from '../group-member.ts'
import { KafkaClient } from '../kafka-client.ts'
import { type Position, Reader } from '../reader.ts'
import {
  type Heartbeat,
  type Heartbeater,
  type HeartbeatResponse,
  Heartbeats,
} from './heartbeats.ts'
import { OffsetKeeper } from './offset-keeper.ts'
import {
  drawTopics,
  type GroupContext,
  type MemberProcess,
  newMemberId,
  misbehaves,
  resolveTopicName,
} from './context.ts'

export interface ConsumerMemberSpec {
  readonly group: string
  readonly instanceId: string | null
  readonly topics: readonly string[]
  readonly hasPatterns: boolean
  /** Processes records and manages offsets. By default the member commits offsets itself. */
  readonly processor?: Processor
}

/**
 * Each of these means the same in RE2 and in JavaScript. The last one matches nothing most of the
 * time.
 */
const patterns = ['topic-[0-9]+', 'topic-1|ch.*', 'churn']

const unchanged = {
  rebalanceTimeoutMs: -1,
  subscribedTopicNames: null,
  subscribedTopicRegex: null,
  serverAssignor: null,
}

const byTopic = (partitions: readonly PartitionName[]) =>
  [...Map.groupBy(partitions.map(parsePartitionName), ({ topicId }) => topicId)].map(
    ([topicId, all]) => ({
      topicId,
      partitions: all.map(({ partition }) => partition),
    }),
  )

/**
 * A consumer group member (KIP-848). As in the Java client, heartbeats run concurrently with the
 * application, which reads, commits and revokes. It occasionally changes its subscription, fails to
 * revoke, or commits with a stale epoch.
 */
export class ConsumerMember implements MemberProcess, Heartbeater {
  readonly type = 'consumer'
  readonly group: string
  readonly memberId: string
  readonly instanceId: string | null
  held: readonly PartitionName[] = []
  readonly #client: KafkaClient
  readonly #scene: GroupContext
  readonly #spec: ConsumerMemberSpec
  readonly #heartbeats: Heartbeats
  readonly #processor: Processor
  readonly #reader: Reader
  readonly #assignor: string | null
  #names: readonly string[] = []
  #pattern = ''
  /**
   * The partitions that the reader has positions for, or null if it must rewind to the committed
   * offsets.
   */
  #read: readonly PartitionName[] | null = null
  readonly #committed = new Map<Position, number>()
  /** The epoch in which the reader got its positions. */
  #readEpoch = 0

  constructor(client: KafkaClient, scene: GroupContext, spec: ConsumerMemberSpec) {
    const { random } = client
    this.#client = client
    this.#scene = scene
    this.#spec = spec
    this.group = spec.group
    this.instanceId = spec.instanceId
    this.memberId = newMemberId(client)
    this.#assignor = random.pick([null, null, 'uniform', 'range'])
    const background = new KafkaClient(client.shared, client.name, random.fork(1))
    background.version(apis.consumerGroupHeartbeat, spec.hasPatterns ? 1 : 0)
    // Older versions fetch by topic name, and would continue into a recreated topic.
    client.version(apis.fetch, 13)
    this.#heartbeats = new Heartbeats(background, scene, this)
    const identify = () => ({ memberId: this.memberId, memberEpoch: this.#heartbeats.epoch })
    this.#processor = spec.processor ?? new OffsetKeeper(client, scene, spec.group, identify)
    const { shown } = this.#processor
    this.#reader = new Reader(client, {
      maxWaitMs: 100,
      maxBytes: 20_000,
      fromFollowers: false,
      shown,
    })
    this.#subscribe()
  }

  readonly subscribes = (topic: string): boolean =>
    this.#names.includes(topic) || new RegExp(`^(?:${this.#pattern})$`).test(topic)

  async run(isOver: () => boolean): Promise<void> {
    const client = this.#client
    let isWorking = true
    const work = this.#work(isOver).finally(() => (isWorking = false))
    await Promise.all([work, this.#heartbeats.run(() => !isWorking)])
    const { epoch } = this.#heartbeats
    this.held = []
    client.close()
    if (epoch === 0 || misbehaves(client, 3)) return
    const isAway = this.instanceId !== null && misbehaves(client, 2)
    await this.#heartbeats.sendLast(isAway ? -2 : -1)
    // A zombie heartbeat that arrives after a replacement has claimed the instance ID.
    if (isAway)
      client
        .sleep(300)
        .then(() => this.#heartbeats.sendLast(epoch))
        .catch(client.shared.fail)
  }

  send(client: KafkaClient, nodeId: NodeId, heartbeat: Heartbeat): Promise<HeartbeatResponse> {
    const { epoch, isFull, owned } = heartbeat
    const all = {
      rebalanceTimeoutMs: this.#scene.profile.rebalanceTimeoutMs,
      subscribedTopicNames: this.#names,
      subscribedTopicRegex: this.#spec.hasPatterns ? this.#pattern : null,
      serverAssignor: this.#assignor,
    }
    return client.call(nodeId, apis.consumerGroupHeartbeat, {
      groupId: this.group,
      memberId: this.memberId,
      memberEpoch: epoch,
      instanceId: this.instanceId,
      topicPartitions: owned && byTopic(owned),
      rackId: null,
      ...(isFull && epoch >= 0 ? all : unchanged),
    })
  }

  /**
   * A new partition is held immediately, so that heartbeats never omit one that the application is
   * about to read.
   */
  assignmentChanged(): void {
    this.held = [...new Set([...this.held, ...this.#heartbeats.assigned])].toSorted()
  }

  #subscribe(): void {
    const { random } = this.#client
    const isPattern = this.#spec.hasPatterns && random.chance(1, 2)
    this.#pattern = isPattern ? random.pick(patterns) : ''
    this.#names =
      isPattern && random.chance(1, 2) ? [] : drawTopics(this.#client, this.#spec.topics)
    this.#heartbeats.sendAll()
  }

  get #revoked(): PartitionName[] {
    return this.held.filter(one => !this.#heartbeats.assigned.includes(one))
  }

  async #work(isOver: () => boolean): Promise<void> {
    const client = this.#client
    while (!isOver()) {
      await client.sleep(client.random.between(20, 200))
      if (client.nowUs < this.#heartbeats.pausedUntilUs) continue
      if (misbehaves(client, 60)) this.#subscribe()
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
      revoked.includes(partitionName(one)),
    )
    this.#drop(revoked)
    if (lost === undefined || lost.offset < 0 || this.#spec.processor || !misbehaves(client, 2))
      return
    // This commit was built before the revocation, and arrives after it.
    await client.sleep(client.random.between(50, 300))
    if (heartbeats.epoch > epoch) await this.#commitAs(epoch, [lost])
  }

  async #seek(): Promise<void> {
    const { held } = this
    const { epoch } = this.#heartbeats
    const positions: Position[] = []
    // Commit the retained partitions first, because all positions are fetched again.
    await this.#commit()
    this.#drop([])
    for (const { topicId, partitions } of byTopic(held)) {
      const topic = await resolveTopicName(this.#client, topicId, this.#scene.topics)
      const result =
        topic === null ? null : await this.#processor.positions(topic, topicId, partitions)
      if (result === null) return
      positions.push(...result)
    }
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
      memberId: this.memberId,
      topic,
      topicId,
      positions,
    })
  }
}
