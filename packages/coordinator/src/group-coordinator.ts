import {
  type Clock,
  type EmitEvent,
  type LeaderEpoch,
  type LogEvent,
  Pace,
  type Random,
  type Steps,
} from '@trimaran/common'
import { errorCodes, type MarkerResult, type TransactionMarker, Writer } from '@trimaran/protocol'
import { type GroupConfig, storedStringLengthMax } from './config.ts'
import { createOffsetDeleter } from './offset-deletions.ts'
import {
  describeGroup,
  groupError,
  toListedGroup,
  listFilter,
  assignmentsOf,
  GroupShard,
  join,
  joinRequestError,
  heartbeat,
  leave,
  sync,
  validateOffsetFetch,
  deleteGroup,
  deleteOffsets,
  fetchOffsets,
  OffsetCommit,
  generationRecord,
  joinError,
  syncError,
  groupTypeByName,
} from './groups.lazy.ts'
import type { GroupSummary, GroupTypeName } from './group/summary.ts'
import type { MemberAssignment } from './member-assignments.ts'
import type { ClassicGroup } from './group/group.ts'
import type { Reply } from './group/member.ts'
import type { StoredGroup } from './group/stored-groups.ts'
import type {
  ClassicMembers,
  Decision,
  DeletedTopic,
  ModernGroup,
  ModernGroupContext,
} from './modern/group-type.ts'
import type {
  CommitOffsetsRequest,
  DeleteOffsetsRequest,
  DeleteOffsetsResponse,
  DescribeGroupResponse,
  FetchOffsetsRequest,
  FetchOffsetsResponse,
  HeartbeatRequest,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListGroupsRequest,
  ListGroupsResponse,
  SyncGroupRequest,
  SyncGroupResponse,
  TransactionalCommitRequest,
} from './requests.ts'
import type { OffsetsLog } from './shard/coordinator-log.ts'
import type { Operation } from './shard/operation-queue.ts'
import { Shards } from './shard/shards.ts'
import { committedOffsets, countGroups } from './group-scans.ts'

export interface GroupCoordinatorOptions {
  readonly clock: Clock
  readonly random: Random
  readonly config: GroupConfig
  readonly log: OffsetsLog
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
}

export interface GroupOffsets {
  readonly groupId: string
  readonly type: GroupTypeName
  readonly memberCount: number
  /** The offsets are keyed by topic and partition. */
  readonly offsets: StoredGroup['offsets']
  /** False for a topic that the group no longer consumes but still has offsets for. */
  isSubscribedTo(topic: string): boolean
}

type GroupOperation<R> = (shard: GroupShard, group: ClassicGroup, reply: Reply<R>) => void

/**
 * Coordinates the groups whose `__consumer_offsets` partition this broker leads. It runs the checks
 * that need no group state and routes each request to its shard. The promises never reject; errors
 * are returned in the responses. Offset commits reach the log in call order.
 */
export class GroupCoordinator {
  readonly #options: GroupCoordinatorOptions
  readonly #shards: Shards<GroupShard>
  /** All commits encode their records into its buffer. It is created for the first one. */
  #commitWriter: Writer | undefined
  readonly topicsDeleted: (topics: Iterable<DeletedTopic>) => void

  constructor(options: GroupCoordinatorOptions) {
    this.#options = options
    this.#shards = new Shards({
      partitionCount: options.config.offsetsPartitionCount,
      newShard: shardContext => new GroupShard({ ...options, ...shardContext }),
    })
    this.topicsDeleted = createOffsetDeleter(options.clock, this.#shards)
  }

  partitionFor(groupId: string): number {
    return this.#shards.partitionFor(groupId)
  }

  /** Called when this broker becomes the partition's leader. Starts loading its groups. */
  elected(partition: number, leaderEpoch: LeaderEpoch): void {
    this.#shards.elected(partition, leaderEpoch)
  }

  resigned(partition: number): void {
    this.#shards.resigned(partition)
  }

  stop(): void {
    this.#shards.stop()
  }

  /** Returns NONE if this broker is the coordinator and the shard is loaded. */
  #availabilityOf(shard: GroupShard | undefined): number {
    return shard?.availabilityErrorCode ?? errorCodes.NOT_COORDINATOR
  }

  /**
   * Runs one operation in the group's operation queue. `errorResponse` builds the response for an
   * error code.
   */
  #runInGroupQueue<R>(
    groupId: string,
    errorResponse: (errorCode: number) => R,
    operate: GroupOperation<R>,
    conditions: Pick<Operation<ClassicGroup>, 'waitsForWrites'> = {},
  ): Promise<R> {
    return new Promise(resolve => {
      const shard = this.#shards.forKey(groupId)
      if (shard === undefined) {
        resolve(errorResponse(errorCodes.NOT_COORDINATOR))
        return
      }
      shard.enqueue(groupId, {
        waitsForWrites: conditions.waitsForWrites ?? false,
        run: group => operate(shard, group, resolve),
        reject: errorCode => resolve(errorResponse(errorCode)),
      })
    })
  }

  /** Runs a modern group's request. `errorResponse` builds the response for an error code. */
  decide<R>(
    groupId: string,
    errorResponse: (errorCode: number) => R,
    decide: (context: ModernGroupContext) => Decision<R>,
  ): Promise<R> {
    if (isTooLong(groupId)) return Promise.resolve(errorResponse(errorCodes.INVALID_GROUP_ID))
    const context = this.#shards.forKey(groupId)?.decisionExecutor
    if (context === undefined) return Promise.resolve(errorResponse(errorCodes.NOT_COORDINATOR))
    return context.run(groupId, errorResponse, () => decide(context))
  }

  /**
   * Runs a classic protocol request, either in a classic group or for a classic member of a
   * consumer group.
   */
  #runClassicRequest<R>(
    groupId: string,
    errorResponse: (errorCode: number) => R,
    inClassic: GroupOperation<R>,
    inModern: (
      members: ClassicMembers<ModernGroup>,
      context: ModernGroupContext,
      group: ModernGroup,
    ) => Decision<R>,
  ): Promise<R> {
    return this.#runInGroupQueue(groupId, errorResponse, (shard, group, reply) => {
      const { modernGroup } = group.stored
      const members =
        modernGroup === null ? undefined : groupTypeByName(modernGroup.type).classicMembers
      const reject = (code: number) => reply(errorResponse(code))
      if (modernGroup?.isEmpty === true) {
        runWhenCommitted(shard, groupId, () => inClassic(shard, group, reply), reject)
      } else if (modernGroup === null || members === undefined) {
        inClassic(shard, group, reply)
      } else {
        const decision = inModern(members, shard.decisionExecutor, modernGroup)
        shard.decisionExecutor.execute(groupId, decision, reply, reject)
      }
    })
  }

  joinGroup(request: JoinGroupRequest): Promise<JoinGroupResponse> {
    const { groupId, memberId } = request
    const errorCode = groupIdError(groupId) || joinRequestError(request, this.#options.config)
    if (errorCode !== errorCodes.NONE) return Promise.resolve(joinError(errorCode, memberId))
    return this.#runClassicRequest(
      groupId,
      code => joinError(code, memberId),
      (shard, group, reply) => {
        const code = convertToClassic(shard, group, memberId)
        if (code !== errorCodes.NONE) reply(joinError(code, memberId))
        else join(shard, group, request, reply)
      },
      (members, context, group) => members.join(context, group, request),
    )
  }

  syncGroup(request: SyncGroupRequest): Promise<SyncGroupResponse> {
    const errorCode = groupIdError(request.groupId)
    if (errorCode !== errorCodes.NONE) return Promise.resolve(syncError(errorCode))
    return this.#runClassicRequest(
      request.groupId,
      syncError,
      (shard, group, reply) => sync(shard, group, request, reply),
      (members, context, group) => members.sync(context, group, request),
    )
  }

  heartbeat(request: HeartbeatRequest): Promise<{ readonly errorCode: number }> {
    const errorCode = groupIdError(request.groupId)
    if (errorCode !== errorCodes.NONE) return Promise.resolve({ errorCode })
    // As in Kafka, a heartbeat succeeds while the group loads, so that the member keeps consuming.
    const errorResponse = (code: number) => ({
      errorCode: code === errorCodes.COORDINATOR_LOAD_IN_PROGRESS ? errorCodes.NONE : code,
    })
    return this.#runClassicRequest(
      request.groupId,
      errorResponse,
      (shard, group, reply) => reply({ errorCode: heartbeat(shard, group, request) }),
      (members, context, group) => members.heartbeat(context, group, request),
    )
  }

  leaveGroup(request: LeaveGroupRequest): Promise<LeaveGroupResponse> {
    const errorResponse = (errorCode: number): LeaveGroupResponse => ({ errorCode, members: [] })
    const errorCode = groupIdError(request.groupId)
    if (errorCode !== errorCodes.NONE) return Promise.resolve(errorResponse(errorCode))
    return this.#runClassicRequest(
      request.groupId,
      errorResponse,
      (shard, group, reply) => leave(shard, group, request, reply),
      (members, context, group) => members.leave(context, group, request),
    )
  }

  /**
   * Encodes a commit for `commitOffsets` in steps, which neither read nor change its group. Without
   * `pace`, there is only one step.
   */
  prepareCommit(
    request: CommitOffsetsRequest | TransactionalCommitRequest,
    pace = new Pace(this.#options.clock, 0),
  ): Steps<OffsetCommit> {
    const { config, clock, log } = this.#options
    // A record's key cannot hold such an ID, and `commitOffsets` rejects it.
    const encodable = isTooLong(request.groupId) ? { ...request, topics: [] } : request
    const writer = (this.#commitWriter ??= new Writer())
    const batchBytesMax = log.batchBytesMax?.() ?? Infinity
    return new OffsetCommit(encodable, config).encode(writer, clock.wallMs(), batchBytesMax, pace)
  }

  /**
   * Performs all checks of the coordinator, and the write. It resolves with the result of
   * `respond`, which can read the outcome from the commit. The offsets of a transaction stay
   * pending until its marker is written.
   */
  commitOffsets<R>(commit: OffsetCommit, respond: () => R): Promise<R> {
    const { groupId, transaction } = commit
    const idError = isTooLong(groupId) ? errorCodes.INVALID_GROUP_ID : errorCodes.NONE
    const errorCode = transaction ? this.transactionalCommitError(transaction) : idError
    const destination = errorCode || (this.#shards.forKey(groupId) ?? errorCodes.NOT_COORDINATOR)
    return new Promise(resolve => commit.submit(destination, () => resolve(respond())))
  }

  /**
   * Returns NONE if a transactional commit can be served here. Callers check this before the
   * costlier transaction verification.
   */
  transactionalCommitError(
    request: Pick<TransactionalCommitRequest, 'groupId' | 'producerId' | 'producerEpoch'>,
  ): number {
    const { groupId } = request
    const errorCode = groupIdError(groupId) || this.#availabilityOf(this.#shards.forKey(groupId))
    if (errorCode !== errorCodes.NONE) return errorCode
    // No marker could end a transaction with a negative producer ID or epoch. Check here, because
    // transaction verification may be disabled.
    if (request.producerId < 0) return errorCodes.INVALID_PRODUCER_ID_MAPPING
    return request.producerEpoch < 0 ? errorCodes.INVALID_PRODUCER_EPOCH : errorCodes.NONE
  }

  /**
   * Ends a transaction in one `__consumer_offsets` partition. Succeeds only once OffsetFetch
   * reflects the outcome (KAFKA-17507). It uses ordinary partition error codes, so a loading shard
   * returns NOT_LEADER_OR_FOLLOWER.
   */
  writeMarker(partition: number, marker: TransactionMarker): Promise<MarkerResult> {
    return new Promise(resolve => {
      const shard = this.#shards.forPartition(partition)
      if (shard?.availabilityErrorCode === errorCodes.NONE) shard.writeMarker(marker, resolve)
      else resolve({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
    })
  }

  fetchOffsets(request: FetchOffsetsRequest): FetchOffsetsResponse {
    const shard = this.#shards.forKey(request.groupId)
    const errorCode = this.#availabilityOf(shard)
    if (shard === undefined || errorCode !== errorCodes.NONE) return { errorCode, topics: [] }
    const pending = shard.stored.pendingOffsetsOf(request.groupId)
    const idOf = this.#options.config.topicIdOf
    const stored = shard.stored.get(request.groupId)
    const rejection = validateOffsetFetch(stored, request)
    if (rejection !== errorCodes.NONE) return { errorCode: rejection, topics: [] }
    return { errorCode, topics: fetchOffsets(stored, request, { idOf, pending }) }
  }

  describeGroup(groupId: string): DescribeGroupResponse {
    const shard = this.#shards.forKey(groupId)
    const errorCode = this.#availabilityOf(shard)
    if (shard === undefined || errorCode !== errorCodes.NONE) return groupError(groupId, errorCode)
    const group = shard.peek(groupId)
    if (group.stored.modernGroup !== null)
      return groupError(
        groupId,
        errorCodes.GROUP_ID_NOT_FOUND,
        `Group ${groupId} is not a classic group.`,
      )
    if (!group.isNonexistent) return describeGroup(group)
    return groupError(groupId, errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`)
  }

  /** Returns the summary of a group of any type, or null if it is not coordinated here. */
  summaryOf(groupId: string): GroupSummary | null {
    const shard = this.#shards.forKey(groupId)
    return shard?.availabilityErrorCode === errorCodes.NONE
      ? shard.decisionExecutor.summaryOf(groupId)
      : null
  }

  assignmentsOf(groupId: string): MemberAssignment[] {
    const shard = this.#shards.forKey(groupId)
    return shard?.availabilityErrorCode === errorCodes.NONE ? assignmentsOf(shard, groupId) : []
  }

  /** The topics that a group has offsets for, and those that its members subscribe to. */
  topicsOf(groupId: string): ReadonlySet<string> {
    const shard = this.#shards.forKey(groupId)
    if (shard?.availabilityErrorCode !== errorCodes.NONE) return new Set()
    const group = shard.peek(groupId)
    return new Set([
      ...group.stored.offsets.keys(),
      ...(group.summary.subscribedTopics()?.keys() ?? []),
    ])
  }

  /**
   * Lists the groups that this broker coordinates. Clients query every broker. Takes a step per
   * partition. A client retries if one was replaced meanwhile.
   */
  *listGroupsInSteps(request: ListGroupsRequest): Steps<ListGroupsResponse> {
    const shards = new Set(this.#shards.values())
    const matchesFilter = listFilter(request)
    const { hiddenGroupId } = this.#options.config
    const groups: ListGroupsResponse['groups'][number][] = []
    for (const shard of shards) {
      const errorCode = shard.availabilityErrorCode
      if (errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS) return { errorCode, groups: [] }
      if (errorCode !== errorCodes.NONE) continue
      for (const group of shard.groups()) {
        if (hiddenGroupId && group.groupId.startsWith(hiddenGroupId)) continue
        if (matchesFilter(group.summary)) groups.push(toListedGroup(group.summary))
      }
      yield
    }
    return [...this.#shards.values()].every(shard => shards.has(shard))
      ? { errorCode: errorCodes.NONE, groups }
      : { errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS, groups: [] }
  }

  async deleteGroup(groupId: string): Promise<{ readonly errorCode: number }> {
    if (isTooLong(groupId)) return { errorCode: errorCodes.INVALID_GROUP_ID }
    const shard = this.#shards.forKey(groupId)
    const modernGroup =
      shard?.availabilityErrorCode === errorCodes.NONE
        ? shard.stored.get(groupId).modernGroup
        : null
    const deletion =
      modernGroup?.isEmpty === true ? groupTypeByName(modernGroup.type).deletion : undefined
    if (shard !== undefined && deletion !== undefined) {
      const errorCode = await deletion.prepare(shard.decisionExecutor, groupId)
      if (errorCode !== errorCodes.NONE) return { errorCode }
    }
    const errorResponse = (errorCode: number) => ({ errorCode })
    return this.#runInGroupQueue(groupId, errorResponse, deleteGroup, { waitsForWrites: true })
  }

  deleteOffsets(request: DeleteOffsetsRequest): Promise<DeleteOffsetsResponse> {
    const errorResponse = (errorCode: number): DeleteOffsetsResponse => ({ errorCode, topics: [] })
    const errorCode = groupIdError(request.groupId)
    if (errorCode !== errorCodes.NONE) return Promise.resolve(errorResponse(errorCode))
    const operate: GroupOperation<DeleteOffsetsResponse> = (shard, group, reply) =>
      deleteOffsets(shard, group, request, reply)
    return this.#runInGroupQueue(request.groupId, errorResponse, operate, { waitsForWrites: true })
  }

  /** Deletes all groups' offsets for the topic, because its name may be reused. */
  topicDeleted(topic: DeletedTopic): void {
    this.topicsDeleted([topic])
  }

  /**
   * Yields the committed offsets of all local groups. The caller must consume them synchronously.
   */
  committed(): Generator<GroupOffsets> {
    return committedOffsets([...this.#shards.values()], this.#options.config.hiddenGroupId)
  }

  *statusInSteps(): Steps<{
    /** Group counts by type and state. States without groups are omitted. */
    readonly groups: Readonly<Record<GroupTypeName, Readonly<Record<string, number>>>>
    readonly loadingPartitions: number
    readonly partitions: number
  }> {
    const { groups, loadingPartitions } = yield* countGroups([...this.#shards.values()])
    return { groups, loadingPartitions, partitions: this.#shards.size }
  }
}

/**
 * Runs `operate` once the group's writes are committed, and blocks the group until then. A classic
 * group responds without waiting for the log, so it must not reveal a member's uncommitted removal
 * from a consumer group. If the writes time out, the request is rejected and `operate` never runs.
 */
function runWhenCommitted(
  shard: GroupShard,
  groupId: string,
  operate: () => void,
  reject: (errorCode: number) => void,
): void {
  if (!shard.hasUncommittedWrites(groupId)) {
    operate()
    return
  }
  let hasTimedOut = false
  shard.blockKeyUntilCommitted(groupId, {
    onTimeout: errorCode => {
      hasTimedOut = true
      reject(errorCode)
    },
    onComplete: errorCode => {
      if (errorCode !== errorCodes.NONE) reject(errorCode)
      else if (!hasTimedOut) operate()
    },
  })
}

/**
 * Returns NONE if JoinGroup can proceed as a classic group. An empty consumer or streams group is
 * converted and keeps its offsets.
 */
function convertToClassic(shard: GroupShard, group: ClassicGroup, memberId: string): number {
  const {
    groupId,
    stored: { modernGroup },
  } = group
  if (modernGroup !== null && (!modernGroup.isEmpty || modernGroup.offsetValidator === null))
    return errorCodes.INCONSISTENT_GROUP_PROTOCOL
  if (memberId !== '' && (modernGroup !== null || group.isNonexistent))
    return errorCodes.UNKNOWN_MEMBER_ID
  if (modernGroup === null) return errorCodes.NONE
  // Offset retention counts from this record's timestamp. Without it, old offsets would expire at
  // once if the join did not complete.
  const record = generationRecord(shard, group, { generation: 0, protocolName: null, members: [] })
  const errorCode = shard.decisionExecutor.apply(groupId, [record])
  if (errorCode === errorCodes.NONE)
    shard.logEvent('info', 'group converted', { groupId, direction: 'empty', type: 'classic' })
  return errorCode
}

/**
 * Returns INVALID_GROUP_ID for an empty or overlong ID. OffsetCommit checks only the length,
 * because old clients committed with an empty group ID.
 */
function groupIdError(groupId: string): number {
  return groupId === '' || isTooLong(groupId) ? errorCodes.INVALID_GROUP_ID : errorCodes.NONE
}

const isTooLong = (groupId: string): boolean => groupId.length > storedStringLengthMax
