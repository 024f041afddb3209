/** Labels for a consumer group's lag and lag status. The API calls the status `outlook`. */
import type { LagStatus } from '@trimaran/console/groups/lag-status'
import type { GroupRow } from '@trimaran/console/groups/rows'
import type { VNode } from 'preact'
import {
  formatNumber,
  pluralize,
  formatDuration,
  formatCoarseDuration,
  unknownText,
} from '../format.ts'
import { StatusLabel, type Tone } from '../kit/index.ts'

const statusLabels = {
  fallsBehind: ['warn', 'Lag increasing'],
  staysBehind: ['warn', 'Lag steady'],
  keepsUp: ['good', 'Keeping up'],
  rebalancing: ['warn', 'Rebalancing'],
  notReady: ['bad', 'Topics not ready'],
  behind: ['plain', 'Lagging; no trend yet'],
  noCommits: ['plain', 'Not committing'],
  idle: ['plain', 'No active consumers'],
  noOffsets: ['plain', 'No offsets'],
  denied: ['plain', 'Requires DESCRIBE on the group'],
  unknown: ['warn', 'Node not responding'],
} as const

export function statusLabelOf(lagStatus: LagStatus): readonly [Tone, string] {
  switch (lagStatus.kind) {
    case 'overtaken':
      return ['bad', `${pluralize(lagStatus.records, 'record')} deleted before consumption`]
    case 'stuck':
      return ['bad', `Stalled for ${formatCoarseDuration(lagStatus.forMs)}`]
    case 'held':
      return ['bad', 'Blocked by open transaction']
    case 'catchesUp':
      return ['good', `Catching up, about ${formatCoarseDuration(lagStatus.inMs)} left`]
    default:
      return statusLabels[lagStatus.kind]
  }
}

export function LagStatusLabel({ outlook }: { readonly outlook: LagStatus }): VNode {
  const [tone, text] = statusLabelOf(outlook)
  return <StatusLabel tone={tone}>{text}</StatusLabel>
}

/**
 * Shows an upper bound (`≤ 50`) if the group has no committed offset, since any record may be
 * unread.
 */
export const lagText = ({ lag, lagMax }: Pick<GroupRow, 'lag' | 'lagMax'>): string =>
  lag === null && lagMax !== null && lagMax > 0
    ? `≤ ${formatNumber(lagMax)}`
    : formatNumber(lag ?? lagMax)

export const timeLagText = (
  row: Pick<GroupRow, 'behindMs'> & { readonly isAgeDenied?: boolean },
): string =>
  row.behindMs === null
    ? row.isAgeDenied
      ? 'requires READ'
      : unknownText
    : formatDuration(row.behindMs)
