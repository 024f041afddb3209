/**
 * Text about quarantined (stray) logs, shared by `cluster status`, `explain()` and `strays`. A node
 * quarantines a log instead of deleting it if its records may still be needed. `isLoss` marks a log
 * with committed records that its partition has lost.
 */
import type { NodeId } from '@trimaran/common'
import { formatNodes } from '@trimaran/common/format'
import { formatCount } from '@trimaran/common/tool'
import type { StrayReason } from '@trimaran/log'
import type { StrayStatus } from '../node/status/node-status.ts'

export const strayReasonTexts: Readonly<Record<StrayReason, string>> = {
  cut: 'a leader was missing committed records',
  uncleanElection: 'lost in an unclean election',
  unknownTopic: 'the topic was not in the metadata',
  tail: 'truncated after a leader change, not known to be committed',
  outdated: 'the replica was rebuilt after compaction',
  unverified:
    "the log could not be compared with the leader's after a restore, or compaction or data loss made its upload differ",
  moved: 'the partition was reassigned to other nodes',
  damaged: 'the log was corrupt',
  unidentified: 'the directory had no partition.metadata',
  leftover: 'left over from an earlier copy of the data directory',
  replaced: 'replaced by another log with the same name',
  unknown: 'no reason was recorded',
}

export interface NodeStrays {
  readonly id: NodeId
  readonly strays: readonly StrayStatus[]
}

/** The summary lists at most this many quarantined logs. */
const listedMax = 5

/** A node that was restored from a backup cannot tell a deleted topic from a lost one. */
const deletedTopicHint = ' (if you deleted it, use trimaran strays delete)'

export const offsetsText = (stray: Pick<StrayStatus, 'firstOffset' | 'endOffset'>): string | null =>
  stray.firstOffset === null || stray.endOffset === null
    ? null
    : `${stray.firstOffset} to ${stray.endOffset - 1}`

/**
 * Returns a heading and one line for each of the first quarantined logs that hold committed
 * records, or nothing if there are none.
 */
export function lostRecordLines(nodes: readonly NodeStrays[]): string[] {
  const losses = nodes
    .flatMap(({ id, strays }) => strays.filter(each => each.isLoss).map(each => ({ id, ...each })))
    .sort((a, b) => Number(a.topic.startsWith('__')) - Number(b.topic.startsWith('__')))
  if (losses.length === 0) return []
  const partitions = new Set(losses.map(({ topic, partition }) => `${topic}-${partition}`))
  const lines = losses.slice(0, listedMax).map(loss => {
    const offsets = offsetsText(loss)
    const partitionText = `${loss.topic}-${loss.partition}${offsets === null ? '' : `, offsets ${offsets},`}`
    const hint = loss.reason === 'unknownTopic' ? deletedTopicHint : ''
    return `  ${partitionText} on node ${loss.id}: ${strayReasonTexts[loss.reason]}${hint}`
  })
  return [
    `RECORDS QUARANTINED: ${formatCount(partitions.size, 'partition')} lost committed records, which can be restored`,
    ...lines,
    ...(losses.length > listedMax
      ? [`  and ${formatCount(losses.length - listedMax, 'more quarantined log')}`]
      : []),
  ]
}

/**
 * Returns one line about the quarantined logs that hold no lost records and never expire, or
 * nothing if there are none.
 */
export function otherStrayLines(nodes: readonly NodeStrays[]): string[] {
  const others = nodes.flatMap(({ id, strays }) =>
    strays.filter(each => !each.isLoss && !each.expires).map(() => id),
  )
  if (others.length === 0) return []
  const nodeList = formatNodes([...new Set(others)])
  return [`${formatCount(others.length, 'other log')} quarantined on ${nodeList}`]
}

/** Returns the data directory that holds a node's lost records, or null if it has none. */
export function directoryWithLostRecords({ strays }: NodeStrays): string | null {
  const path = strays.find(each => each.isLoss)?.path
  return path?.slice(0, path.lastIndexOf('/')) ?? null
}
