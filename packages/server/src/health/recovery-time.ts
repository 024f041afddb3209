import type { HistoryName } from '@trimaran/raft'

/**
 * Returns the time of the last `quorum recover`, or −1 if there was none. The quorum history ID has
 * one dot-separated part for the quorum's bootstrap and one for each recovery, and each part starts
 * with a timestamp.
 */
export function parseRecoveryTime(history: HistoryName | null | undefined): number {
  const lastPart = /^.*\.(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d)(\d{3})Z[^.]*$/
  if (history == null || !lastPart.test(history)) return -1
  return Date.parse(history.replace(lastPart, '$1-$2-$3:$4:$5.$6Z'))
}
