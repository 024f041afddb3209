import { randomBytes } from 'node:crypto'
import { randomUuid } from '@trimaran/common'
import { type Api, errorCodes, errorInfo } from '@trimaran/protocol'
import type { ClusterClient } from '../cluster-client.ts'
import type { KafkaConnection } from '../network/connection.ts'
import { ClientError, ConnectionError, RetriableError } from '../errors.ts'
import { formatKafkaError } from '../outcome.ts'

/** The partitions of one topic. The coordinator names topics by their ids. */
export interface TopicPartitions {
  readonly topicId: string
  readonly partitions: readonly number[]
}

interface HeartbeatResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  readonly assignment: { readonly topicPartitions: readonly TopicPartitions[] } | null
}

export interface HeartbeatOptions {
  readonly groupId: string
  readonly api: Api
  /**
   * Sends a full heartbeat. Its response always includes the assignment, so a lost response is
   * harmless.
   */
  readonly send: (
    coordinator: KafkaConnection,
    member: { readonly groupId: string; readonly memberId: string; readonly memberEpoch: number },
  ) => Promise<HeartbeatResponse>
  readonly onAssignment?: () => void
}

const joinEpoch = 0
const leaveEpoch = -1
/**
 * The heartbeat delay after a change. It doubles up to the coordinator's interval. Members discover
 * freed partitions only through heartbeats, and changes tend to come in bursts.
 */
const intervalMsMin = 20

/** Errors that mean the coordinator has removed the member, which can also happen during a join. */
const fencingErrors: readonly number[] = [
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.FENCED_MEMBER_EPOCH,
]

/**
 * Maintains membership in a consumer group (KIP-848) or share group (KIP-932) and tracks the
 * assignment.
 */
export class HeartbeatManager {
  readonly memberId: string = randomUuid({ bytes: randomBytes })
  readonly #client: ClusterClient
  readonly #options: HeartbeatOptions
  /**
   * `new`: no heartbeat was sent yet. `unjoined`: one was sent, but the join has not succeeded or
   * the member was fenced. `left`: `leave` was called.
   */
  #state: 'new' | 'unjoined' | 'member' | 'left' = 'new'
  #epoch = joinEpoch
  #assignment: readonly TopicPartitions[] = []
  #intervalMs = intervalMsMin
  #timer: NodeJS.Timeout | undefined
  /** Serializes heartbeats, since each needs the epoch from the previous response. */
  #previousHeartbeat: Promise<void> = Promise.resolve()

  constructor(client: ClusterClient, options: HeartbeatOptions) {
    this.#client = client
    this.#options = options
  }

  /** False before `join`, and after the coordinator has fenced or rejected the member. */
  get isMember(): boolean {
    return this.#state === 'member'
  }

  get epoch(): number {
    return this.#epoch
  }

  /** The same array instance is returned until the assignment changes. */
  get assignment(): readonly TopicPartitions[] {
    return this.#assignment
  }

  /** Joins the group and starts periodic heartbeats. The caller must not own any partitions. */
  join(): Promise<void> {
    return this.#enqueue(() => this.#state !== 'left')
  }

  /** Sends a heartbeat now, unless the member is not in the group. */
  sendNow(): Promise<void> {
    return this.#enqueue(() => this.isMember)
  }

  /**
   * Leaves the group. An unreachable coordinator is ignored, since the session timeout removes the
   * member anyway.
   */
  async leave(): Promise<void> {
    const mayHaveJoined = this.#state === 'member' || this.#state === 'unjoined'
    this.#state = 'left'
    clearTimeout(this.#timer)
    if (!mayHaveJoined) return
    try {
      await this.#client.retry(async () => this.#send(await this.#coordinator(), leaveEpoch))
    } catch (error) {
      if (![ConnectionError, ClientError, RetriableError].some(kind => error instanceof kind))
        throw error
    }
  }

  #enqueue(shouldSend: () => boolean): Promise<void> {
    const attempt = async (): Promise<void> => {
      if (!shouldSend()) return
      const coordinator = await this.#coordinator()
      if (!shouldSend()) return
      if (this.#state === 'new') this.#state = 'unjoined'
      const response = await this.#send(coordinator, this.#epoch)
      if (shouldSend()) this.#handleResponse(response)
    }
    const done = this.#previousHeartbeat.then(() => this.#client.retry(attempt))
    this.#previousHeartbeat = done.catch(() => {}).then(() => this.#scheduleHeartbeat())
    return done
  }

  async #coordinator(): Promise<KafkaConnection> {
    const { groupId, api } = this.#options
    const coordinator = await this.#client.coordinator(groupId)
    if (coordinator.versionOf(api) !== null) return coordinator
    throw new ClientError(
      `The coordinator of group ${groupId}, ${coordinator.host}:${coordinator.port}, does not support ${api.name}.`,
      { kind: 'unsupported' },
    )
  }

  async #send(coordinator: KafkaConnection, memberEpoch: number): Promise<HeartbeatResponse> {
    const { groupId, send } = this.#options
    const response = await send(coordinator, { groupId, memberId: this.memberId, memberEpoch })
    if (errorInfo(response.errorCode).retriable)
      throw new RetriableError(this.#errorText(response), true)
    return response
  }

  #handleResponse(response: HeartbeatResponse): void {
    const { errorCode, memberEpoch, heartbeatIntervalMs } = response
    if (errorCode !== errorCodes.NONE) return this.#handleError(response)
    const assignment = response.assignment?.topicPartitions ?? this.#assignment
    const hasNewAssignment = assignmentKey(assignment) !== assignmentKey(this.#assignment)
    const hasChanged = hasNewAssignment || memberEpoch !== this.#epoch
    this.#intervalMs = Math.min(
      heartbeatIntervalMs,
      hasChanged ? intervalMsMin : 2 * this.#intervalMs,
    )
    this.#epoch = memberEpoch
    this.#state = 'member'
    if (!hasNewAssignment) return
    this.#assignment = assignment
    this.#options.onAssignment?.()
  }

  /**
   * Resets the membership, so that the next `join` either succeeds or reports an error that a
   * background heartbeat swallowed.
   */
  #handleError(response: HeartbeatResponse): void {
    const { isMember } = this
    const isDeleted = isMember && response.errorCode === errorCodes.GROUP_ID_NOT_FOUND
    const isFenced = isDeleted || fencingErrors.includes(response.errorCode)
    this.#state = 'unjoined'
    this.#epoch = joinEpoch
    this.#assignment = []
    if (isFenced && isMember) return
    if (isFenced) throw new RetriableError(this.#errorText(response), true)
    const isUnsupported = response.errorCode === errorCodes.UNSUPPORTED_VERSION
    throw new ClientError(this.#errorText(response), {
      kind: isUnsupported ? 'unsupported' : 'refused',
    })
  }

  #errorText({ errorCode, errorMessage }: HeartbeatResponse): string {
    const { groupId } = this.#options
    return `Group ${groupId}: ${formatKafkaError(errorCode, errorMessage, { group: groupId })}`
  }

  #scheduleHeartbeat(): void {
    clearTimeout(this.#timer)
    if (!this.isMember || this.#client.isClosed) return
    // Errors are ignored here: the next heartbeat retries, and a rejection clears `isMember`.
    this.#timer = setTimeout(() => void this.sendNow().catch(() => {}), this.#intervalMs).unref()
  }
}

const assignmentKey = (assignment: readonly TopicPartitions[]): string =>
  assignment
    .flatMap(({ topicId, partitions }) => partitions.map(partition => `${topicId} ${partition}`))
    .sort()
    .join()

/** A partition with its topic name, topic id and leader. */
export interface ResolvedPartition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** The leader is −1 while there is none. */
  readonly leaderId: number
}

/**
 * Resolves topic names and leaders. `isComplete` is false if the broker's metadata does not include
 * every partition yet.
 */
export async function resolveAssignment(
  client: ClusterClient,
  names: readonly string[],
  assignment: readonly TopicPartitions[],
): Promise<{ readonly resolved: ResolvedPartition[]; readonly isComplete: boolean }> {
  if (assignment.length === 0) return { resolved: [], isComplete: true }
  const assignedByTopicId = new Map(
    assignment.map(each => [each.topicId, new Set(each.partitions)]),
  )
  const { topics } = await client.metadata(names)
  const resolved = topics.flatMap(({ name, topicId, partitions }) =>
    partitions
      .filter(({ partitionIndex }) => assignedByTopicId.get(topicId)?.has(partitionIndex))
      .map(each => ({
        topic: name ?? '',
        topicId,
        partition: each.partitionIndex,
        leaderId: each.leaderId,
      })),
  )
  const count = [...assignedByTopicId.values()].reduce((sum, { size }) => sum + size, 0)
  return { resolved, isComplete: resolved.length === count }
}

export const byTopicId = (
  partitions: readonly Pick<ResolvedPartition, 'topicId' | 'partition'>[],
): TopicPartitions[] =>
  [...Map.groupBy(partitions, each => each.topicId)].map(([topicId, group]) => ({
    topicId,
    partitions: group.map(each => each.partition),
  }))

export const partitionKey = (each: Pick<ResolvedPartition, 'topicId' | 'partition'>): string =>
  `${each.topicId} ${each.partition}`
