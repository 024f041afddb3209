import {
  apis,
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  decodeConsumerAssignment,
  decodeConsumerSubscription,
  encodeVersioned,
  errorCodes,
  errorInfo,
} from '@trimaran/protocol'
import { assign, type AssignorName, isAssignor } from './assignors.ts'
import type { KafkaConnection } from '../network/connection.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { ClientError, ConnectionError, RetriableError } from '../errors.ts'
import { isAuthorizationErrorCode, formatKafkaError } from '../outcome.ts'
import { type AssignedPartition, partitionName } from '../partition-name.ts'

export { type AssignedPartition, partitionName }

/** The assignors and session timeout of a `GroupMember`. */
export interface GroupMemberOptions {
  /** The supported assignors, in order of preference. */
  readonly assignors?: readonly AssignorName[] | undefined
  readonly sessionTimeoutMs?: number | undefined
}

interface JoinResult {
  readonly leader: string
  readonly generationId: number
  readonly protocolName: string | null
  readonly members: readonly { readonly memberId: string; readonly metadata: Uint8Array }[]
}

interface MemberAssignment {
  readonly memberId: string
  readonly assignment: Uint8Array
}

const flattenPartitions = (
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): AssignedPartition[] =>
  topics.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })))

/**
 * The Java consumer's default assignors. This member always rebalances eagerly: it revokes all
 * partitions before each join, which is also safe in a cooperative group.
 */
const defaultAssignors = ['range', 'cooperative-sticky'] as const
const defaultSessionTimeoutMs = 10_000
const rebalanceTimeoutMs = 30_000
const heartbeatIntervalMs = 3000

/** A member of a classic consumer group: join, sync, heartbeat, commit, leave. */
export class GroupMember {
  readonly #client: ClusterClient
  readonly #groupId: string
  readonly #topics: readonly string[]
  readonly #options: GroupMemberOptions
  #memberId = ''
  #generationId = -1
  #needsRejoin = true
  #heartbeat: NodeJS.Timeout | null = null
  /**
   * The join in progress, which concurrent calls share. Separate joins would each get their own
   * member id and wait for each other.
   */
  #joining: Promise<AssignedPartition[]> | null = null
  #isJoinCancelled = false
  #leaveCount = 0

  constructor(
    client: ClusterClient,
    groupId: string,
    topics: readonly string[],
    options: GroupMemberOptions = {},
  ) {
    this.#options = options
    this.#client = client
    this.#groupId = groupId
    this.#topics = topics
  }

  get needsRejoin(): boolean {
    return this.#needsRejoin
  }

  /** The id is empty before the first join, and after the coordinator has dropped the member. */
  get memberId(): string {
    return this.#memberId
  }

  /** The generation is −1 before the first join. */
  get generationId(): number {
    return this.#generationId
  }

  /**
   * Joins or rejoins the group and returns the assignment. Rejects if `leave` is called meanwhile.
   */
  async join(): Promise<AssignedPartition[]> {
    const leaveCount = this.#leaveCount
    // Wait for the cancelled join. Its error goes to its own caller.
    if (this.#isJoinCancelled) await Promise.allSettled([this.#joining])
    if (this.#leaveCount !== leaveCount) throw this.#cancelledError()
    this.#joining ??= this.#join().finally(() => {
      this.#joining = null
      this.#isJoinCancelled = false
    })
    return this.#joining
  }

  /**
   * Leaves the group again and rejects the cancelled join. The coordinator may have added the
   * member after `leave` was called.
   */
  async #undoJoin(): Promise<never> {
    await this.#leave()
    throw this.#cancelledError()
  }

  #cancelledError(): ClientError {
    return new ClientError(`The member left group ${this.#groupId} while it was joining.`)
  }

  #join(): Promise<AssignedPartition[]> {
    return this.#client.retry(async () => {
      const nodeId = await this.#client.findCoordinator('group', this.#groupId)
      const coordinator = await this.#client.broker(nodeId, 'rebalance')
      if (this.#isJoinCancelled) return this.#undoJoin()
      const joined = await this.#joinOnce(coordinator)
      const assignments = joined.leader === this.#memberId ? await this.#assign(joined) : []
      const synced = await coordinator.request(
        apis.syncGroup,
        {
          groupId: this.#groupId,
          generationId: joined.generationId,
          memberId: this.#memberId,
          protocolType: 'consumer',
          protocolName: joined.protocolName,
          assignments,
        },
        rebalanceTimeoutMs + 5000,
      )
      if (this.#isJoinCancelled) return this.#undoJoin()
      this.#throwOnError(synced.errorCode)
      this.#generationId = joined.generationId
      this.#needsRejoin = false
      this.#startHeartbeat()
      if (synced.assignment.length === 0) return []
      return flattenPartitions(decodeConsumerAssignment(synced.assignment).assignedPartitions)
    })
  }

  async #joinOnce(coordinator: KafkaConnection): Promise<JoinResult> {
    const { assignors = defaultAssignors, sessionTimeoutMs = defaultSessionTimeoutMs } =
      this.#options
    const metadata = encodeVersioned(consumerProtocolSubscription, 1, {
      topics: this.#topics,
      userData: null,
      ownedPartitions: [],
    })
    const response = await coordinator.request(
      apis.joinGroup,
      {
        groupId: this.#groupId,
        sessionTimeoutMs,
        rebalanceTimeoutMs,
        memberId: this.#memberId,
        protocolType: 'consumer',
        protocols: assignors.map(name => ({ name, metadata })),
      },
      rebalanceTimeoutMs + 5000,
    )
    if (response.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
      this.#memberId = response.memberId
      throw new RetriableError('the coordinator assigned a member id and requires a rejoin', true)
    }
    this.#throwOnError(response.errorCode)
    this.#memberId = response.memberId
    return response
  }

  async #assign({ protocolName, members }: JoinResult): Promise<MemberAssignment[]> {
    const name = protocolName ?? ''
    if (!isAssignor(name))
      throw new ClientError(`The group selected the unsupported assignor "${name}".`)
    const subscribers = members.map(({ memberId, metadata }) => {
      const { topics, ownedPartitions } = decodeConsumerSubscription(metadata)
      return { memberId, topics, owned: flattenPartitions(ownedPartitions) }
    })
    // Other members may subscribe to topics that do not exist. Those count as zero partitions.
    const { topics } = await this.#client.metadata([
      ...new Set(subscribers.flatMap(each => each.topics)),
    ])
    const counts = new Map(topics.map(topic => [topic.name ?? '', topic.partitions.length]))
    for (const subscribed of this.#topics)
      if (!counts.get(subscribed))
        counts.set(subscribed, (await this.#client.topic(subscribed)).partitions.length)
    return [...assign(name, subscribers, counts)].map(([memberId, memberPartitions]) => {
      const assignedPartitions = [...Map.groupBy(memberPartitions, each => each.topic)].map(
        ([topic, group]) => ({ topic, partitions: group.map(each => each.partition) }),
      )
      const assigned = { assignedPartitions, userData: null }
      return { memberId, assignment: encodeVersioned(consumerProtocolAssignment, 1, assigned) }
    })
  }

  #throwOnError(errorCode: number): void {
    if (errorCode === errorCodes.NONE) return
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID || errorCode === errorCodes.FENCED_INSTANCE_ID)
      this.#memberId = ''
    const rejoin =
      errorCode === errorCodes.UNKNOWN_MEMBER_ID ||
      errorCode === errorCodes.REBALANCE_IN_PROGRESS ||
      errorCode === errorCodes.ILLEGAL_GENERATION
    if (rejoin) this.#needsRejoin = true
    throw new RetriableError(
      `group ${this.#groupId}: ${formatKafkaError(errorCode)}`,
      rejoin || errorInfo(errorCode).retriable,
    )
  }

  #startHeartbeat(): void {
    if (this.#heartbeat !== null) return
    this.#heartbeat = setInterval(
      () => {
        this.#sendHeartbeat().catch(() => {
          // The next heartbeat looks up the coordinator again and detects a lost membership.
        })
      },
      Math.min(heartbeatIntervalMs, (this.#options.sessionTimeoutMs ?? Infinity) / 3),
    )
    this.#heartbeat.unref()
  }

  #stopHeartbeat(): void {
    if (this.#heartbeat !== null) clearInterval(this.#heartbeat)
    this.#heartbeat = null
  }

  async #sendHeartbeat(): Promise<void> {
    if (this.#client.isClosed) return this.#stopHeartbeat()
    if (this.#needsRejoin) return
    const coordinator = await this.#client.coordinator(this.#groupId)
    const response = await coordinator.request(apis.heartbeat, {
      groupId: this.#groupId,
      generationId: this.#generationId,
      memberId: this.#memberId,
    })
    if (response.errorCode !== errorCodes.NONE) this.#throwOnError(response.errorCode)
  }

  /** Returns the committed offsets, omitting partitions that have none. */
  async committed(partitions: readonly AssignedPartition[]): Promise<Map<string, number>> {
    return fetchCommitted(this.#client, this.#groupId, partitions)
  }

  async commit(
    offsets: readonly (AssignedPartition & { readonly offset: number })[],
  ): Promise<void> {
    if (offsets.length === 0) return
    await commitOffsets(this.#client, this.#groupId, offsets, {
      memberId: this.#memberId,
      generationId: this.#generationId,
    }).catch(error => {
      // The group has rebalanced. The next owner reprocesses the uncommitted records.
      if (!(error instanceof RetriableError)) throw error
      this.#needsRejoin = true
    })
  }

  async leave(): Promise<void> {
    this.#leaveCount++
    this.#isJoinCancelled = this.#joining !== null
    await this.#leave()
  }

  async #leave(): Promise<void> {
    this.#stopHeartbeat()
    if (this.#memberId === '') return
    try {
      const coordinator = await this.#client.coordinator(this.#groupId)
      await coordinator.request(apis.leaveGroup, {
        groupId: this.#groupId,
        memberId: this.#memberId,
        members: [{ memberId: this.#memberId, groupInstanceId: null }],
      })
    } catch (error) {
      if (!(error instanceof ConnectionError) && !(error instanceof ClientError)) throw error
    }
  }
}

/** A group's committed offset for one partition. */
export interface CommittedOffset extends AssignedPartition {
  readonly offset: number
  /** The leader epoch of the last consumed record, or −1 if the consumer did not commit one. */
  readonly leaderEpoch: number
}

/** Returns committed offsets by `topic-partition`, for all partitions if `partitions` is null. */
export async function fetchCommitted(
  client: ClusterClient,
  groupId: string,
  partitions: readonly AssignedPartition[] | null,
): Promise<Map<string, number>> {
  const committed = await fetchCommittedOffsets(client, groupId, partitions)
  return new Map(
    committed.map(({ topic, partition, offset }) => [partitionName(topic, partition), offset]),
  )
}

/** Works like `fetchCommitted`, and also returns the leader epochs. */
export async function fetchCommittedOffsets(
  client: ClusterClient,
  groupId: string,
  partitions: readonly AssignedPartition[] | null,
): Promise<CommittedOffset[]> {
  const requested =
    partitions === null
      ? null
      : [...Map.groupBy(partitions, each => each.topic)].map(([name, group]) => ({
          name,
          partitionIndexes: group.map(each => each.partition),
        }))
  const names = new Map<string, string>()
  const metadata = await client.metadata(
    requested === null ? null : requested.map(each => each.name),
  )
  for (const topic of metadata.topics) if (topic.name !== null) names.set(topic.topicId, topic.name)
  const idByName = new Map([...names].map(([id, name]) => [name, id]))
  return client.retry(async () => {
    const coordinator = await client.coordinator(groupId)
    const topics =
      requested?.map(each => ({ ...each, topicId: idByName.get(each.name) ?? '' })) ?? null
    const response = await coordinator.request(apis.offsetFetch, {
      groupId,
      topics,
      groups: [{ groupId, memberId: null, memberEpoch: -1, topics }],
      requireStable: false,
    })
    const group = response.groups[0] ?? response
    if (group.errorCode !== errorCodes.NONE)
      throw new RetriableError(
        formatKafkaError(group.errorCode, null, { group: groupId }),
        errorInfo(group.errorCode).retriable,
        { errorCode: group.errorCode },
      )
    return group.topics.flatMap(topic => {
      const name =
        topic.name === '' && 'topicId' in topic ? (names.get(topic.topicId) ?? '') : topic.name
      return topic.partitions
        .filter(({ committedOffset }) => committedOffset >= 0)
        .map(({ partitionIndex, committedOffset, committedLeaderEpoch }) => ({
          topic: name,
          partition: partitionIndex,
          offset: committedOffset,
          leaderEpoch: committedLeaderEpoch,
        }))
    })
  })
}

/**
 * Commits offsets of a group as one of its members, or with generation −1 for a group without
 * members.
 */
export async function commitOffsets(
  client: ClusterClient,
  groupId: string,
  offsets: readonly (AssignedPartition & { readonly offset: number })[],
  member: { readonly memberId: string; readonly generationId: number },
): Promise<void> {
  const metadata = await client.metadata([...new Set(offsets.map(each => each.topic))])
  const idByName = new Map(metadata.topics.map(topic => [topic.name, topic.topicId]))
  await client.retry(async () => {
    const coordinator = await client.coordinator(groupId)
    const response = await coordinator.request(apis.offsetCommit, {
      groupId,
      generationIdOrMemberEpoch: member.generationId,
      memberId: member.memberId,
      topics: [...Map.groupBy(offsets, each => each.topic)].map(([name, group]) => ({
        name,
        topicId: idByName.get(name) ?? '',
        partitions: group.map(({ partition, offset }) => ({
          partitionIndex: partition,
          committedOffset: offset,
          committedMetadata: '',
        })),
      })),
    })
    for (const { name, topicId, partitions } of response.topics) {
      const { errorCode } = partitions.find(each => each.errorCode !== errorCodes.NONE) ?? {}
      if (errorCode === undefined) continue
      const topic = name || metadata.topics.find(each => each.topicId === topicId)?.name
      const text = formatKafkaError(errorCode, null, { topic, group: groupId })
      if (isAuthorizationErrorCode(errorCode))
        throw new ClientError(text, { kind: 'refused' }, { errorCode, topic })
      const retriable =
        errorInfo(errorCode).retriable && errorCode !== errorCodes.REBALANCE_IN_PROGRESS
      throw new RetriableError(text, retriable)
    }
  })
}
