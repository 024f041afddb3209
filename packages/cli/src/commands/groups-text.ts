/** Formats the cells of the tables of `trimaran groups`. */
import type { DescribedMember } from '@trimaran/admin/group-members'
import type { Lag } from '@trimaran/protocol/consumer-lag'

/**
 * Formats lag as `120`, as `≤50` if the group has no committed offset, or as `?` if a partition has
 * no leader.
 */
export const lagText = ({ lag = null, lagMax = null }: Partial<Lag>): string | number =>
  lag ?? (lagMax === null ? '?' : `≤${lagMax}`)

/** Long enough to distinguish members. A full id would take half a line. */
const idLengthMax = 20

export function shortId(id: string): string {
  const end = id.slice(-8)
  return id.length <= idLengthMax ? id : `${id.slice(0, idLengthMax - end.length - 1)}…${end}`
}

export const memberText = (member: DescribedMember | null): string =>
  member === null ? '-' : `${shortId(member.memberId)} ${member.host.replace(/^\//, '')}`.trimEnd()
