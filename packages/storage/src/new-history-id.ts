import { type Clock, type Random, randomUuid } from '@trimaran/common'
import type { HistoryName } from '@trimaran/raft'

interface Ports {
  readonly clock: Pick<Clock, 'wallMs'>
  readonly random: Random
}

/**
 * Returns a new quorum history ID, a timestamp with a random suffix. It distinguishes quorums that
 * have the same cluster ID but were bootstrapped or recovered separately.
 */
export function newHistoryId({ clock, random }: Ports): HistoryName {
  const time = new Date(clock.wallMs()).toISOString().replaceAll(/[-:.]/g, '')
  return `${time}_${randomUuid(random).slice(0, 8)}`
}
