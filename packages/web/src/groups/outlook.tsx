import type { Outlook } from '@trimaran/console/groups/outlook'
import type { GroupRow } from '@trimaran/console/groups/rows'
import type { VNode } from 'preact'
import { count, counted, duration, roughly, unknown } from '../format.ts'
import { State, type Tone } from '../kit/index.ts'

const words = {
  fallsBehind: ['warn', 'Falls further behind'],
  staysBehind: ['warn', 'Stays behind'],
  keepsUp: ['good', 'Keeps up'],
  rebalancing: ['warn', 'Rebalances'],
  behind: ['plain', 'Behind; no trend yet'],
  noCommits: ['plain', 'Commits nothing'],
  idle: ['plain', 'Nobody reads'],
  noOffsets: ['plain', 'No offsets'],
  denied: ['plain', 'Needs DESCRIBE on the group'],
  unknown: ['warn', 'A node gives no answer'],
} as const

export function wordsOf(outlook: Outlook): readonly [Tone, string] {
  switch (outlook.kind) {
    case 'overtaken':
      return ['bad', `${counted(outlook.records, 'record')} deleted unread`]
    case 'stuck':
      return ['bad', `Has not moved for ${roughly(outlook.forMs)}`]
    case 'held':
      return ['bad', 'Waits for an open transaction']
    case 'catchesUp':
      return ['good', `Catches up in about ${roughly(outlook.inMs)}`]
    default:
      return words[outlook.kind]
  }
}

export function OutlookState({ outlook }: { readonly outlook: Outlook }): VNode {
  const [tone, text] = wordsOf(outlook)
  return <State tone={tone}>{text}</State>
}

/** `≤ 50` where the group has committed nothing, so that every record may wait. */
export const lagText = ({ lag, lagMax }: Pick<GroupRow, 'lag' | 'lagMax'>): string =>
  lag === null && lagMax !== null && lagMax > 0 ? `≤ ${count(lagMax)}` : count(lag ?? lagMax)

export const behindText = (
  row: Pick<GroupRow, 'behindMs'> & { readonly isAgeDenied?: boolean },
): string =>
  row.behindMs === null ? (row.isAgeDenied ? 'needs READ' : unknown) : duration(row.behindMs)
