/** Words for records that lie aside, which `cluster status`, `explain()` and `strays` share. */
import type { NodeId } from '@trimaran/common'
import { count } from '@trimaran/common/tool'
import type { StrayReason } from '@trimaran/log'
import type { StrayStatus } from './node/node-status.ts'

export const strayReasonTexts: Readonly<Record<StrayReason, string>> = {
  cut: 'a leader lacked committed records',
  uncleanElection: 'lost in an unclean election',
  unknownTopic: 'the metadata did not know the topic',
  tail: 'cut at a fail-over, not known as committed',
  outdated: 'the replica was copied anew after compaction',
  moved: 'the partition moved to other nodes',
  damaged: 'the log was damaged',
  unidentified: 'the folder had no partition.metadata',
  leftover: 'left over from an earlier copy of the data directory',
  replaced: 'another log took its name',
  unknown: 'it has no note',
}

export interface NodeStrays {
  readonly id: NodeId
  readonly strays: readonly StrayStatus[]
}

/** The first lines name this many folders. */
const foldersMax = 5

export const offsetsText = (stray: Pick<StrayStatus, 'firstOffset' | 'endOffset'>): string | null =>
  stray.firstOffset === null || stray.endOffset === null
    ? null
    : `${stray.firstOffset} to ${stray.endOffset - 1}`

/** Returns a heading and a line for each of the first folders with committed records; nothing if there is none. */
export function lossLines(nodes: readonly NodeStrays[]): string[] {
  const losses = nodes
    .flatMap(({ id, strays }) => strays.filter(each => each.isLoss).map(each => ({ id, ...each })))
    .sort((a, b) => Number(a.topic.startsWith('__')) - Number(b.topic.startsWith('__')))
  if (losses.length === 0) return []
  const partitions = new Set(losses.map(({ topic, partition }) => `${topic}-${partition}`))
  const lines = losses.slice(0, foldersMax).map(loss => {
    const offsets = offsetsText(loss)
    const what = `${loss.topic}-${loss.partition}${offsets === null ? '' : `, offsets ${offsets},`}`
    return `  ${what} on node ${loss.id}: ${strayReasonTexts[loss.reason]}`
  })
  return [
    `RECORDS SET ASIDE: ${count(partitions.size, 'partition')} lost committed records, which nodes have kept`,
    ...lines,
    ...(losses.length > foldersMax
      ? [`  and ${count(losses.length - foldersMax, 'folder')} more`]
      : []),
  ]
}

/** Returns a line on the folders that are no loss and never expire; nothing if there is none. */
export function otherStrayLines(nodes: readonly NodeStrays[]): string[] {
  const others = nodes.flatMap(({ id, strays }) =>
    strays.filter(each => !each.isLoss && !each.expires).map(() => id),
  )
  if (others.length === 0) return []
  const ids = [...new Set(others)]
  const where = `${ids.length === 1 ? 'node' : 'nodes'} ${ids.join(', ')}`
  return [`${count(others.length, 'other copy', 'other copies')} of logs set aside on ${where}`]
}

/** Returns the data directory that holds a node's losses; null if it has none. */
export function directoryOfLosses({ strays }: NodeStrays): string | null {
  const path = strays.find(each => each.isLoss)?.path
  return path?.slice(0, path.lastIndexOf('/')) ?? null
}
