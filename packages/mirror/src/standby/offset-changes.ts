/** Decides how the target's group offsets must change. This module performs no I/O. */
import { toPartitionName } from '@trimaran/client/partition-name'
import { byPartition } from '../requests.ts'
import type { LastKnown } from './observations.ts'
import type { GroupOffset, StoredGroup } from './stored-groups.ts'

/** CommitMirrorOffsets deletes instead of committing if all of its offsets have this value. */
const deletedOffset = -1

/**
 * Returns the commits, in order, that give the target the source's offsets of one group.
 *
 * `ends` has the target's high watermarks. Offsets are clamped to them before they are stored, so
 * that no promotion, however it races with a commit, leaves a group beyond the end. The offsets of
 * other partitions stay as they are.
 */
export function diffGroup(
  source: StoredGroup,
  target: StoredGroup | undefined,
  ends: ReadonlyMap<string, number>,
): StoredGroup[] {
  const wanted = source.offsets.flatMap(each => {
    const end = ends.get(toPartitionName(each))
    return end === undefined ? [] : { ...each, offset: Math.min(each.offset, end) }
  })
  const stored = target?.offsets.filter(each => ends.has(toPartitionName(each))) ?? []
  const kept = byPartition(source.isShare === target?.isShare ? wanted : [])
  const stale = stored.filter(each => !kept.has(toPartitionName(each)))
  // A share group's offsets can be deleted only for a whole topic.
  const resetTopics = new Set(target?.isShare ? stale.map(each => each.topic) : [])
  const current = byPartition(
    stored.filter(each => kept.has(toPartitionName(each)) && !resetTopics.has(each.topic)),
  )
  const changed = wanted.filter(each => {
    const { offset, metadata } = current.get(toPartitionName(each)) ?? {}
    return offset !== each.offset || metadata !== each.metadata
  })
  const deletions = stale.map(each => ({ ...each, offset: deletedOffset, metadata: '' }))
  return [
    { ...(target ?? source), offsets: deletions },
    { ...source, offsets: changed },
  ].filter(each => each.offsets.length > 0)
}

export interface ClampedOffset extends GroupOffset {
  /** Null if the group had offsets only for other partitions of the topic. */
  readonly previousOffset: number | null
}

type Bounds = Pick<LastKnown, 'topic' | 'partition' | 'logStartOffset' | 'logEndOffset'>

/**
 * Returns the offsets that must change before a promotion without the source. Beyond the end, a
 * group would skip new records. Below the start or without an offset, `auto.offset.reset=latest`
 * would skip the copied ones.
 */
export function clampGroup(
  { offsets }: StoredGroup,
  boundsByTopic: ReadonlyMap<string, readonly Bounds[]>,
): ClampedOffset[] {
  const stored = byPartition(offsets)
  const bounds = [...new Set(offsets.map(each => each.topic))].flatMap(
    topic => boundsByTopic.get(topic) ?? [],
  )
  return bounds.flatMap(({ topic, partition, logStartOffset, logEndOffset }) => {
    const { offset: previousOffset = null, metadata = '' } =
      stored.get(toPartitionName({ topic, partition })) ?? {}
    const offset = Math.min(Math.max(previousOffset ?? 0, logStartOffset), logEndOffset)
    return offset === previousOffset ? [] : { topic, partition, offset, metadata, previousOffset }
  })
}
