import { assert, type BrokerId, must, randomUuid, type Uuid } from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import { type ControllerRequests, type Image, partitionOf } from '@trimaran/metadata'
import type { ClusterNode } from '@trimaran/server'
import { clusterId, voterIds, Voters } from './voters.ts'

type Kind = keyof ControllerRequests
type Item = ControllerRequests['alterPartition']['request']['partitions'][number]
type PartitionName = Pick<Item, 'topicId' | 'partition'>

const heartbeatIntervalMs = 500
const rackCount = 3
/** A real leader names at most this many partitions in one request. */
const isrChangesPerRequest = 500
const electionsPerRequest = 1000

interface StandIn {
  readonly directoryId: Uuid
  epoch: number
  state: 'running' | 'stopping' | 'down'
}

/**
 * Real controllers with stub brokers, which register, heartbeat, shut down and request ISR changes
 * but have no logs. A standby controller builds its image and journal with the same code as a
 * broker.
 */
export class LargeCluster {
  readonly voters = new Voters()
  readonly #brokers = new Map<BrokerId, StandIn>()
  readonly #hosted = new Map<BrokerId, PartitionName[]>()

  get active(): ClusterNode {
    return must(this.voters.active, 'a controller is active')
  }

  get activeId(): number {
    return must(this.active.raft.status.leaderId ?? undefined, 'the quorum has a leader')
  }

  get image(): Image {
    return this.active.image
  }

  async found(brokerCount: number): Promise<void> {
    for (const nodeId of voterIds) this.voters.start(nodeId)
    await this.voters.runUntil('a controller is active', () => this.voters.active !== undefined)
    this.#beatForEver()
    for (let brokerId = 1; brokerId <= brokerCount; brokerId++) await this.startBroker(brokerId)
  }

  async createTopics(names: readonly string[], partitionCount: number): Promise<void> {
    const shape = { partitionCount, replicationFactor: 3, assignments: [], configs: [] }
    const topics = names.map(name => ({ name, ...shape }))
    const response = await this.#request('createTopics', {
      validateOnly: false,
      topics,
      client: null,
    })
    for (const { topicId, errorCode, errorMessage } of response.topics) {
      assert(errorCode === errorCodes.NONE, `a topic is created: ${errorMessage}`)
      for (const { partition, replicas } of this.image.topicsById.get(topicId)?.partitions ?? [])
        for (const brokerId of replicas) this.#hosted.get(brokerId)?.push({ topicId, partition })
    }
  }

  async killBroker(brokerId: BrokerId): Promise<void> {
    this.#standIn(brokerId).state = 'down'
    this.voters.kill(brokerId)
    await this.#untilFenced(brokerId, true)
  }

  async restartBroker(brokerId: BrokerId): Promise<void> {
    this.#standIn(brokerId).state = 'stopping'
    await this.#untilFenced(brokerId, true)
    this.#standIn(brokerId).state = 'down'
    await this.startBroker(brokerId, { wasClean: true })
  }

  /** Registers the broker, and brings it into its ISRs and back to its leaderships. */
  async startBroker(brokerId: BrokerId, { wasClean = false } = {}): Promise<void> {
    const former = this.#brokers.get(brokerId)
    const directoryId = former?.directoryId ?? randomUuid(this.voters.random)
    this.voters.link(brokerId)
    const host = `node-${brokerId}`
    const { brokerEpoch } = await this.#request('registerBroker', {
      brokerId,
      clusterId,
      incarnationId: randomUuid(this.voters.random),
      endpoints: [{ listener: 'PLAINTEXT', host, port: 9092, securityProtocol: 'PLAINTEXT' }],
      nodeHost: host,
      nodePort: 9093,
      rack: `rack-${brokerId % rackCount}`,
      logDirs: [directoryId],
      previousBrokerEpoch: wasClean && former ? former.epoch : -1,
      losses: null,
      logDirState: null,
      replicasOnReplacedDisks: [],
      schemasTopic: '',
      hasUncompactedDefault: true,
    })
    this.#brokers.set(brokerId, { directoryId, epoch: brokerEpoch, state: 'running' })
    if (former === undefined) this.#hosted.set(brokerId, [])
    await this.#request('heartbeat', this.#buildHeartbeat(brokerId))
    await this.#untilFenced(brokerId, false)
    await this.#joinIsrs(brokerId)
    await this.#takeLeadershipsBack(brokerId)
  }

  /** Runs until all voters have applied the whole log. */
  settle(): Promise<void> {
    const { voters } = this
    return voters.runUntil('all voters have the metadata', () => {
      const endOffset = voters.active?.raft.core.state.log.endOffset
      return [...voters.nodes.values()].every(node => node.image.endOffset === endOffset)
    })
  }

  async #joinIsrs(brokerId: BrokerId): Promise<void> {
    const byLeader = new Map<BrokerId, Item[]>()
    const { image } = this
    for (const name of this.#hosted.get(brokerId) ?? []) {
      const state = must(partitionOf(image, name.topicId, name.partition), 'the partition exists')
      const { leader, leaderEpoch, partitionEpoch, isr } = state
      const newIsr = [...isr, brokerId].map(id => ({
        brokerId: id,
        brokerEpoch: this.#standIn(id).epoch,
      }))
      const items = byLeader.get(leader) ?? []
      items.push({
        ...name,
        leaderEpoch,
        partitionEpoch,
        newIsr,
        recovering: false,
        shrinkReason: null,
        successor: null,
        incomplete: null,
      })
      byLeader.set(leader, items)
    }
    for (const [leader, items] of byLeader) {
      for (const partitions of splitIntoChunks(items, isrChangesPerRequest)) {
        const brokerEpoch = this.#standIn(leader).epoch
        await this.#request('alterPartition', { brokerId: leader, brokerEpoch, partitions })
      }
    }
  }

  async #takeLeadershipsBack(brokerId: BrokerId): Promise<void> {
    const { topicsById } = this.image
    const preferred = (this.#hosted.get(brokerId) ?? []).flatMap(({ topicId, partition }) => {
      const topic = topicsById.get(topicId)
      return topic?.partitions[partition]?.replicas[0] === brokerId
        ? [{ topic: topic.name, partition }]
        : []
    })
    for (const partitions of splitIntoChunks(preferred, electionsPerRequest))
      await this.#request('electLeaders', { kind: 'preferred', partitions })
  }

  #standIn(brokerId: BrokerId): StandIn {
    return must(this.#brokers.get(brokerId), `broker ${brokerId} has been started`)
  }

  #untilFenced(brokerId: BrokerId, isFenced: boolean): Promise<void> {
    return this.voters.runUntil(
      `broker ${brokerId} is ${isFenced ? 'fenced' : 'unfenced'}`,
      () => this.image.brokers.get(brokerId)?.fenced === isFenced,
    )
  }

  #buildHeartbeat(brokerId: BrokerId): ControllerRequests['heartbeat']['request'] {
    const { epoch: brokerEpoch, state } = this.#standIn(brokerId)
    const metadataOffset = this.image.endOffset
    return {
      brokerId,
      brokerEpoch,
      metadataOffset,
      disk: null,
      diskStall: null,
      logDirState: null,
      damagedReplicas: null,
      wantFence: false,
      wantShutDown: state === 'stopping',
      handoverReports: null,
    }
  }

  #beatForEver(): void {
    const { voters } = this
    voters.clock.after(heartbeatIntervalMs, () => this.#beatForEver())
    const controller = voters.active?.controller
    if (!controller) return
    voters.scheduleOnNode(this.activeId, voters.clock.nowMs, () => {
      for (const [brokerId, { state }] of this.#brokers) {
        if (state === 'down' || !controller.isActive) continue
        // A controller that is killed fails the heartbeats that wait.
        controller.request('heartbeat', this.#buildHeartbeat(brokerId)).catch(() => {})
      }
    })
  }

  async #request<K extends Kind>(
    kind: K,
    request: ControllerRequests[K]['request'],
  ): Promise<ControllerRequests[K]['response']> {
    const { voters } = this
    const { promise, resolve } = Promise.withResolvers<ControllerRequests[K]['response']>()
    const controller = must(this.active.controller ?? undefined, 'a voter has a controller')
    let hasResponse = false
    voters.scheduleOnNode(this.activeId, voters.clock.nowMs, () =>
      resolve(controller.request(kind, request).finally(() => (hasResponse = true))),
    )
    await voters.runUntil(`${kind} gets a response`, () => hasResponse)
    return await promise
  }
}

export const splitIntoChunks = <T>(items: readonly T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, at) =>
    items.slice(at * size, (at + 1) * size),
  )
