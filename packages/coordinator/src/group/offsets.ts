import type { TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { GroupConfig } from '../config.ts'
import type {
  CommitOffsetsRequest,
  FetchOffsetsRequest,
  FetchOffsetsResponse,
  TransactionalCommitRequest,
} from '../requests.ts'
import type { ClassicGroup } from './group.ts'
import type { ClassicGroupContext } from './context.ts'
import type { GroupPendingOffsets } from './pending-offsets.ts'
import { armSessionTimer } from './rebalance.ts'
import type { CommittedOffset } from './records.ts'
import type { StoredGroup } from './stored-groups.ts'

// Validation, storage and retrieval of committed offsets.

/** The hidden group's offsets are versions that must increase, which gives a compare-and-set. */
const hasStaleVersion = (stored: StoredGroup, { topics }: CommitOffsetsRequest): boolean =>
  topics.some(({ name, topicId, partitions }) =>
    partitions.some(({ partition, offset }) => {
      const current = stored.offsets.get(name)?.get(partition)
      return current !== undefined && !isForOtherTopic(current, topicId) && offset <= current.offset
    }),
  )

/** Returns NONE if the sender may commit offsets for the group, and renews its session. */
export function validateOffsetCommit(
  context: ClassicGroupContext,
  group: ClassicGroup,
  request: CommitOffsetsRequest,
): number {
  const { modernGroup } = group.stored
  if (modernGroup !== null)
    return (
      modernGroup.offsetValidator?.validateOffsetCommit(request, context.config.topics()) ??
      errorCodes.GROUP_ID_NOT_FOUND
    )
  if (request.groupId === context.config.hiddenGroupId && hasStaleVersion(group.stored, request))
    return errorCodes.INVALID_UPDATE_VERSION
  const { generationId, memberId, groupInstanceId } = request
  if (group.isNonexistent && generationId >= 0) {
    return request.supportsMemberEpoch
      ? errorCodes.GROUP_ID_NOT_FOUND
      : errorCodes.ILLEGAL_GENERATION
  }
  // Admin clients and consumers with manual assignment may commit only to an empty group.
  if (generationId < 0 && group.state === 'Empty') return errorCodes.NONE
  if (generationId < 0 && memberId === '' && groupInstanceId === null)
    return errorCodes.UNKNOWN_MEMBER_ID
  const errorCode = group.checkGeneration(request)
  if (errorCode !== errorCodes.NONE) return errorCode
  // This generation has no assignment yet, so the member cannot own the partitions that it commits.
  if (group.state === 'CompletingRebalance') return errorCodes.REBALANCE_IN_PROGRESS
  armSessionTimer(context, group.mustMember(memberId))
  return errorCodes.NONE
}

/**
 * Returns NONE if a producer may commit on behalf of the given member (KIP-447). The request does
 * not prove that the consumer is alive, so it renews no session. Producers do not handle
 * REBALANCE_IN_PROGRESS.
 */
export function validateTransactionalOffsetCommit(
  context: ClassicGroupContext,
  group: ClassicGroup,
  request: TransactionalCommitRequest,
): number {
  const { modernGroup } = group.stored
  if (modernGroup !== null)
    return (
      modernGroup.offsetValidator?.validateTransactionalOffsetCommit(
        request,
        context.config.topics(),
      ) ?? errorCodes.GROUP_ID_NOT_FOUND
    )
  const { generationId, memberId, groupInstanceId } = request
  if (group.isNonexistent && generationId >= 0)
    return request.supportsMemberEpoch
      ? errorCodes.GROUP_ID_NOT_FOUND
      : errorCodes.ILLEGAL_GENERATION
  // Before v3 the request has no member ID, even if the group has members (KAFKA-18060).
  const hasNoMemberId = memberId === '' && groupInstanceId === null
  if (generationId < 0 && (hasNoMemberId || group.state === 'Empty')) return errorCodes.NONE
  return group.checkGeneration(request)
}

/**
 * Returns NONE if the sender may fetch the group's offsets. Only consumer groups validate the
 * member.
 */
export function validateOffsetFetch(
  { modernGroup }: StoredGroup,
  request: FetchOffsetsRequest,
): number {
  if (modernGroup === null) return errorCodes.NONE
  return modernGroup.offsetValidator?.validateOffsetFetch(request) ?? errorCodes.NONE
}

/** Maps an error from appending offsets to the error that OffsetCommit clients expect. */
export function commitError(appendError: number): number {
  switch (appendError) {
    case errorCodes.MESSAGE_TOO_LARGE:
    case errorCodes.RECORD_LIST_TOO_LARGE:
    case errorCodes.UNKNOWN_SERVER_ERROR:
      return errorCodes.INVALID_COMMIT_OFFSET_SIZE
    default:
      return appendError
  }
}

const noOffset = { offset: -1, leaderEpoch: -1, metadata: '' } as const

/** Offsets of a deleted topic do not apply to a new topic with the same name. */
const isForOtherTopic = (offset: CommittedOffset, topicId: TopicId | undefined): boolean =>
  offset.topicId !== undefined && topicId !== undefined && offset.topicId !== topicId

type FetchedOffset = FetchOffsetsResponse['topics'][number]['partitions'][number]

function fetchedOffset(
  partition: number,
  committed: Pick<CommittedOffset, 'offset' | 'leaderEpoch' | 'metadata'>,
  isUnstable = false,
): FetchedOffset {
  const { offset, leaderEpoch, metadata } = isUnstable ? noOffset : committed
  const errorCode = isUnstable ? errorCodes.UNSTABLE_OFFSET_COMMIT : errorCodes.NONE
  return { partition, offset, leaderEpoch, metadata, errorCode }
}

/**
 * Copies the offsets in one step, so that a commit is visible entirely or not at all. It therefore
 * does as little as possible per partition.
 */
export function fetchOffsets(
  stored: StoredGroup,
  request: FetchOffsetsRequest,
  topics: {
    readonly idOf: GroupConfig['topicIdOf']
    readonly pending: GroupPendingOffsets
  },
): FetchOffsetsResponse['topics'] {
  const pendingOf = (name: string) => (request.requireStable ? topics.pending.get(name) : undefined)
  if (request.topics === null) {
    const fetched = []
    for (const [name, offsets] of stored.offsets) {
      const topicId = topics.idOf(name)
      const pending = pendingOf(name)
      const partitions: FetchedOffset[] = []
      offsets.forEach((committed, partition) => {
        if (!isForOtherTopic(committed, topicId))
          partitions.push(fetchedOffset(partition, committed, pending?.has(partition)))
      })
      if (partitions.length > 0) fetched.push({ name, partitions })
    }
    return fetched
  }
  return request.topics.map(({ name, partitions }) => {
    const offsets = stored.offsets.get(name)
    const topicId = offsets && topics.idOf(name)
    const pending = pendingOf(name)
    return {
      name,
      partitions: partitions.map(partition => {
        const committed = offsets?.get(partition)
        const current = committed && !isForOtherTopic(committed, topicId) ? committed : noOffset
        return fetchedOffset(partition, current, pending?.has(partition))
      }),
    }
  })
}
