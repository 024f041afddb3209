import type { NodeId } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { type PartitionName, parsePartitionName } from '../../../checkers/groups/records.ts'
import { KafkaClient } from '../kafka-client.ts'
import {
  type Heartbeat,
  type Heartbeater,
  type HeartbeatResponse,
  Heartbeats,
} from './heartbeats.ts'
import {
  drawTopics,
  type GroupContext,
  type MemberProcess,
  newMemberId,
  misbehaves,
  resolveTopicName,
} from './context.ts'
import { ShareSession } from './share-session.ts'

export const shareGroup = 'queue'

/**
 * One process in a share group (KIP-932), with a share session at each leader of its partitions.
 */
export class ShareMember implements MemberProcess, Heartbeater {
  readonly type = 'share'
  readonly group = shareGroup
  readonly memberId: string
  readonly instanceId = null
  readonly held = []
  readonly #client: KafkaClient
  /**
   * Sessions use separate connections, because the checker must know when closing one releases
   * locks.
   */
  readonly #fetcher: KafkaClient
  readonly #scene: GroupContext
  readonly #heartbeats: Heartbeats
  readonly #sessions = new Map<NodeId, ShareSession>()
  #names: readonly string[]
  #isStale = false

  constructor(client: KafkaClient, scene: GroupContext) {
    this.#client = client
    this.#scene = scene
    this.memberId = newMemberId(client)
    this.#fetcher = new KafkaClient(client.shared, client.name, client.random.fork(1))
    this.#heartbeats = new Heartbeats(client, scene, this)
    this.#names = drawTopics(client, scene.topics)
  }

  readonly subscribes = (topic: string): boolean => this.#names.includes(topic)

  async run(isOver: () => boolean): Promise<void> {
    const client = this.#client
    await Promise.all([this.#work(isOver), this.#heartbeats.run(isOver)])
    const isClean = !misbehaves(client, 3)
    await Promise.all([...this.#sessions.values()].map(session => session.close(isClean)))
    // After a machine failure, leaders keep the sessions until they detect the dead connection.
    const noticedMs = isClean ? 0 : client.random.pick([0, 1_500])
    void client.sleep(noticedMs).then(() => this.#fetcher.close())
    if (isClean && this.#heartbeats.epoch > 0) await this.#heartbeats.sendLast(-1)
    client.close()
  }

  send(
    client: KafkaClient,
    nodeId: NodeId,
    { epoch, isFull }: Heartbeat,
  ): Promise<HeartbeatResponse> {
    return client.call(nodeId, apis.shareGroupHeartbeat, {
      groupId: this.group,
      memberId: this.memberId,
      memberEpoch: epoch,
      rackId: null,
      subscribedTopicNames: isFull && epoch >= 0 ? this.#names : null,
    })
  }

  async #work(isOver: () => boolean): Promise<void> {
    const client = this.#client
    while (!isOver()) {
      await client.sleep(client.random.between(10, client.shared.isDraining ? 40 : 250))
      if (client.nowUs < this.#heartbeats.pausedUntilUs) continue
      if (misbehaves(client, 80)) {
        this.#names = drawTopics(client, this.#scene.topics)
        this.#heartbeats.sendAll()
      }
      const byLeader = await this.#assignedByLeader()
      for (const nodeId of byLeader.keys()) {
        if (this.#sessions.get(nodeId)?.isOpen !== true)
          this.#sessions.set(nodeId, new ShareSession(this.#fetcher, this.#scene, this, nodeId))
      }
      // The sessions fetch in lockstep, so an idle one's long poll would slow down a backlog.
      const hasBacklog = [...this.#sessions.values()].some(each => each.hasUnacknowledged)
      const mayWait = !(client.shared.isDraining && hasBacklog)
      const steps = [...this.#sessions].map(([nodeId, session]) =>
        session.step(byLeader.get(nodeId) ?? [], mayWait),
      )
      if ((await Promise.all(steps)).includes(false)) this.#isStale = true
    }
  }

  async #assignedByLeader(): Promise<Map<NodeId, PartitionName[]>> {
    const client = this.#client
    if (this.#isStale) await client.refresh(this.#scene.topics)
    this.#isStale = false
    const byLeader = new Map<NodeId, PartitionName[]>()
    for (const name of this.#heartbeats.assigned) {
      const { topicId, partition } = parsePartitionName(name)
      const topic = await resolveTopicName(client, topicId, this.#scene.topics)
      const leader = client.topics.get(topic ?? '')?.partitions[partition]?.leader ?? -1
      if (leader < 0) this.#isStale = true
      else byLeader.set(leader, [...(byLeader.get(leader) ?? []), name])
    }
    return byLeader
  }
}
