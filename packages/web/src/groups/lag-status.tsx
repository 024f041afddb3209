/** Labels for a consumer group's lag and lag status. The API calls the status `outlook`. */
import type { LagStatus } from '@trimaran/console/groups/lag-status'
import type { GroupRow } from '@trimaran/console/groups/rows'
import { lagStatusLabels } from '@trimaran/common/table-filter'
import type { VNode } from 'preact'
import {
  formatNumber,
  pluralize,
  formatDuration,
  formatCoarseDuration,
  unknownText,
} from '../format.ts'
import { StatusLabel, type Tone } from '../kit/index.ts'

const tones: Readonly<Record<LagStatus['kind'], Tone>> = {
  overtaken: 'bad',
  stuck: 'bad',
  held: 'bad',
  catchesUp: 'good',
  fallsBehind: 'warn',
  staysBehind: 'warn',
  keepsUp: 'good',
  rebalancing: 'warn',
  notReady: 'bad',
  behind: 'plain',
  noCommits: 'plain',
  idle: 'plain',
  noOffsets: 'plain',
  denied: 'plain',
  unknown: 'warn',
}

export function statusLabelOf(lagStatus: LagStatus): readonly [Tone, string] {
  const [tone, label] = [tones[lagStatus.kind], lagStatusLabels[lagStatus.kind]]
  switch (lagStatus.kind) {
    case 'overtaken':
      return [tone, `${pluralize(lagStatus.records, 'record')} ${label}`]
    case 'stuck':
      return [tone, `${label} for ${formatCoarseDuration(lagStatus.forMs)}`]
    case 'catchesUp':
      return [tone, `${label}, about ${formatCoarseDuration(lagStatus.inMs)} left`]
    default:
      return [tone, label]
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
