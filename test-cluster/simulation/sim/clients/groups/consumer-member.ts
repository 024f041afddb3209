import type { NodeId } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import {
  partitionName,
  type PartitionName,
  parsePartitionName,
} from '../../../checkers/groups/records.ts'
import type { Processor } from '../group-member.ts'
import { KafkaClient } from '../kafka-client.ts'
import type { Position } from '../reader.ts'
import { Application } from './application.ts'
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

/** A consumer group member (KIP-848). It occasionally changes its subscription. */
export class ConsumerMember implements MemberProcess, Heartbeater {
  readonly type = 'consumer'
  readonly group: string
  readonly memberId: string
  readonly instanceId: string | null
  readonly #client: KafkaClient
  readonly #scene: GroupContext
  readonly #spec: ConsumerMemberSpec
  readonly #heartbeats: Heartbeats
  readonly #processor: Processor
  readonly #application: Application
  readonly #assignor: string | null
  #names: readonly string[] = []
  #pattern = ''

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
    this.#application = new Application(client, this.#heartbeats, this.#processor, {
      memberId: this.memberId,
      instanceId: this.instanceId,
      commitsLate: spec.processor === undefined,
      positionsOf: held => this.#positionsOf(held),
      nameOf: partitionName,
      beforePoll: () => {
        if (misbehaves(client, 60)) this.#subscribe()
      },
    })
    this.#subscribe()
  }

  readonly subscribes = (topic: string): boolean =>
    this.#names.includes(topic) || new RegExp(`^(?:${this.#pattern})$`).test(topic)

  get held(): readonly PartitionName[] {
    return this.#application.held
  }

  run(isOver: () => boolean): Promise<void> {
    return this.#application.run(isOver)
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

  assignmentChanged(): void {
    this.#application.assignmentChanged()
  }

  #subscribe(): void {
    const { random } = this.#client
    const isPattern = this.#spec.hasPatterns && random.chance(1, 2)
    this.#pattern = isPattern ? random.pick(patterns) : ''
    this.#names =
      isPattern && random.chance(1, 2) ? [] : drawTopics(this.#client, this.#spec.topics)
    this.#heartbeats.sendAll()
  }

  async #positionsOf(held: readonly PartitionName[]): Promise<Position[] | null> {
    const positions: Position[] = []
    for (const { topicId, partitions } of byTopic(held)) {
      const topic = await resolveTopicName(this.#client, topicId, this.#scene.topics)
      const result =
        topic === null ? null : await this.#processor.positions(topic, topicId, partitions)
      if (result === null) return null
      positions.push(...result)
    }
    return positions
  }
}
