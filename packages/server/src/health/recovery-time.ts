import type { HistoryName } from '@trimaran/raft'

/**
 * Returns the time of the last `quorum recover`, which is encoded in the quorum history ID; −1 if
 * there was none.
 */
export function parseRecoveryTime(history: HistoryName | null | undefined): number {
  const lastPart = /^.*\.(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d)(\d{3})Z[^.]*$/
  if (history == null || !lastPart.test(history)) return -1
  return Date.parse(history.replace(lastPart, '$1-$2-$3:$4:$5.$6Z'))
}
