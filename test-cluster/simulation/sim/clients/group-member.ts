import type { NodeId } from '@trimaran/common'
import {
  apis,
  decodeConsumerAssignment,
  encodeConsumerAssignment,
  encodeConsumerSubscription,
  errorCodes,
} from '@trimaran/protocol'
import type { Api, Decoded, Encodable, Struct } from '@trimaran/protocol'
import type { OffsetCommit } from '@trimaran/chaos/history'
import { misbehaves } from './groups/context.ts'
import { type KafkaClient, NoResponse } from './kafka-client.ts'
import { type Position, Reader, type ReaderOptions } from './reader.ts'
import type { Offsets } from './transactions/requests.ts'

export interface MemberProfile {
  readonly group: string
  readonly topic: string
  readonly sessionTimeoutMs: number
  /** Defaults to the session timeout. */
  readonly rebalanceTimeoutMs?: number
  readonly heartbeatIntervalMs: number
  /** After this time the member leaves or stops responding, and is replaced. 0 means never. */
  readonly lifeMs: number
  readonly instanceId?: string | null
  /**
   * True if the group may change type. Generations then restart, so its log is checked instead of
   * the client history.
   */
  readonly isConvertible?: boolean
}

/** Processes the records that a member reads and manages its offsets. */
export interface Processor extends Pick<ReaderOptions, 'shown'> {
  /** Returns null if the offsets are not known yet. */
  positions(
    topic: string,
    topicId: string,
    partitions: readonly number[],
  ): Promise<Position[] | null>
  /** Returns false if the member must rejoin and rewind to the committed offsets. */
  commit(offsets: Offsets): Promise<boolean>
}

/** This is longer than the shortest rebalance timeout, and shorter than any session. */
const lateSyncMs = 700

/** A classic consumer group member: joins, reads its assigned partitions and commits offsets. */
export class GroupMember {
  readonly #client: KafkaClient
  readonly #profile: MemberProfile
  readonly #reader: Reader
  readonly #processor: Processor | null
  #memberId = ''
  #generation = -1
  #coordinator: NodeId | null = null
  #committed = new Map<string, number>()
  /** True while the member has an assignment in its generation. */
  isStable = false
  /** The last assignment that this member made as the leader of the group, for G7. */
  plan: { readonly generation: number; readonly partitionCount: number } | null = null
  generations = 0
  commits = 0

  constructor(client: KafkaClient, profile: MemberProfile, processor: Processor | null = null) {
    this.#processor = processor
    this.#client = client
    this.#profile = profile
    if (profile.instanceId) {
      client.version(apis.joinGroup, 5)
      for (const api of [apis.syncGroup, apis.heartbeat, apis.leaveGroup]) client.version(api, 3)
    }
    this.#reader = new Reader(client, {
      maxWaitMs: 50,
      maxBytes: 20_000,
      fromFollowers: false,
      shown: processor?.shown,
    })
  }

  get reader(): Reader {
    return this.#reader
  }

  get memberId(): string {
    return this.#memberId
  }

  get generation(): number {
    return this.#generation
  }

  get records(): number {
    return this.#reader.records
  }

  async run(isOver = (): boolean => this.#client.shared.isDraining): Promise<void> {
    const { random } = this.#client
    let bornUs = this.#client.nowUs
    while (!isOver()) {
      await this.#client.sleep(random.between(10, 50))
      const { lifeMs } = this.#profile
      if (lifeMs > 0 && this.#client.nowUs - bornUs > lifeMs * 1000) {
        bornUs = this.#client.nowUs
        await this.die()
      }
      if (!this.isStable) await this.#join()
      else await this.#live(isOver)
    }
  }

  /** Leaves the group, or just stops sending heartbeats. */
  async die(): Promise<void> {
    const leaves = this.#client.random.chance(1, 2)
    const memberId = this.#memberId
    this.#memberId = ''
    this.isStable = false
    if (!leaves || memberId === '') return
    await this.#request(apis.leaveGroup, {
      groupId: this.#profile.group,
      memberId,
      members: [{ memberId, groupInstanceId: this.#profile.instanceId ?? null, reason: null }],
    } as never)
  }

  async #join(): Promise<void> {
    const { group, topic, sessionTimeoutMs } = this.#profile
    if (this.#coordinator === null) await this.#find()
    if (this.#coordinator === null) return
    const joined = await this.#request(
      apis.joinGroup,
      {
        groupId: group,
        sessionTimeoutMs,
        rebalanceTimeoutMs: this.#profile.rebalanceTimeoutMs ?? sessionTimeoutMs,
        memberId: this.#memberId,
        groupInstanceId: this.#profile.instanceId ?? null,
        protocolType: 'consumer',
        protocols: [
          {
            name: 'range',
            metadata: encodeConsumerSubscription({ topics: [topic], userData: null } as never),
          },
        ],
        reason: null,
      },
      sessionTimeoutMs + 2_000,
    )
    if (joined === null) return
    if (joined.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
      this.#memberId = joined.memberId
      this.#client.shared.marks.countResponse('group', joined.errorCode)
      return
    }
    if (this.#failed(joined.errorCode)) return
    this.#memberId = joined.memberId
    this.#generation = joined.generationId
    const isLeader = joined.leader === joined.memberId
    const members = joined.members.map(({ memberId }) => memberId).toSorted()
    if (this.#profile.isConvertible && misbehaves(this.#client, 15))
      await this.#client.sleep(lateSyncMs)
    const assignments = isLeader ? await this.#assign(members) : []
    if (assignments === null) return
    const synced = await this.#request(
      apis.syncGroup,
      {
        groupId: group,
        generationId: this.#generation,
        memberId: this.#memberId,
        groupInstanceId: this.#profile.instanceId ?? null,
        protocolType: 'consumer',
        protocolName: 'range',
        assignments,
      },
      sessionTimeoutMs + 2_000,
    )
    if (synced === null || this.#failed(synced.errorCode)) return
    await this.#begin(synced.assignment)
  }

  /** Returns null without metadata, because an empty assignment would leave the group idle. */
  async #assign(members: readonly string[]) {
    const { topic } = this.#profile
    await this.#client.refresh([topic])
    const partitions = this.#client.topics.get(topic)?.partitions
    if (partitions === undefined) return null
    this.plan = { generation: this.#generation, partitionCount: partitions.length }
    return members.map((memberId, at) => ({
      memberId,
      assignment: encodeConsumerAssignment({
        assignedPartitions: [
          {
            topic,
            partitions: partitions
              .map(({ partition }) => partition)
              .filter(partition => partition % members.length === at),
          },
        ],
        userData: null,
      }),
    }))
  }

  async #begin(assignment: Uint8Array): Promise<void> {
    const { group, topic } = this.#profile
    const assigned =
      assignment.length === 0 ? [] : decodeConsumerAssignment(assignment).assignedPartitions
    if (!this.#client.topics.has(topic)) await this.#client.refresh([topic])
    const address = this.#client.topics.get(topic)
    if (address === undefined) return
    const partitions = assigned.flatMap(one => (one.topic === topic ? one.partitions : []))
    this.generations++
    if (!this.#profile.isConvertible)
      this.#client.shared.history.assignments.push({
        process: this.#client.name,
        group,
        generation: this.#generation,
        memberId: this.#memberId,
        partitions: partitions.map(partition => `${address.topicId}/${partition}`),
        at: this.#client.nowUs,
      })
    const positions = await this.#committedPositions(address.topicId, partitions)
    if (positions === null) return
    this.#reader.seek(positions)
    this.#committed = new Map(positions.map(({ partition, offset }) => [String(partition), offset]))
    this.isStable = true
  }

  async #committedPositions(
    topicId: string,
    partitions: readonly number[],
  ): Promise<Position[] | null> {
    const { group, topic } = this.#profile
    if (this.#processor !== null) return this.#processor.positions(topic, topicId, partitions)
    if (partitions.length === 0) return []
    const invokedAt = this.#client.nowUs
    const { oracle, history } = this.#client.shared
    // As in Kafka, a deposed coordinator without a lease returns stale offsets. G4 excludes them.
    const node = this.#coordinator
    const isDeposed = node !== null && oracle.isDeposedCoordinator(node)
    const response = await this.#request(apis.offsetFetch, {
      groupId: group,
      topics: [{ name: topic, partitionIndexes: partitions }],
      groups: [
        {
          groupId: group,
          memberId: null,
          memberEpoch: -1,
          topics: [{ name: topic, topicId, partitionIndexes: partitions }],
        },
      ],
      requireStable: false,
    } as never)
    if (response === null) return null
    const result = response.groups[0] ?? { errorCode: response.errorCode, topics: response.topics }
    if (this.#failed(result.errorCode)) return null
    const positions: Position[] = []
    for (const { partitions: all } of result.topics) {
      for (const committed of all) {
        const { partitionIndex, committedOffset, committedLeaderEpoch } = committed
        if (committed.errorCode !== errorCodes.NONE) return null
        // A commit may succeed without a response, and an idle topic never needs another.
        if (committedOffset >= 0) this.#client.completed('offset commit')
        if (!isDeposed || !oracle.leases.mayServeStale(node))
          history.offsetFetches.push({
            process: this.#client.name,
            group,
            partition: `${topicId}/${partitionIndex}`,
            offset: committedOffset,
            invokedAt,
            endedAt: this.#client.nowUs,
          })
        positions.push({
          topic,
          topicId,
          partition: partitionIndex,
          offset: committedOffset,
          lastEpoch: committedLeaderEpoch,
        })
      }
    }
    return positions
  }

  async #live(isOver: () => boolean): Promise<void> {
    const { group, heartbeatIntervalMs } = this.#profile
    const untilUs = this.#client.nowUs + heartbeatIntervalMs * 1000
    while (this.#client.nowUs < untilUs && !isOver()) {
      if (!(await this.#reader.poll())) await this.#client.sleep(30)
      await this.#client.sleep(this.#client.random.between(1, 80))
    }
    await this.#commit()
    if (!this.isStable) return
    const response = await this.#request(apis.heartbeat, {
      groupId: group,
      generationId: this.#generation,
      memberId: this.#memberId,
      groupInstanceId: this.#profile.instanceId ?? null,
    })
    if (response !== null) this.#failed(response.errorCode)
  }

  async #commit(): Promise<void> {
    const { group, topic } = this.#profile
    const moved = [...this.#reader.positions.values()].filter(
      ({ partition, offset }) => offset > (this.#committed.get(String(partition)) ?? -1),
    )
    const [first] = moved
    if (first === undefined) return
    if (this.#processor !== null) {
      const member = { generationId: this.#generation, memberId: this.#memberId }
      this.isStable = await this.#processor.commit({
        ...member,
        topic,
        topicId: first.topicId,
        positions: moved,
      })
      for (const { partition, offset } of moved) this.#committed.set(String(partition), offset)
      return
    }
    const commits = moved.map((position): OffsetCommit => ({
      process: this.#client.name,
      group,
      partition: `${position.topicId}/${position.partition}`,
      offset: position.offset,
      generation: this.#generation,
      invokedAt: this.#client.nowUs,
      endedAt: 0,
      status: 'open',
    }))
    this.#client.shared.history.commits.push(...commits)
    const response = await this.#request(apis.offsetCommit, {
      groupId: group,
      generationIdOrMemberEpoch: this.#generation,
      memberId: this.#memberId,
      groupInstanceId: null,
      topics: [
        {
          name: topic,
          topicId: first.topicId,
          partitions: moved.map(({ partition, offset, lastEpoch }) => ({
            partitionIndex: partition,
            committedOffset: offset,
            committedLeaderEpoch: lastEpoch,
            committedMetadata: null,
          })),
        },
      ],
    } as never)
    for (const commit of commits) commit.endedAt = this.#client.nowUs
    if (response === null) {
      for (const commit of commits) commit.status = 'unknown'
      return
    }
    for (const { partitions } of response.topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        const commit = commits.find(({ partition }) => partition.endsWith(`/${partitionIndex}`))
        if (commit === undefined) continue
        commit.status = errorCode === errorCodes.NONE ? 'acked' : 'unknown'
        if (errorCode === errorCodes.NONE) {
          this.#client.completed('offset commit')
          this.commits++
          this.#committed.set(String(partitionIndex), commit.offset)
        } else this.#failed(errorCode)
      }
    }
  }

  /** Updates the membership state for an error code. Returns true if it is an error. */
  #failed(errorCode: number): boolean {
    this.#client.shared.marks.countResponse('group', errorCode)
    switch (errorCode) {
      case errorCodes.NONE:
        return false
      case errorCodes.UNKNOWN_MEMBER_ID:
      case errorCodes.FENCED_INSTANCE_ID:
        this.#memberId = ''
        this.isStable = false
        return true
      case errorCodes.NOT_COORDINATOR:
      case errorCodes.COORDINATOR_NOT_AVAILABLE:
        this.#coordinator = null
        return true
      case errorCodes.REBALANCE_IN_PROGRESS:
      case errorCodes.ILLEGAL_GENERATION:
        this.isStable = false
        return true
      default:
        return true
    }
  }

  async #find(): Promise<void> {
    const { group } = this.#profile
    try {
      const response = await this.#client.call(this.#client.anyNode(), apis.findCoordinator, {
        key: group,
        keyType: 0,
        coordinatorKeys: [group],
      })
      const result = response.coordinators[0] ?? response
      if (result.errorCode === errorCodes.NONE) this.#coordinator = result.nodeId
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
    }
  }

  /** Returns null if there was no response. The next request then rediscovers the coordinator. */
  async #request<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    body: Encodable<Q>,
    timeoutMs: number = this.#client.requestTimeoutMs,
  ): Promise<Decoded<R> | null> {
    if (this.#coordinator === null) await this.#find()
    if (this.#coordinator === null) return null
    try {
      return await this.#client.call(this.#coordinator, definition, body, { timeoutMs })
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      this.#coordinator = null
      return null
    }
  }
}
