/**
 * Selects the records to delete, in steps. The caller blocks the group's operation queue, so only a
 * transaction marker can change the group between two steps: it commits or drops pending offsets.
 */
import { mapChunksInSteps, scanInSteps, type Steps, type TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { GroupConfig } from '../config.ts'
import type { DeleteOffsetsRequest, TopicErrors } from '../requests.ts'
import type { ClassicGroup } from './group.ts'
import type { CommittedOffset, GroupRecord } from './records.ts'

const offsetTombstone = (groupId: string, topic: string, partition: number): GroupRecord => ({
  kind: 'offset',
  groupId,
  topic,
  partition,
  value: null,
})

/**
 * The partitions of a topic for which the group has a committed or a pending offset. It is a copy,
 * because a live iterator could miss an offset that a marker commits.
 */
function partitionsWithOffsets(group: ClassicGroup, topic: string): readonly number[] {
  const committed = group.stored.offsets.get(topic)
  const pending = [...(group.pendingOffsets.get(topic)?.keys() ?? [])]
  return [...(committed?.keys() ?? [])].concat(pending.filter(each => !committed?.has(each)))
}

const isPending = (group: ClassicGroup, topic: string, partition: number): boolean =>
  group.pendingOffsets.get(topic)?.has(partition) === true

export function* groupTombstones(group: ClassicGroup): Steps<GroupRecord[]> {
  const { groupId, stored, pendingOffsets } = group
  const records: GroupRecord[] = []
  for (const topic of new Set([...stored.offsets.keys(), ...pendingOffsets.keys()])) {
    yield* scanInSteps(partitionsWithOffsets(group, topic), partition =>
      records.push(offsetTombstone(groupId, topic, partition)),
    )
    yield
  }
  return records.concat(metadataTombstones(group))
}

/** Returns tombstones for a group's non-offset records. Those of its current type come last. */
function metadataTombstones({
  groupId,
  stored: { metadata, modernGroup, modernStates },
}: ClassicGroup): GroupRecord[] {
  const modernTombstones = modernStates.flatMap(state => state.tombstones())
  const classicTombstones: GroupRecord[] =
    metadata === null ? [] : [{ kind: 'group', groupId, value: null }]
  return modernGroup === null
    ? [...modernTombstones, ...classicTombstones]
    : [...classicTombstones, ...modernTombstones]
}

/**
 * Returns tombstones for the offsets of a deleted topic. A partition gets no tombstone if its
 * committed or pending offset belongs to a new topic with the same name.
 */
export function* topicTombstones(
  group: ClassicGroup,
  { name, currentId }: { readonly name: string; readonly currentId: TopicId | undefined },
): Steps<GroupRecord[]> {
  const isCurrent = (offset: CommittedOffset | undefined) =>
    currentId !== undefined && offset?.topicId === currentId
  const records: GroupRecord[] = []
  yield* scanInSteps(partitionsWithOffsets(group, name), partition => {
    const committed = group.stored.offsets.get(name)?.get(partition)
    const pending = group.pendingOffsets.get(name)?.get(partition) ?? []
    if (!isCurrent(committed) && !pending.some(({ value }) => isCurrent(value)))
      records.push(offsetTombstone(group.groupId, name, partition))
  })
  return records
}

/** Handles OffsetDelete, which is allowed for topics that no member uses. */
export function* deleteOffsetsDecision(
  group: ClassicGroup,
  request: DeleteOffsetsRequest,
): Steps<{
  readonly errorCode: number
  readonly records: readonly GroupRecord[]
  readonly topics: readonly TopicErrors[]
}> {
  const errorResponse = (errorCode: number) => ({ errorCode, records: [], topics: [] })
  if (
    group.isNonexistent ||
    group.state === 'Dead' ||
    group.stored.modernGroup?.offsetValidator === null
  )
    return errorResponse(errorCodes.GROUP_ID_NOT_FOUND)
  const { summary } = group
  if (!summary.isEmpty && summary.type === 'classic' && summary.protocolType !== 'consumer')
    return errorResponse(errorCodes.NON_EMPTY_GROUP)
  const subscribed = summary.isEmpty ? new Set<string>() : summary.subscribedTopics()
  const records: GroupRecord[] = []
  const topics: TopicErrors[] = []
  for (const { name, partitions } of request.topics) {
    const inUse = subscribed === null || subscribed.has(name)
    const decide = (partition: number) => {
      if (inUse) return { partition, errorCode: errorCodes.GROUP_SUBSCRIBED_TO_TOPIC }
      if (group.stored.offsets.get(name)?.has(partition) || isPending(group, name, partition))
        records.push(offsetTombstone(group.groupId, name, partition))
      return { partition, errorCode: errorCodes.NONE }
    }
    const results = yield* mapChunksInSteps(partitions, chunk => chunk.map(decide))
    topics.push({ name, partitions: results })
  }
  return { errorCode: errorCodes.NONE, records, topics }
}

/**
 * Returns tombstones for expired offsets and groups (KIP-211). An offset's retention starts at its
 * commit, or when the group became empty if that is later. In a group with members, only offsets of
 * unsubscribed topics expire, and none during a classic rebalance. An empty group expires with its
 * last offset. A pending transactional offset keeps its group and its partition's offset alive,
 * because a tombstone would remove it from its transaction.
 */
export function* expiredRecords(
  group: ClassicGroup,
  clock: { readonly nowMs: number; readonly retentionMs: number },
  retainsOffsets: GroupConfig['retainsOffsets'],
): Steps<readonly GroupRecord[]> {
  const { stored, groupId } = group
  const isExpired = expiryPredicate(group, clock)
  const records: GroupRecord[] = []
  // Read this first, because a marker can commit an offset to a topic that was already scanned.
  let retainedCount = group.pendingOffsets.size
  for (const [topic, partitions] of stored.offsets) {
    yield* scanInSteps(partitions, ([partition, offset]) => {
      if (
        isExpired(topic, offset) &&
        !isPending(group, topic, partition) &&
        !retainsOffsets?.(topic)
      )
        records.push(offsetTombstone(groupId, topic, partition))
      else retainedCount++
    })
    yield
  }
  const isUnused = group.summary.isEmpty && group.pendingMembers.size === 0
  const isAbandoned = retainedCount === 0 && isUnused
  // Share groups, which have no `offsetValidator`, never expire: without committed offsets there is
  // no sign of whether they are in use.
  const expires = stored.modernGroup?.offsetValidator !== null
  return isAbandoned && expires ? records.concat(metadataTombstones(group)) : records
}

function expiryPredicate(
  group: ClassicGroup,
  clock: { readonly nowMs: number; readonly retentionMs: number },
): (topic: string, offset: CommittedOffset) => boolean {
  const { metadata, modernGroup, lastModernRecordMs } = group.stored
  const isPastRetention = (offset: CommittedOffset, baseMs: number) =>
    offset.expireTimestampMs >= 0
      ? clock.nowMs >= offset.expireTimestampMs
      : clock.nowMs - baseMs >= clock.retentionMs
  if (group.summary.isEmpty) {
    // An offset commit to an empty group restarts that offset's retention, because it shows that
    // the group is in use.
    const emptySinceMs =
      modernGroup === null ? (metadata?.currentStateTimestampMs ?? -1) : lastModernRecordMs
    return (_topic, offset) =>
      isPastRetention(offset, Math.max(emptySinceMs, offset.commitTimestampMs))
  }
  const subscribed =
    modernGroup !== null || group.state === 'Stable' ? group.summary.subscribedTopics() : null
  if (subscribed === null) return () => false
  return (topic, offset) =>
    !subscribed.has(topic) && isPastRetention(offset, offset.commitTimestampMs)
}
